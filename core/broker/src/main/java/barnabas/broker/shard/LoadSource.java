package barnabas.broker.shard;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Measures this broker's load for a client that plans a balancing. Callable on any loop.
public interface LoadSource {

  /// @param visible selects the topics that may be named; called on a worker thread
  /// @param answer receives an encoded `LoadMeasured`, on the asking loop
  void describe(Shard asking, int windowMs, Predicate<String> visible, Consumer<ByteBuffer> answer);
}
