package barnabas.tools.reassignment;

import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.facts.DiskSnapshot;
import barnabas.admin.placement.Layout;
import barnabas.admin.placement.Plan;
import barnabas.admin.placement.Planner;
import barnabas.tools.output.Terminal;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Moves replicas to new or drained brokers, or balances all brokers.
@Command(
    name = "fill",
    description = "Moves replicas to new or drained brokers, or balances all brokers.",
    footer = {"  ./barnabas cluster fill", "  ./barnabas cluster fill 4 --execute"})
public final class FillCommand extends ReassignmentCommand {

  @Parameters(
      paramLabel = "NODE",
      arity = "0..*",
      split = ",",
      description = "Copy only to these, and uncordon them.")
  SortedSet<Integer> nodeIds = new TreeSet<>();

  public FillCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  void check(ClusterSnapshot cluster) {
    nodeIds.forEach(id -> requireRunningBroker(cluster, id));
  }

  @Override
  ReassignmentSteps agenda(ClusterSnapshot cluster, DiskSnapshot disks) {
    Plan plan = Planner.fill(Layout.of(cluster, disks, nodeIds), nodeIds);
    return new ReassignmentSteps(Step.uncordon(disks, nodeIds), plan, List.of());
  }

  /// While producers write, there may always be something to even out.
  @Override
  boolean mustMoveAll() {
    return false;
  }

  @Override
  String reason() {
    return "fill " + spaced(nodeIds);
  }
}
