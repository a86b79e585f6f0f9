package barnabas.tools.cluster;

import barnabas.admin.text.Times;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of the commands that restart nodes.
final class RestartOptions {

  @Option(names = "--node", paramLabel = "ID", split = ",", description = "Only these nodes.")
  List<Integer> nodes = new ArrayList<>();

  @Option(
      names = "--run",
      paramLabel = "COMMAND",
      description =
          "A shell command that stops a node and starts it again. It gets NODE_ID and NODE_HOST (default: each node restarts itself).")
  @Nullable String command;

  @Option(
      names = "--pause",
      paramLabel = "TIME",
      description = "How long the cluster must be healthy before a node is stopped (default: 2s).")
  String pause = "2s";

  @Option(
      names = "--hold",
      paramLabel = "TIME",
      description = "How long to wait for that, or for COMMAND, before giving up (default: 10m).")
  String hold = "10m";

  @Option(
      names = "--allow-downtime",
      description = "Also stop nodes that a partition or the quorum needs to stay available.")
  boolean allowDowntime;

  @Option(names = "--execute", description = "Apply the change (default: dry run).")
  boolean execute;

  long pauseMs() {
    return Times.spanMs("--pause: ", pause);
  }

  long holdMs() {
    return Times.spanMs("--hold: ", hold);
  }
}
