package barnabas.coordinator.transaction;

import java.util.function.Consumer;

/// The source of producer ids that nobody has had. Owned by a loop.
public interface ProducerIds {
  /// Gives an id with epoch 0, or the reason why not; possibly before the call returns.
  void take(Consumer<ProducerAnswer> answer);
}
