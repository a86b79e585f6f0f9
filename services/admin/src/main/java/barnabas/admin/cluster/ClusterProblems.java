package barnabas.admin.cluster;

import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.facts.ClusterSnapshot.Partition;
import barnabas.admin.facts.ClusterSnapshot.State;
import barnabas.admin.facts.QuorumSnapshot;
import barnabas.admin.text.Counts;
import barnabas.wire.Problem;
import barnabas.wire.ProblemKind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/// Finds the problems of a cluster's nodes, quorum and partitions. Owned by one caller.
public final class ClusterProblems {
  /// The subject of a problem that a cluster has only once.
  private static final String WHOLE = "cluster";

  private final ClusterSnapshot cluster;
  private final QuorumSnapshot quorum;
  private final List<Problem> found = new ArrayList<>();

  private ClusterProblems(ClusterSnapshot cluster) {
    this.cluster = cluster;
    this.quorum = cluster.quorum();
  }

  /// Empty if the cluster is healthy.
  public static List<Problem> of(ClusterSnapshot cluster) {
    var search = new ClusterProblems(cluster);
    if (cluster.quorum().hasLeader()) {
      search.onUnavailable();
      search.onNodes();
      search.onVoters();
      search.onReplicas();
    } else {
      search.onLostQuorum();
    }
    return search.found;
  }

  private void onLostQuorum() {
    List<Integer> missing =
        quorum.voterIds().stream().filter(id -> cluster.state(id) != State.UP).toList();
    add(
        ProblemKind.NO_QUORUM,
        WHOLE,
        "There is no quorum",
        "%d of the voters %s must run and reach each other"
            .formatted(quorum.majority(), quorum.voterIds()),
        (missing.isEmpty()
                ? "All voters run: check the network between their controller listeners, and their logs."
                : "Start %s on the existing data. A node's log says which nodes it is waiting for. If their disks are lost for good: './barnabas cluster recover --help'."
                    .formatted(nodes(missing)))
            + " Until then, leaders and topics can't change, and the figures may be out of date.");
  }

  private void onUnavailable() {
    List<Partition> offline = cluster.partitions(Partition::isOffline);
    if (!offline.isEmpty()) {
      add(
          ProblemKind.PARTITIONS_OFFLINE,
          WHOLE,
          counted(offline) + " can't be read or written",
          "no replica with all acknowledged records is available",
          startFor(offline)
              + "Only if their data is lost permanently: './barnabas cluster elect --unclean'.");
    }
    List<Partition> underMin = cluster.partitions(Partition::isUnderMin);
    if (!underMin.isEmpty()) {
      add(
          ProblemKind.UNDER_MIN_ISR,
          WHOLE,
          counted(underMin) + " can't be written with acks=all",
          "fewer replicas are in sync than min.insync.replicas",
          startFor(underMin) + "'./barnabas cluster status --all' lists the partitions.");
    }
  }

  private void onNodes() {
    for (int id : nodes(one -> cluster.state(one) == State.DOWN)) {
      boolean unused =
          quorum.voter(id) == null
              && cluster.partitions(one -> one.replicas().contains(id)).isEmpty();
      add(
          ProblemKind.NODE_DOWN,
          "node " + id,
          "Node %d is down".formatted(id),
          "the controller does not hear from it",
          unused
              ? "It has no replicas: start it, or './barnabas cluster unregister %d'.".formatted(id)
              : "Start it. If it runs, its log says why it does not serve.");
    }
    for (int id : cluster.silent()) {
      add(
          ProblemKind.NODE_UNREACHABLE,
          "node " + id,
          "Node %d does not answer from here".formatted(id),
          "the controller hears from it, but %s does not respond".formatted(cluster.address(id)),
          "Check its advertised.listeners and the network.");
    }
  }

  private void onVoters() {
    for (int id : nodes(one -> cluster.state(one) == State.UP && quorum.couldVote(one))) {
      boolean replaced = quorum.voter(id) != null;
      add(
          ProblemKind.VOTER_MISSING,
          "node " + id,
          "Node %d is a controller without a vote".formatted(id),
          replaced ? "the quorum knows it with another disk" : "it is not among the voters",
          "Run %s'./barnabas cluster add-voter %d'."
              .formatted(
                  replaced ? "'./barnabas cluster remove-voter " + id + "', then " : "", id));
    }
    int voting =
        nodes(id -> cluster.state(id) != State.DOWN && quorum.isFetching(quorum.voter(id))).size();
    if (voting <= quorum.majority() && voting < quorum.voterIds().size()) {
      add(
          ProblemKind.QUORUM_AT_MINIMUM,
          WHOLE,
          "One more failure ends the quorum",
          "it needs %d voters, and has %d".formatted(quorum.majority(), voting),
          "Stop no other voter. './barnabas cluster quorum' shows which are missing.");
    }
  }

  private void onReplicas() {
    for (int id : nodes(one -> cluster.state(one) == State.UP)) {
      List<Partition> behind = cluster.partitions(one -> !one.isOffline() && one.misses(id));
      if (!behind.isEmpty()) {
        add(
            ProblemKind.REPLICAS_BEHIND,
            "node " + id,
            "Node %d has yet to catch up with %s".formatted(id, counted(behind)),
            "it was down, or copies more slowly than producers write",
            "If this persists, see its log and './barnabas cluster disks'.");
      }
    }
    List<Partition> atMin = cluster.partitions(Partition::isAtMin);
    if (!atMin.isEmpty()) {
      add(
          ProblemKind.AT_MIN_ISR,
          WHOLE,
          "One more failure stops writes with acks=all to " + counted(atMin),
          "only min.insync.replicas replicas are in sync",
          startFor(atMin) + "Restart no broker until './barnabas cluster wait' ends.");
    }
    List<Partition> moved = cluster.partitions(Partition::canPreferredLead);
    if (!moved.isEmpty()) {
      add(
          ProblemKind.LEADERS_NOT_PREFERRED,
          WHOLE,
          counted(moved) + " could go back to the preferred leader",
          "another replica has led since a failure, a restart or a reassignment",
          "Run './barnabas cluster elect'.");
    }
  }

  private void add(ProblemKind kind, String subject, String what, String cause, String remedy) {
    found.add(new Problem(kind, subject, what, cause, remedy));
  }

  private String startFor(List<Partition> partitions) {
    List<Integer> needed =
        nodes(
            id ->
                cluster.state(id) == State.DOWN
                    && partitions.stream().anyMatch(one -> one.replicas().contains(id)));
    return needed.isEmpty() ? "" : "Start " + nodes(needed) + ". ";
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
