package barnabas.broker.activity;

import barnabas.broker.shard.Shard;
import barnabas.world.Work;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Runs a read-only computation on a worker thread, where a bug must not stop the node.
public final class OffLoop {
  private OffLoop() {}

  /// Computes a value, and passes it to `done` on the shard's loop. A bug is reported instead.
  public static <T> void compute(Shard shard, Work work, Supplier<T> task, Consumer<T> done) {
    work.run(
        shard.loop(),
        () -> attempt(task),
        result -> shard.query(shard, () -> done.accept(result.get())));
  }

  /// Runs `task` now. The result returns its value, or throws its exception.
  public static <T> Supplier<T> attempt(Supplier<T> task) {
    try {
      T value = task.get();
      return () -> value;
    } catch (RuntimeException bug) {
      return () -> {
        throw bug;
      };
    }
  }
}
