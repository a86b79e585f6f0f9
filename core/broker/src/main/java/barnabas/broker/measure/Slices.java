package barnabas.broker.measure;

import barnabas.broker.shard.Shard;
import barnabas.replica.Partition;
import barnabas.world.SlicedWork;
import java.util.Iterator;
import java.util.function.Consumer;

/// Spreads read-only work on many items over several turns of a loop, so that requests are served
/// in between.
public final class Slices {
  static final int ITEMS_PER_TURN = 256;

  private Slices() {}

  /// Visits the partitions that the shard has now. Some may be deleted before their turn.
  public static void visitPartitions(Shard shard, Consumer<Partition> visitor, Runnable done) {
    visit(shard, shard.partitions().all().iterator(), visitor, done);
  }

  /// Visits the items and then runs `done`, at once if they are few. On the shard's loop.
  public static <T> void visit(Shard shard, Iterator<T> items, Consumer<T> visitor, Runnable done) {
    Consumer<Runnable> guarded = slice -> shard.loop().post(() -> shard.query(shard, slice));
    var work = new SlicedWork(shard.loop(), ITEMS_PER_TURN, guarded);
    work.add(items, visitor);
    work.add(done);
    work.start();
  }
}
