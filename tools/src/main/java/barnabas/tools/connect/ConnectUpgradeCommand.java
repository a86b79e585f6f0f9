package barnabas.tools.connect;

import barnabas.admin.text.ToolFailure;
import barnabas.connect.ConnectorDefaults;
import barnabas.connect.Plugin;
import barnabas.tools.connect.ConnectPlugins.ConnectorClass;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Terminal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Moves one connector to another version of its plugin (KIP-891).
@Command(
    name = "upgrade",
    description =
        "Moves a connector to another version of its plugin, with its offsets. Other connectors"
            + " keep their versions.",
    footer = "  ./barnabas connect upgrade postgres 3.7.1.Final")
public final class ConnectUpgradeCommand implements Runnable {

  @Parameters(index = "0", paramLabel = "NAME", description = "The connector.")
  String name = "";

  @Parameters(index = "1", paramLabel = "VERSION", description = "A version, or whole coordinates.")
  String version = "";

  @Mixin SettingOptions options = new SettingOptions();
  @Mixin PluginOptions libraries = new PluginOptions();
  @Mixin ConnectionOptions here = new ConnectionOptions();

  private final Terminal terminal;

  public ConnectUpgradeCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public void run() {
    Map<String, String> changes = options.given(terminal);
    try (var workers = new ConnectWorkers(here, terminal)) {
      Map<String, String> all = workers.any().get(ConnectRest.path(name) + "/config").texts();
      String className = all.getOrDefault(ConnectorSettings.CLASS, "");
      Plugin next = next(ConnectPlugins.classes(workers.any()), all);
      new ConnectPlugins(workers, terminal).install(next, options.dryRun);
      ConnectorClass chosen =
          ConnectPlugins.classes(workers.any()).stream()
              .filter(one -> one.isOf(next.main()) && one.isCalled(className))
              .findFirst()
              .orElseThrow(
                  () ->
                      new ToolFailure(
                          "%s has no class %s, or that class reports the same version as in another installed plugin"
                              .formatted(next.main(), className)));
      all = ConnectorDefaults.changed(all, changes);
      ConnectorSettings.bind(all, chosen);
      options.replace(workers, name, all, "upgraded", terminal);
    }
  }

  /// Keeps the current plugin's libraries, unless others are given.
  private Plugin next(List<ConnectorClass> classes, Map<String, String> settings) {
    Optional<Plugin> present =
        ConnectorSettings.classOf(settings, classes)
            .map(ConnectorClass::plugin)
            .filter(plugin -> !plugin.isEmpty())
            .map(Plugin::parse);
    if (present.isEmpty() && !version.contains(":")) {
      throw ToolFailure.usage(
          "the plugin of " + name + " is not known; give GROUP:ARTIFACT:VERSION");
    }
    Plugin named =
        libraries.plugin(
            version.contains(":") ? version : present.orElseThrow().main().name() + ":" + version);
    return libraries.areGiven()
        ? named
        : present.map(old -> new Plugin(named.main(), old.with(), old.without())).orElse(named);
  }
}
