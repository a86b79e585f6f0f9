package barnabas.tools.reassignment;

import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.facts.DiskSnapshot;
import barnabas.admin.placement.Layout;
import barnabas.admin.placement.Plan;
import barnabas.admin.placement.Planner;
import barnabas.tools.output.Terminal;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Drains nodes, removes them from the quorum and unregisters them.
@Command(
    name = "remove",
    description = "Drains nodes, removes them from the quorum and unregisters them.",
    footer = {
      "  ./barnabas cluster remove 4",
      "  ./barnabas cluster remove 2 3 --lower-replication-factor --execute"
    })
public final class RemoveCommand extends ReassignmentCommand {

  @Parameters(
      paramLabel = "NODE",
      arity = "1..*",
      split = ",",
      description = "A node that is running or permanently gone.")
  SortedSet<Integer> nodeIds = new TreeSet<>();

  @Option(
      names = "--lower-replication-factor",
      description = "Drop the replicas for which too few brokers are left.")
  boolean lower;

  public RemoveCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  void check(ClusterSnapshot cluster) {
    nodeIds.forEach(id -> noteIfGone(cluster, id));
  }

  @Override
  ReassignmentSteps agenda(ClusterSnapshot cluster, DiskSnapshot disks) {
    List<Step> dismissal = Step.decommission(cluster, nodeIds, List.of());
    Plan plan = Planner.drain(Layout.of(cluster, disks, Set.of()), nodeIds, lower);
    return new ReassignmentSteps(Step.cordon(cluster, disks, nodeIds), plan, dismissal);
  }

  @Override
  String reason() {
    return "remove " + spaced(nodeIds);
  }
}
