package barnabas.broker.api.share;

import barnabas.broker.shard.Shard;
import barnabas.broker.share.SharePartition;
import barnabas.broker.share.SharePartitions;
import barnabas.broker.share.Waiters;
import barnabas.metadata.image.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// A waiting ShareFetch at the partitions of one loop. Created on the connection's loop; its state
/// is owned by the partitions' loop.
final class ShareWait implements Waiters.Waiter {
  private final Shard asking;
  private final SharePartitions there;
  private final Consumer<PartitionId> woken;
  private final List<Waiters> joined = new ArrayList<>();

  /// @param woken called on the connection's loop, in a later turn, perhaps several times
  ShareWait(Shard asking, SharePartitions there, Consumer<PartitionId> woken) {
    this.asking = asking;
    this.there = there;
    this.woken = woken;
  }

  void begin(String groupId, List<PartitionId> partitions) {
    asking.send(
        there.shard(),
        () -> {
          for (PartitionId id : partitions) {
            SharePartition partition = there.find(groupId, id);
            if (partition == null) {
              wake(id);
            } else {
              joined.add(partition.waiters());
              joined.getLast().add(this);
            }
          }
        });
  }

  void end() {
    asking.send(there.shard(), () -> joined.forEach(waiters -> waiters.remove(this)));
  }

  @Override
  public void wake(PartitionId partition) {
    asking.loop().post(() -> woken.accept(partition));
  }
}
