package barnabas.tools.cluster;

import barnabas.admin.text.ToolFailure;
import barnabas.tools.connection.NodeSnapshot;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Shows each node's release and feature level, to track an upgrade.
@Command(
    name = "releases",
    description = "Shows the release of each node, and the feature levels that it supports.",
    footer = "  ./barnabas cluster releases")
public final class ReleasesCommand implements Runnable {
  private final Terminal terminal;

  @Mixin NodeAccess.Options access = new NodeAccess.Options();

  @Option(names = "--json", description = "As a JSON list.")
  boolean json;

  public ReleasesCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public void run() {
    try (var nodes = new NodeAccess(access)) {
      Releases releases = Releases.of(nodes);
      var table = new Table("NODE", "ADDRESS", "RELEASE", "LEVEL", "HIGHEST", "STARTED AT");
      for (NodeSnapshot node : releases.nodes()) {

        table.add(
            node.id(),
            node.address().toString(),
            Table.orNull(node.release()),
            node.level(),
            node.levelMax(),
            Table.time(node.startedMs(), json));
      }
      table.print(terminal.out(), json);
      if (!releases.warnings().isEmpty()) {
        terminal.out().flush();
        throw new ToolFailure(String.join("; ", releases.warnings()));
      }
      if (!json) {
        terminal.out().printf("%n%s%n", releases.summary());
      }
    }
  }
}
