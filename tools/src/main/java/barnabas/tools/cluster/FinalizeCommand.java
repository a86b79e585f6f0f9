package barnabas.tools.cluster;

import barnabas.admin.text.ToolFailure;
import barnabas.metadata.image.Features;
import barnabas.tools.output.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Raises `barnabas.version` to the level of the release that all nodes run.
@Command(
    name = "finalize",
    description = "Enables the new features after an upgrade. No downgrade is possible then.",
    footer = {"  ./barnabas cluster finalize", "  ./barnabas cluster finalize --execute"})
public final class FinalizeCommand implements Runnable {
  private final Terminal terminal;

  @Mixin NodeAccess.Options access = new NodeAccess.Options();

  @Option(names = "--execute", description = "Apply the change (default: dry run).")
  boolean execute;

  public FinalizeCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public void run() {
    try (var nodes = new NodeAccess(access)) {
      Releases releases = Releases.of(nodes);
      String obstacle = releases.obstacle();
      if (obstacle != null) {
        throw new ToolFailure(obstacle);
      }
      short level = (short) releases.levelMax();
      if (level <= releases.level()) {
        terminal.println(releases.summary() + ", the highest that the nodes support");
      } else if (execute) {
        terminal.println(
            UpgradeCommand.changeLevel(nodes.admin(), Features.BARNABAS_VERSION, level, false));
      } else {
        terminal
            .out()
            .printf(
                """
      %s would go from level %d to %d. It can't be lowered again,
      and releases that don't know that level can no longer run in this cluster.
      nothing was changed; add --execute to do it
      """,
                Features.BARNABAS_VERSION, releases.level(), level);
      }
    }
  }
}
