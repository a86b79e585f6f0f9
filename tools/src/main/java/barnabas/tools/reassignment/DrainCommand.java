package barnabas.tools.reassignment;

import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.facts.DiskSnapshot;
import barnabas.admin.placement.Layout;
import barnabas.admin.placement.Plan;
import barnabas.admin.placement.Planner;
import barnabas.admin.text.ToolFailure;
import barnabas.tools.output.Terminal;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Cordons brokers and moves all replicas off them.
@Command(
    name = "drain",
    description = "Moves all replicas off brokers, and keeps new ones away.",
    footer = {
      "  ./barnabas cluster drain 4",
      "  ./barnabas cluster drain 4 5 --throttle 50M --execute"
    })
public final class DrainCommand extends ReassignmentCommand {

  @Parameters(paramLabel = "NODE", arity = "1..*", split = ",")
  SortedSet<Integer> nodeIds = new TreeSet<>();

  public DrainCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  void check(ClusterSnapshot cluster) {
    for (int id : nodeIds) {
      if (!cluster.nodeIds().contains(id)) {
        throw new ToolFailure("there is no node " + id + "; the nodes are " + cluster.nodeIds());
      }
    }
    if (nodeIds.containsAll(cluster.brokers().keySet())) {
      throw new ToolFailure("no broker would be left");
    }
  }

  @Override
  ReassignmentSteps agenda(ClusterSnapshot cluster, DiskSnapshot disks) {
    Plan plan = Planner.drain(Layout.of(cluster, disks, Set.of()), nodeIds, false);
    return new ReassignmentSteps(Step.cordon(cluster, disks, nodeIds), plan, List.of());
  }

  @Override
  String reason() {
    return "drain " + spaced(nodeIds);
  }
}
