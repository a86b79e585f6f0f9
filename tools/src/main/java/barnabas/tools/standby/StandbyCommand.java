package barnabas.tools.standby;

import barnabas.tools.output.Terminal;
import java.util.List;
import picocli.CommandLine.Command;

/// Groups the commands for a standby cluster.
@Command(
    name = "standby",
    addMethodSubcommands = false,
    description = {
      "Keeps a second cluster equal, with the same offsets and whole transactions.",
      "In all its commands, -b names the standby, and --from the primary."
    },
    footer = {
      "  ./barnabas standby follow --from east:9092 -b west:9092",
      "  ./barnabas standby status -b west:9092",
      "  ./barnabas standby promote -b west:9092 --execute"
    })
public record StandbyCommand() {

  /// The command, followed by its subcommands.
  public static List<Object> parts(Terminal terminal) {
    return List.of(
        new StandbyCommand(),
        new FollowCommand(terminal),
        new StandbyStatusCommand(terminal),
        new DrillCommand(terminal),
        new PromoteCommand(terminal),
        new SwitchCommand(terminal),
        new RejoinStandbyCommand(terminal));
  }
}
