package barnabas.replica;

import barnabas.log.PartitionLog;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.PartitionId;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.common.ReplicationContext;
import barnabas.replica.leader.Followers;
import barnabas.replica.model.ReplicaStarts;
import barnabas.replica.tier.Tiering;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// Gives [Tiering] the partitions of its loop. Used on that loop.
///
/// @param first whether it is the broker's first loop
record TierTable(
    Partitions partitions,
    ReplicaContext context,
    ReplicationContext.BrokerState broker,
    boolean first)
    implements Tiering.Table {
  @Override
  public Iterator<Replica> replicas(boolean all) {
    return all
        ? partitions.all().stream().map(Partition::replica).iterator()
        : context.loaded().stream().filter(Replica::isTiered).toList().iterator();
  }

  @Override
  public void refresh(PartitionId id) {
    var _ = partitions.find(id.topicId(), id.index());
  }

  @Override
  public boolean purgesTopics() {
    ClusterImage image = broker.image();
    return first
        && image.brokers().headMap(context.brokerId()).keySet().stream().noneMatch(image::isActive);
  }

  @Override
  public boolean followersMayPurge(LocalReplica leader) {
    return ((Replica) leader).followers() instanceof Followers followers && followers.mayPurge();
  }

  @Override
  public @Nullable ReplicaStarts reviewStarts(LocalReplica leader) {
    if (((Replica) leader).followers() instanceof Followers followers) {
      return followers.reviewStarts();
    }
    return !leader.leadership().isReplicated() && leader.log() instanceof PartitionLog log
        ? ReplicaStarts.of(log.startOffset())
        : null;
  }

  @Override
  public boolean isStopped() {
    return broker.isStopped();
  }
}
