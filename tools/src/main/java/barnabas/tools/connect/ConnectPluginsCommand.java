package barnabas.tools.connect;

import barnabas.admin.text.ToolFailure;
import barnabas.connect.Coordinates;
import barnabas.connect.Plugin;
import barnabas.tools.connect.ConnectPlugins.ConnectorClass;
import barnabas.tools.connect.ConnectWorkers.Worker;
import barnabas.tools.connection.ChangeOptions;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.JsonValue;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import barnabas.wire.DescribeNodeResponse.ConnectPlugin;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Lists, installs and removes connector plugins.
@Command(
    name = "plugins",
    description = "Shows, installs and removes plugins. A change restarts the workers.",
    footer = "  ./barnabas connect plugins list")
public record ConnectPluginsCommand(Terminal terminal) {
  private static final String COORDINATES = "GROUP:ARTIFACT:VERSION";

  @Command(
      description = "Shows the plugins of each broker, and why one is not installed.",
      footer = "  ./barnabas connect plugins list --json")
  void list(
      @Mixin ConnectionOptions here,
      @Option(names = "--json", description = "As a JSON list.") boolean json) {
    try (var workers = new ConnectWorkers(here, terminal)) {
      var table = new Table("NODE", "PLUGIN", "CHECKSUM", "REASON");
      for (Worker worker : workers.enabled()) {
        for (ConnectPlugin one : worker.reported().plugins()) {
          table.add(
              worker.node(),
              one.plugin(),
              Table.orNull(one.checksum()),
              Table.orNull(one.reason()));
        }
      }
      table.print(terminal.out(), json, "there are no plugins");
    }
  }

  @Command(
      description = "Installs a plugin without a connector, and names its classes.",
      footer = "  ./barnabas connect plugins add org.apache.kafka:connect-mirror:4.3.1")
  void add(
      @Mixin ChangeOptions here,
      @Mixin PluginOptions libraries,
      @Parameters(paramLabel = COORDINATES, description = "The plugin.") String coordinates) {
    Plugin plugin = libraries.plugin(coordinates);
    try (var workers = new ConnectWorkers(here, terminal)) {
      if (here.dryRun) {
        workers.enabled();
        terminal.println("installed " + plugin.main() + ", if the brokers can fetch it");
        return;
      }
      new ConnectPlugins(workers, terminal).install(plugin, false);
      terminal.println("installed " + plugin.main());
      ConnectPlugins.classes(workers.any()).stream()
          .filter(one -> one.isOf(plugin.main()))
          .forEach(one -> terminal.println("  " + one.type() + " " + one.name()));
    }
  }

  @Command(
      description = "Removes a plugin that no connector uses. After the last, the workers stop.",
      footer = "  ./barnabas connect plugins remove org.apache.kafka:connect-mirror:4.3.1")
  void remove(
      @Mixin ChangeOptions here,
      @Option(names = "--force", description = "Skip the check that no connector uses it.")
          boolean force,
      @Parameters(paramLabel = COORDINATES, description = "The plugin.") String coordinates) {
    Coordinates main = PluginOptions.coordinates(coordinates);
    try (var workers = new ConnectWorkers(here, terminal)) {
      if (!force) {
        requireUnused(workers, main);
      }
      new ConnectPlugins(workers, terminal).uninstall(main);
      terminal.println("removed " + main);
    }
  }

  private static void requireUnused(ConnectWorkers workers, Coordinates main) {
    List<ConnectRest> running;
    try {
      running = workers.running();
    } catch (ToolFailure failure) {
      throw new ToolFailure(failure.getMessage() + "; --force removes the plugin anyway");
    }
    if (running.isEmpty()) {
      return;
    }
    ConnectRest rest = running.getFirst();
    List<ConnectorClass> classes = ConnectPlugins.classes(rest);
    for (JsonValue name : rest.get("/connectors").elements()) {
      Map<String, String> settings = rest.get(ConnectRest.path(name.text()) + "/config").texts();
      if (ConnectorSettings.classOf(settings, classes).filter(one -> one.isOf(main)).isPresent()) {
        throw new ToolFailure(
            "the connector "
                + name.text()
                + " uses this plugin; remove or upgrade the connector first");
      }
    }
  }
}
