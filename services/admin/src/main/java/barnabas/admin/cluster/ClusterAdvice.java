package barnabas.admin.cluster;

import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.facts.ClusterSnapshot.Partition;
import barnabas.admin.facts.ClusterSnapshot.State;
import barnabas.admin.facts.QuorumSnapshot;
import barnabas.admin.text.Counts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/// Diagnoses cluster faults and suggests remedies, most severe first. Owned by one command.
public final class ClusterAdvice {
  private final ClusterSnapshot cluster;
  private final QuorumSnapshot quorum;
  private final List<String> lines = new ArrayList<>();

  private ClusterAdvice(ClusterSnapshot cluster) {
    this.cluster = cluster;
    this.quorum = cluster.quorum();
  }

  /// Empty if the cluster is healthy.
  public static List<String> on(ClusterSnapshot cluster) {
    var advice = new ClusterAdvice(cluster);
    if (cluster.quorum().hasLeader()) {
      advice.onUnavailable();
      advice.onNodes();
      advice.onVoters();
      advice.onReplicas();
    } else {
      advice.onLostQuorum();
    }
    return advice.lines;
  }

  private void onLostQuorum() {
    List<Integer> missing =
        quorum.voterIds().stream().filter(id -> cluster.state(id) != State.UP).toList();
    lines.add(
        "There is no quorum: %d of the voters %s must run and reach each other."
            .formatted(quorum.majority(), quorum.voterIds()));
    lines.add(
        "Until then, leaders and topics can't change, and the numbers above may be out of date.");
    lines.add(
        missing.isEmpty()
            ? "All voters run: check the network between their controller listeners, and their logs."
            : "Start %s on the existing data. A node's log says which nodes it is waiting for."
                .formatted(nodes(missing)));
    if (!missing.isEmpty()) {
      lines.add("If their disks are lost for good: './barnabas cluster recover --help'.");
    }
  }

  private void onUnavailable() {
    List<Partition> offline = cluster.partitions(Partition::isOffline);
    if (!offline.isEmpty()) {
      lines.add("%s can't be read or written.%s".formatted(counted(offline), startFor(offline)));
      lines.add("Only if their data is lost permanently: './barnabas cluster elect --unclean'.");
    }
    List<Partition> underMin = cluster.partitions(Partition::isUnderMin);
    if (!underMin.isEmpty()) {
      lines.add(
          "%s can't be written with acks=all.%s".formatted(counted(underMin), startFor(underMin)));
    }
  }

  private void onNodes() {
    List<Integer> down = nodes(id -> cluster.state(id) == State.DOWN);
    for (int id : down) {
      if (quorum.voter(id) == null
          && cluster.partitions(one -> one.replicas().contains(id)).isEmpty()) {
        lines.add(
            "Node %d is down and has no replicas: start it, or './barnabas cluster unregister %d'."
                .formatted(id, id));
      } else {
        lines.add(
            "Node %d is down: start it. If it runs, its log says why it does not serve."
                .formatted(id));
      }
    }
    for (int id : cluster.silent()) {
      lines.add(
          "Node %d does not answer from here: check its advertised.listeners and the network."
              .formatted(id));
    }
  }

  private void onVoters() {
    for (int id : cluster.nodeIds()) {
      if (cluster.state(id) == State.UP && quorum.couldVote(id)) {
        String first =
            quorum.voter(id) == null ? "" : "'./barnabas cluster remove-voter " + id + "', then ";
        lines.add(
            "Node %d is a controller without a vote: %s'./barnabas cluster add-voter %d'."
                .formatted(id, first, id));
      }
    }
    int voting =
        nodes(id -> cluster.state(id) != State.DOWN && quorum.isFetching(quorum.voter(id))).size();
    if (voting <= quorum.majority() && voting < quorum.voterIds().size()) {
      lines.add(
          "Stop no other voter: the quorum needs %d, and has %d."
              .formatted(quorum.majority(), voting));
    }
  }

  private void onReplicas() {
    for (int id : nodes(id -> cluster.state(id) == State.UP)) {
      List<Partition> behind = cluster.partitions(one -> !one.isOffline() && one.misses(id));
      if (!behind.isEmpty()) {
        lines.add(
            "Node %d has yet to catch up with %s. If this persists, see its log and its disks."
                .formatted(id, counted(behind)));
      }
    }
    List<Partition> atMin = cluster.partitions(Partition::isAtMin);
    if (!atMin.isEmpty()) {
      lines.add("One more failure stops writes with acks=all to %s.".formatted(counted(atMin)));
    }
    List<Partition> moved = cluster.partitions(Partition::canPreferredLead);
    if (!moved.isEmpty()) {
      lines.add(
          "%s could go back to the preferred leader: './barnabas cluster elect'."
              .formatted(counted(moved)));
    }
  }

  private String startFor(List<Partition> partitions) {
    List<Integer> needed =
        nodes(
            id ->
                cluster.state(id) == State.DOWN
                    && partitions.stream().anyMatch(one -> one.replicas().contains(id)));
    return needed.isEmpty() ? "" : " Start " + nodes(needed) + ".";
  }

  private List<Integer> nodes(Predicate<Integer> which) {
    return cluster.nodeIds().stream().filter(which).toList();
  }

  static String nodes(List<Integer> ids) {
    return ids.size() == 1 ? "node " + ids.getFirst() : "the nodes " + ids;
  }

  private static String counted(Collection<Partition> partitions) {
    return Counts.partitions(partitions.size());
  }
}
