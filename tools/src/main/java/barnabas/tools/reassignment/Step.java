package barnabas.tools.reassignment;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.facts.ClusterSnapshot.State;
import barnabas.admin.facts.DiskSnapshot;
import barnabas.admin.text.ToolFailure;
import barnabas.client.ConfigAdmin.Resource;
import barnabas.metadata.image.Cordons;
import barnabas.tools.connection.NodeChanges;
import barnabas.wire.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A node-level change before or after the moves, such as cordoning or unregistering a broker.
///
/// @param intent its description in a dry run
/// @param action performs it, and returns a message with the result
record Step(String intent, Function<BlockingAdmin, String> action) {

  /// Keeps new replicas off those of these nodes that are brokers (KIP-1066).
  static List<Step> cordon(
      ClusterSnapshot cluster, DiskSnapshot disks, Collection<Integer> nodeIds) {
    return nodeIds.stream()
        .filter(id -> cluster.brokers().containsKey(id) && !disks.isCordoned(id))
        .map(id -> new Step("cordon node " + id, admin -> cordon(admin, id, disks.isOnline(id))))
        .toList();
  }

  static List<Step> uncordon(DiskSnapshot disks, Collection<Integer> brokerIds) {
    return brokerIds.stream()
        .filter(disks::isCordoned)
        .map(id -> new Step("uncordon node " + id, admin -> uncordon(admin, id)))
        .toList();
  }

  /// Takes nodes without replicas out of the quorum and the cluster.
  ///
  /// @param joining controllers that become voters first
  /// @throws ToolFailure if no broker or no quorum would be left
  static List<Step> decommission(
      ClusterSnapshot cluster, Set<Integer> leaving, List<Integer> joining) {
    if (leaving.containsAll(cluster.brokers().keySet())) {
      throw new ToolFailure("no broker would be left");
    }
    List<Step> steps = new ArrayList<>();
    List<Integer> voters = new ArrayList<>(cluster.quorum().voterIds());
    for (int id : joining) {
      voters.add(id);
      steps.add(
          new Step("give node " + id + " a vote", admin -> new NodeChanges(admin).addVoter(id)));
    }
    for (int id : inOrder(cluster, leaving)) {
      if (voters.removeIf(voter -> voter == id)) {
        if (!NodeChanges.areQuorum(cluster, voters)) {
          throw new ToolFailure("without node " + id + ", too few voters are running for a quorum");
        }
        String intent =
            "take the vote of node %d; %s".formatted(id, NodeChanges.tolerance(voters.size()));
        steps.add(new Step(intent, admin -> new NodeChanges(admin).removeVoter(id)));
      }
    }
    for (int id : leaving) {
      if (cluster.brokers().containsKey(id)) {
        String stops = cluster.state(id) == State.DOWN ? "" : ", which stops it";
        steps.add(
            new Step(
                "unregister broker " + id + stops, admin -> new NodeChanges(admin).forget(id)));
      }
    }
    return steps;
  }

  /// Those that are down first, which keeps the majority, and the leader last, which saves
  /// elections.
  private static List<Integer> inOrder(ClusterSnapshot cluster, Set<Integer> nodeIds) {
    return nodeIds.stream()
        .sorted(
            Comparator.<Integer, Boolean>comparing(id -> cluster.state(id) != State.DOWN)
                .thenComparing(id -> id == cluster.quorum().log().leaderId()))
        .toList();
  }

  private static String cordon(BlockingAdmin admin, int brokerId, boolean online) {
    setCordon(admin, brokerId, online, "*");
    return "node " + brokerId + " is cordoned";
  }

  private static String uncordon(BlockingAdmin admin, int brokerId) {
    setCordon(admin, brokerId, true, null);
    if (DiskSnapshot.of(admin, List.of(brokerId)).isCordoned(brokerId)) {
      // The broker's static configuration cordons it.
      setCordon(admin, brokerId, true, "");
    }
    return "node " + brokerId + " accepts replicas again";
  }

  private static void setCordon(
      BlockingAdmin admin, int brokerId, boolean online, @Nullable String directories) {
    var change = new TreeMap<String, @Nullable String>();
    change.put(Cordons.KEY, directories);
    Resource broker = Resource.broker(brokerId);
    var direct =
        admin.<AlterConfigsResourceResponse>ifRunning(
            brokerId, (one, reply) -> one.configs().alter(broker, change, reply));
    if (!online || admin.change(direct).isEmpty()) {
      admin.<AlterConfigsResourceResponse>change(
          (one, reply) -> one.configs().alterAnywhere(broker, change, reply));
    }
  }
}
