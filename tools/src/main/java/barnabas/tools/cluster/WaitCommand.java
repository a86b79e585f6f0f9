package barnabas.tools.cluster;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.facts.HiddenTopics;
import barnabas.admin.facts.QuorumSnapshot;
import barnabas.admin.text.Times;
import barnabas.admin.text.ToolFailure;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Terminal;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The health check of a rolling restart by itself, for programs that stop nodes on their own.
@Command(
    name = "wait",
    description = "Waits until all nodes are up and all replicas are in sync.",
    footer = {"  ./barnabas cluster wait", "  ./barnabas cluster wait --node 2 --hold 5m"})
public final class WaitCommand implements Runnable {
  private final Terminal terminal;

  @Mixin ConnectionOptions connecting = new ConnectionOptions();

  @Option(
      names = "--node",
      paramLabel = "ID",
      description = "The node that is to be stopped: there is no wait while it is down.")
  @Nullable Integer node;

  @Option(
      names = "--hold",
      paramLabel = "TIME",
      description = "How long to wait before giving up with exit code 1 (default: 10m).")
  String hold = "10m";

  public WaitCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public void run() {
    long holdMs = Times.spanMs("--hold: ", hold);
    try (var admin = connecting.admin()) {
      terminal.println(new HealthWait(admin, terminal, holdMs).until(0, () -> verdict(admin)));
    }
  }

  private String verdict(BlockingAdmin admin) {
    ClusterSnapshot cluster = ClusterSnapshot.of(admin, QuorumSnapshot.of(admin));
    if (node != null
        && cluster.nodeIds().contains(node)
        && cluster.state(node) == ClusterSnapshot.State.DOWN) {
      return "node " + node + " is down";
    }
    String problem = new RestartRules(cluster).obstacle();
    if (problem != null) {
      throw new ToolFailure(problem);
    }
    HiddenTopics.requireNone(admin);
    return "all nodes are up, and all replicas are in sync";
  }
}
