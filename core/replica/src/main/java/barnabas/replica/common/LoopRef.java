package barnabas.replica.common;

import barnabas.world.Loop;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A reference to an object that another loop may own. Usable on any loop.
///
/// @param value called on `loop` only, so it may create the object there
public record LoopRef<T>(Loop loop, Supplier<T> value) {
  /// Runs a task on the owning loop, after this call has returned.
  public void post(Consumer<T> task) {
    loop.post(() -> task.accept(value.get()));
  }
}
