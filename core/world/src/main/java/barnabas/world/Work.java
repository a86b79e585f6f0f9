package barnabas.world;

import java.util.function.Consumer;
import java.util.function.Supplier;

/// A thread pool for CPU-intensive tasks: recompression, record validation, key derivation.
public interface Work {

  /// Computes off the loop and delivers the value on `owner`. The task takes values and gives a
  /// value, and throws nothing.
  <T> void run(Loop owner, Supplier<T> task, Consumer<T> done);
}
