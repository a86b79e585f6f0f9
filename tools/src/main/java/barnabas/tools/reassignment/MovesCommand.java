package barnabas.tools.reassignment;

import barnabas.admin.cluster.MoveThrottle;
import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.facts.ClusterSnapshot.State;
import barnabas.admin.facts.DiskSnapshot;
import barnabas.admin.facts.Move;
import barnabas.admin.text.ToolFailure;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Shows or cancels the reassignments in progress.
@Command(
    name = "moves",
    description = "Shows the moves between brokers in progress, or cancels them.",
    footer = {"  ./barnabas cluster moves", "  ./barnabas cluster moves --cancel --execute"})
public final class MovesCommand implements Runnable {
  private final Terminal terminal;

  @Mixin ConnectionOptions connecting = new ConnectionOptions();

  @Option(names = "--cancel", description = "Cancel them all, and remove their throttle.")
  boolean cancel;

  @Option(names = "--execute", description = "Apply --cancel (default: dry run).")
  boolean execute;

  @Option(names = "--json", description = "As a JSON list.")
  boolean json;

  public MovesCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public void run() {
    if (execute && !cancel) {
      throw ToolFailure.usage("--execute needs --cancel");
    }
    try (var admin = connecting.admin()) {
      ClusterSnapshot cluster = ClusterSnapshot.current(admin);
      DiskSnapshot disks = DiskSnapshot.of(admin, cluster);
      List<Move> moves = Move.underWay(cluster, disks);
      print(moves, cluster, disks);
      if (execute) {
        Mover.cancel(
            admin, moves.stream().map(Move::partition).toList(), "barnabas cluster moves --cancel");
        new MoveThrottle(admin, cluster, null).remove();
        terminal.report(json, "done");
      } else if (cancel) {
        terminal.report(json, "nothing was changed; add --execute to do it");
      }
    }
  }

  private void print(List<Move> moves, ClusterSnapshot cluster, DiskSnapshot disks) {

    var table = new Table("TOPIC", "PARTITION", "FROM", "TO", "BYTES", "LEFT", "DOWN");
    for (Move one : moves) {
      table.add(
          one.partition().topic(),
          one.partition().partition(),
          one.from(),
          one.to(),
          Table.size(one.bytes(), json),
          Table.size(disks.remainingBytes(one), json),
          Stream.concat(one.from().stream(), one.adding().stream())
              .filter(id -> cluster.state(id) == State.DOWN)
              .toList());
    }
    table.print(terminal.out(), json, "no partition is moving");
  }
}
