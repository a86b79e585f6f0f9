package barnabas.tools.standby;

import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Terminal;
import barnabas.tools.transfer.Notes;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Shows a cluster's role, and the age of its last point.
@Command(
    name = "status",
    description = "Shows the cluster's role, and how much a promotion could lose now.",
    footer = "  ./barnabas standby status -b west:9092")
final class StandbyStatusCommand implements Callable<Integer> {

  private final Terminal terminal;

  @Mixin ConnectionOptions connecting = new ConnectionOptions();

  StandbyStatusCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() {
    try (Site site = Site.of(connecting, "", "", new Notes(terminal, "standby"))) {
      terminal.println("role: " + site.state().role().label());
      return 0;
    }
  }
}
