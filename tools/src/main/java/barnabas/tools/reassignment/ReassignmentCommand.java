package barnabas.tools.reassignment;

import barnabas.admin.cluster.MoveThrottle;
import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.facts.ClusterSnapshot.State;
import barnabas.admin.facts.DiskSnapshot;
import barnabas.admin.facts.HiddenTopics;
import barnabas.admin.facts.Move;
import barnabas.admin.text.Counts;
import barnabas.admin.text.Sizes;
import barnabas.admin.text.ToolFailure;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Terminal;
import java.util.Collection;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Base class of the commands that reassign replicas. It prints the [ReassignmentSteps], and
/// executes them if `--execute` is given.
///
/// It stores no state. The steps are derived from the cluster, so an interrupted command resumes
/// when it is run again.
abstract sealed class ReassignmentCommand implements Runnable
    permits DrainCommand, FillCommand, RemoveCommand, ReplaceCommand, ReplicateCommand {

  /// Topics may be created or changed during the moves, so a command plans again afterwards.
  private static final int ROUNDS_MAX = 3;

  private final Terminal terminal;

  @Mixin ConnectionOptions connecting = new ConnectionOptions();

  @Option(names = "--execute", description = "Apply the change and wait for it (default: dry run).")
  boolean execute;

  @Option(
      names = "--throttle",
      paramLabel = "RATE",
      description = "Bytes per second that each broker may copy, such as 50M.")
  @Nullable String throttle;

  @Option(
      names = "--allow-fewer-racks",
      description = "Also if a partition's replicas would be in fewer racks.")
  boolean allowsFewerRacks;

  @Option(names = "--all", description = "Show every move, not just the largest.")
  boolean all;

  @Option(names = "--json", description = "As a JSON object.")
  boolean json;

  ReassignmentCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  /// Computes the remaining work; changes nothing.
  ///
  /// @throws ToolFailure if it can't be done
  abstract ReassignmentSteps agenda(ClusterSnapshot cluster, DiskSnapshot disks);

  /// The command with its arguments, for the controller's log.
  abstract String reason();

  /// Validates the arguments against the cluster's initial state.
  abstract void check(ClusterSnapshot cluster);

  /// Whether moves that remain after the last round are a failure.
  boolean mustMoveAll() {
    return true;
  }

  @Override
  public final void run() {
    Long rate = throttle == null ? null : Sizes.rate(throttle);
    try (var admin = execute ? connecting.patientAdmin() : connecting.admin()) {
      ClusterSnapshot cluster = ClusterSnapshot.current(admin);
      HiddenTopics.requireNone(admin);
      check(cluster);
      DiskSnapshot disks = DiskSnapshot.withLimits(admin, cluster);
      ReassignmentSteps agenda = agenda(cluster, disks);
      int underWay = Move.underWay(cluster, disks).size();
      if (!json) {
        agenda.print(terminal.out(), all, underWay);
        terminal.out().flush();
      }
      if (rate != null) {
        print(Sizes.throttle(rate));
      }
      if (execute) {
        carryOut(admin, agenda, new MoveThrottle(admin, cluster, rate));
      }
      if (json) {
        terminal.println(agenda.json(underWay, execute));
      } else if (agenda.isEmpty() && underWay == 0) {
        print("there is nothing to do");
      } else {
        print(execute ? "done" : "nothing was changed; add --execute to do it");
      }
    }
  }

  private void carryOut(BlockingAdmin admin, ReassignmentSteps shown, MoveThrottle throttled) {
    requireRacks(shown);
    shown.before().forEach(step -> print(step.action().apply(admin)));
    var mover = new Mover(admin, terminal, throttled, "barnabas cluster " + reason().strip());
    ReassignmentSteps left = shown;
    int rounds = 0;
    do {
      requireRacks(left);
      mover.execute(left.plan().moves());
      ClusterSnapshot cluster = ClusterSnapshot.current(admin);
      left = agenda(cluster, DiskSnapshot.withLimits(admin, cluster));
    } while (!left.plan().moves().isEmpty() && ++rounds < ROUNDS_MAX);
    requireAllMoved(left);
    shown.after().forEach(step -> print(step.action().apply(admin)));
  }

  private void requireRacks(ReassignmentSteps steps) {
    if (steps.plan().onFewerRacks() > 0 && !allowsFewerRacks) {
      throw new ToolFailure(
          Counts.partitions(steps.plan().onFewerRacks())
              + " would be in fewer racks; add a broker to that rack, or give --allow-fewer-racks");
    }
  }

  private void requireAllMoved(ReassignmentSteps left) {
    if (!left.plan().offline().isEmpty()) {
      throw new ToolFailure(
          left.offline() + "; './barnabas cluster' says what to do, then run this again");
    }
    if (mustMoveAll() && !left.plan().moves().isEmpty()) {
      throw new ToolFailure(
          "partitions keep changing, such as %s; run this again"
              .formatted(left.plan().moves().getFirst().partition()));
    }
  }

  /// Prints and flushes a line; to standard error with `--json`.
  final void print(String line) {
    terminal.report(json, line);
  }

  /// Not an error: the command that removed the node may have been interrupted at the very end.
  final void noteIfGone(ClusterSnapshot cluster, int nodeId) {
    if (!cluster.nodeIds().contains(nodeId)) {
      print("node %d is not in the cluster, which has %s".formatted(nodeId, cluster.nodeIds()));
    }
  }

  static void requireRunningBroker(ClusterSnapshot cluster, int nodeId) {
    if (!cluster.brokers().containsKey(nodeId)) {
      throw new ToolFailure(
          "there is no broker %d (the brokers are %s); start it first"
              .formatted(nodeId, cluster.brokers().keySet()));
    }
    if (cluster.state(nodeId) != State.UP) {
      throw new ToolFailure(
          "broker " + nodeId + " does not answer; './barnabas cluster' says what to do");
    }
  }

  static String spaced(Collection<Integer> nodeIds) {
    return nodeIds.stream().map(String::valueOf).collect(Collectors.joining(" "));
  }
}
