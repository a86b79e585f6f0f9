package barnabas.tools.cluster;

import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.facts.ClusterSnapshot.Partition;
import barnabas.admin.facts.ClusterSnapshot.State;
import barnabas.admin.facts.QuorumSnapshot;
import barnabas.client.TopicPartition;
import barnabas.wire.DescribeQuorumResponse.ReplicaState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rules of a rolling restart: when a node may be stopped, and in which order.
record RestartRules(ClusterSnapshot cluster) {

  /// A healthy voter catches up much more often than this.
  private static final long BEHIND_MS_MAX = 2_000;

  /// The controller comes last, so that it changes only once.
  List<Integer> order(Collection<Integer> nodeIds) {
    int controller = cluster.quorum().log().leaderId();
    return nodeIds.stream()
        .sorted(
            Comparator.<Integer, Boolean>comparing(id -> id == controller).thenComparing(id -> id))
        .toList();
  }

  /// Why no node may be stopped now; null if the cluster is healthy.
  @Nullable String obstacle() {
    if (!cluster.quorum().hasLeader()) {
      return "there is no quorum";
    }
    for (int id : cluster.nodeIds()) {
      if (cluster.state(id) != State.UP) {
        return "node " + id + (cluster.state(id) == State.DOWN ? " is down" : " does not answer");
      }
      if (isBehind(cluster.quorum().voter(id))) {
        return "voter " + id + " is behind in the metadata log";
      }
    }
    List<Partition> offline = cluster.partitions(Partition::isOffline);
    if (!offline.isEmpty()) {
      return "there is no leader for " + named(offline);
    }
    List<Partition> lagging = cluster.partitions(one -> !one.inSync().containsAll(one.replicas()));
    return lagging.isEmpty() ? null : "a replica is not in sync in " + named(lagging);
  }

  /// What becomes unavailable if this node of a healthy cluster stops; null if nothing does.
  @Nullable String downtime(int nodeId) {
    List<String> costs = new ArrayList<>();
    QuorumSnapshot quorum = cluster.quorum();
    if (quorum.voter(nodeId) != null && quorum.voterIds().size() <= quorum.majority()) {
      costs.add("the quorum");
    }
    List<Partition> needy =
        cluster.partitions(
            one -> one.replicas().contains(nodeId) && one.replicas().size() <= one.inSyncMin());
    if (!needy.isEmpty()) {
      costs.add("writes to " + named(needy));
    }
    return costs.isEmpty() ? null : String.join(" and ", costs);
  }

  private boolean isBehind(@Nullable ReplicaState voter) {
    ReplicaState leader = cluster.quorum().voter(cluster.quorum().log().leaderId());
    return voter != null
        && leader != null
        && leader.lastFetchTimestamp() - voter.lastCaughtUpTimestamp() >= BEHIND_MS_MAX;
  }

  private static String named(List<Partition> partitions) {
    TopicPartition first = partitions.getFirst().name();
    return partitions.size() == 1
        ? first.toString()
        : "%d partitions, such as %s".formatted(partitions.size(), first);
  }
}
