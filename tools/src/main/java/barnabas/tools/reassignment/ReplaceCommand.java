package barnabas.tools.reassignment;

import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.facts.DiskSnapshot;
import barnabas.admin.facts.QuorumSnapshot;
import barnabas.admin.placement.Layout;
import barnabas.admin.placement.Planner;
import barnabas.admin.text.ToolFailure;
import barnabas.tools.output.Terminal;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Moves a node's replicas and voter role to another node, and removes the old node.
@Command(
    name = "replace",
    description = "Moves a node's replicas and voter role to another, and removes the old node.",
    footer = {"  ./barnabas cluster replace 3 4", "  ./barnabas cluster replace 3 4 --execute"})
public final class ReplaceCommand extends ReassignmentCommand {

  @Parameters(
      index = "0",
      paramLabel = "OLD",
      description = "A node that is running or permanently gone.")
  int oldId;

  @Parameters(
      index = "1",
      paramLabel = "NEW",
      description = "A running node; a controller if it is to become a voter.")
  int newId;

  public ReplaceCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  void check(ClusterSnapshot cluster) {
    if (oldId == newId) {
      throw ToolFailure.usage(
          "OLD and NEW are the same; a node with a new disk only has to be started");
    }
    noteIfGone(cluster, oldId);
    QuorumSnapshot quorum = cluster.quorum();
    boolean controls = quorum.couldVote(newId) || quorum.voter(newId) != null;
    if (cluster.brokers().containsKey(oldId) || !controls) {
      requireRunningBroker(cluster, newId);
    }
    if (quorum.voter(oldId) != null && !controls) {
      print(
          "node %d is not a controller, and can't replace node %d as a voter"
              .formatted(newId, oldId));
    }
  }

  @Override
  ReassignmentSteps agenda(ClusterSnapshot cluster, DiskSnapshot disks) {
    QuorumSnapshot quorum = cluster.quorum();
    boolean passesVote =
        quorum.voter(oldId) != null && quorum.voter(newId) == null && quorum.couldVote(newId);
    List<Step> before = new ArrayList<>(Step.uncordon(disks, List.of(newId)));
    before.addAll(Step.cordon(cluster, disks, List.of(oldId)));
    return new ReassignmentSteps(
        before,
        Planner.replace(Layout.of(cluster, disks, Set.of(newId)), oldId, newId),
        Step.decommission(cluster, Set.of(oldId), passesVote ? List.of(newId) : List.of()));
  }

  @Override
  String reason() {
    return "replace " + oldId + " " + newId;
  }
}
