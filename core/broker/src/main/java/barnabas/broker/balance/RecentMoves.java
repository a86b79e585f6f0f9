package barnabas.broker.balance;

import barnabas.broker.measure.Slices;
import barnabas.broker.peer.LoadMeasured.MovedPartition;
import barnabas.broker.shard.Shard;
import barnabas.metadata.image.ClusterDelta;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// Remembers when this broker's partitions were last reassigned, by whomever. Owned by the node's
/// first loop.
///
/// Every replica remembers, so a cool-down outlasts any restart but that of all replicas.
final class RecentMoves {

  private static final int PARTITIONS_MAX = 5_000;

  private final Shard shard;

  /// The oldest first.
  private final SequencedMap<PartitionId, Long> movedNanos = new LinkedHashMap<>();

  RecentMoves(Shard shard) {
    this.shard = shard;
    shard.onChange(this::changed);
  }

  /// The partitions that have moved within this time.
  List<MovedPartition> within(long ms) {
    long nowNanos = shard.loop().nanos();
    movedNanos.values().removeIf(nanos -> (nowNanos - nanos) / 1_000_000 >= ms);
    List<MovedPartition> moved = new ArrayList<>();
    for (PartitionId id : movedNanos.keySet()) {
      Topic topic = shard.image().topic(id.topicId());
      if (topic != null) {
        moved.add(new MovedPartition(topic.name(), id.index()));
      }
    }
    return moved;
  }

  private void changed(ClusterDelta delta) {
    if (delta.before().partitionCount() > 0 && delta.after().brokers().size() > 1) {
      Slices.visit(shard, delta.changedPartitions().iterator(), id -> note(id, delta), () -> {});
    }
  }

  private void note(PartitionId id, ClusterDelta delta) {
    PartitionState was = delta.before().partition(id);
    PartitionState is = was == null ? null : delta.after().partition(id);
    if (was != null
        && is != null
        && !was.replicas().equals(is.replicas())
        && is.replicas().contains(shard.links().nodeId())) {
      movedNanos.putLast(id, shard.loop().nanos());
      if (movedNanos.size() > PARTITIONS_MAX) {
        movedNanos.pollFirstEntry();
      }
    }
  }
}
