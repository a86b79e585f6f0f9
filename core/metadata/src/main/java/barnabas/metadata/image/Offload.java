package barnabas.metadata.image;

import barnabas.world.Loop;
import barnabas.world.Work;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Runs computations on immutable metadata on a worker thread, so that the quorum's loop keeps
/// sending heartbeats. A standalone node sends none, and saves the hand-over unless a task is
/// large.
///
/// @param clustered whether there are other nodes
public record Offload(Loop loop, Work work, BooleanSupplier clustered) {

  /// Reading so many partitions counts as one item.
  public static final int READS_PER_ITEM = 16;

  /// The smallest task that leaves the loop in a cluster.
  private static final int CLUSTER_ITEMS_MIN = 16;

  /// The same on a standalone node: a few milliseconds before the code is compiled.
  private static final int STANDALONE_ITEMS_MIN = 256;

  /// @param items an estimate of the task, in which creating a partition counts as one
  /// @param done gets the result on the loop, possibly before this call returns
  public <T> void run(long items, Supplier<T> task, Consumer<T> done) {
    run(items, CLUSTER_ITEMS_MIN, task, done);
  }

  /// The same for a command, which in a cluster always leaves the loop.
  public <T> void decide(long items, Supplier<T> task, Consumer<T> done) {
    run(items, 0, task, done);
  }

  private <T> void run(long items, int clusterItemsMin, Supplier<T> task, Consumer<T> done) {
    if (items >= STANDALONE_ITEMS_MIN || (items >= clusterItemsMin && clustered.getAsBoolean())) {
      work.run(loop, task, done);
    } else {
      done.accept(task.get());
    }
  }
}
