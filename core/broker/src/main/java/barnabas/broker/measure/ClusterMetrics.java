package barnabas.broker.measure;

import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Cordons;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import barnabas.quorum.QuorumStatus;
import java.util.List;

/// A snapshot of one node's view of the cluster, for metrics. Immutable.
///
/// @param appliedIndex the last entry of the metadata log that the image has
/// @param nowMs the wall clock at that moment
public record ClusterMetrics(
    ClusterImage image, long appliedIndex, QuorumStatus quorum, long nowMs) {
  /// The snapshot of a node that has no metadata yet.
  public static final ClusterMetrics NONE =
      new ClusterMetrics(
          ClusterImage.EMPTY, 0, new QuorumStatus(-1, 0, 0, List.of(), List.of()), 0);

  public long fencedBrokers() {
    return image.brokers().values().stream().filter(Broker::fenced).count();
  }

  public long leaderlessPartitions() {
    return image.leaders().of(PartitionState.NO_LEADER);
  }

  /// Reads every partition of the cluster, so it must not be called on a loop.
  public Placements placements() {
    long displaced = 0;
    long moving = 0;
    long adding = 0;
    for (Topic topic : image.topics().values()) {
      for (PartitionState each : topic.partitions()) {
        displaced += !each.leaderless() && each.leader() != each.replicas().getFirst() ? 1 : 0;
        moving += each.move() != null ? 1 : 0;
        adding += each.adding().size();
      }
    }
    return new Placements(displaced, moving, adding);
  }

  public long cordonedBrokers() {
    return image.brokers().values().stream().filter(each -> Cordons.covers(image, each)).count();
  }

  /// The numbers of partitions and replicas that are not in their final place.
  ///
  /// @param displacedLeaders partitions that another than their first replica leads
  /// @param addingReplicas replicas that were added, and have not been in sync yet
  public record Placements(long displacedLeaders, long movingPartitions, long addingReplicas) {}
}
