package barnabas.world;

import java.io.IOException;
import java.util.function.Consumer;

/// The callback of an asynchronous I/O operation. Exactly one method is called, once, on the loop
/// that owns the operation, possibly before the call that started it returns.
public interface Outcome<T> {

  /// It succeeded.
  void done(T value);

  /// The operation failed, possibly after partial progress.
  void failed(IOException cause);

  /// An outcome made of two functions.
  static <T> Outcome<T> of(Consumer<? super T> done, Consumer<? super IOException> failed) {
    return new Outcome<>() {
      @Override
      public void done(T value) {
        done.accept(value);
      }

      @Override
      public void failed(IOException cause) {
        failed.accept(cause);
      }
    };
  }
}
