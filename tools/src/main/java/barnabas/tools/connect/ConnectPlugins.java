package barnabas.tools.connect;

import barnabas.admin.text.ToolFailure;
import barnabas.client.ConfigAdmin.Resource;
import barnabas.connect.Coordinates;
import barnabas.connect.Plugin;
import barnabas.process.ServiceState;
import barnabas.tools.connect.ConnectWorkers.Worker;
import barnabas.tools.output.Terminal;
import barnabas.wire.DescribeNodeResponse.ConnectPlugin;
import barnabas.wire.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// Changes the cluster's `connect.plugins`, and waits for the brokers to apply the change.
record ConnectPlugins(ConnectWorkers workers, Terminal terminal) {
  private static final String KEY = "connect.plugins";
  private static final long INSTALL_MS_MAX = 30 * 60_000;

  /// A connector class that is available on the workers.
  ///
  /// @param type `source` or `sink`
  /// @param version as reported by the class
  /// @param plugin empty if it is from the operator's `plugin.path`
  record ConnectorClass(String name, String type, String version, String plugin) {
    String simpleName() {
      return name.substring(name.lastIndexOf('.') + 1);
    }

    /// Connect also accepts the simple name, with or without `Connector`.
    boolean isCalled(String text) {
      return Stream.of(name, simpleName(), simpleName().replaceFirst("Connector$", ""))
          .anyMatch(text::equalsIgnoreCase);
    }

    /// Kafka's own connectors report the version of Connect, which changes with Barnabas releases.
    boolean reportsPluginVersion() {
      return !name.startsWith("org.apache.kafka.")
          && !plugin.isEmpty()
          && Plugin.parse(plugin).main().version().equals(version);
    }

    boolean isOf(Coordinates main) {
      return names(plugin, main);
    }
  }

  static List<ConnectorClass> classes(ConnectRest rest) {
    return rest.get("/barnabas/classes").elements().stream()
        .map(
            one ->
                new ConnectorClass(
                    one.at("name").text(),
                    one.at("type").text(),
                    one.at("version").text(),
                    one.at("plugin").text()))
        .toList();
  }

  /// Returns once all workers run with the plugin. A failed installation changes nothing.
  ///
  /// @param wanted if it names no libraries, any installed plugin with its coordinates satisfies it
  /// @param dryRun whether the user expects no change
  void install(Plugin wanted, boolean dryRun) {
    List<String> others =
        workers.enabled().stream()
            .flatMap(worker -> worker.reported().plugins().stream())
            .filter(one -> !one.checksum().isEmpty() && names(one.plugin(), wanted.main()))
            .map(ConnectPlugin::plugin)
            .distinct()
            .toList();
    boolean bare = wanted.with().isEmpty() && wanted.without().isEmpty();
    String plugin = bare && !others.isEmpty() ? others.getLast() : wanted.toString();
    boolean isNew = !others.contains(plugin);
    if (dryRun && !isNew) {
      workers.awaitRunning();
      return;
    } else if (dryRun && !others.isEmpty()) {
      throw new ToolFailure(
          "to check the settings, the dry run would have to replace the libraries of %s, which connectors may use; './barnabas connect plugins add' does that"
              .formatted(wanted.main()));
    } else if (dryRun) {
      throw new ToolFailure(
          "only the plugin can check its settings, and a dry run installs nothing; first run './barnabas connect plugins add' for %s"
              .formatted(wanted.main()));
    }
    if (isNew) {
      awaitSnapshots();
      terminal.message("connect: installing " + plugin);
      alter(plugin, true);
    }
    List<Worker> all =
        workers.awaitAll(
            "the brokers fetch it", INSTALL_MS_MAX, one -> of(one, plugin).isPresent());
    String fault = fault(all, plugin);
    if (!fault.isEmpty()) {
      if (isNew) {
        alter(plugin, false);
      }
      throw new ToolFailure(plugin + " can't be installed; " + fault);
    }
    // Also remove entries that failed to install, which would be retried forever.
    listed(wanted.main()).stream()
        .filter(one -> !one.equals(plugin))
        .forEach(one -> alter(one, false));
    workers.awaitRunning();
  }

  /// Returns once no worker has the plugin.
  void uninstall(Coordinates main) {
    List<String> listed = listed(main);
    if (listed.isEmpty()) {
      throw new ToolFailure(
          main
              + " is not in the cluster's "
              + KEY
              + "; './barnabas connect plugins list' shows the plugins");
    }
    if (workers.admin().isDryRun()) {
      return;
    }
    awaitSnapshots();
    listed.forEach(plugin -> alter(plugin, false));
    workers.awaitAll(
        "the workers drop it",
        INSTALL_MS_MAX,
        one ->
            !one.is(ServiceState.STARTING)
                && listed.stream().allMatch(plugin -> of(one, plugin).isEmpty()));
  }

  /// A change of the plugins restarts the workers, and Debezium would begin its snapshot again.
  private void awaitSnapshots() {
    List<String> names = snapshots();
    if (names.isEmpty()) {
      return;
    }
    terminal.message(
        "connect: this restarts the workers, so it waits for the snapshot of %s; './barnabas connect pause' ends the wait"
            .formatted(String.join(", ", names)));
    workers.await("a snapshot runs", Long.MAX_VALUE, () -> snapshots().isEmpty() ? true : null);
  }

  private List<String> snapshots() {
    return ConnectorStatus.all(workers.answering()).stream()
        .filter(ConnectorStatus::takesSnapshot)
        .map(ConnectorStatus::name)
        .toList();
  }

  private static String fault(List<Worker> all, String plugin) {
    String checksum = of(all.getFirst(), plugin).orElseThrow().checksum();
    for (Worker worker : all) {
      ConnectPlugin outcome = of(worker, plugin).orElseThrow();
      if (outcome.checksum().isEmpty()) {
        return "node " + worker.node() + ": " + outcome.reason();
      }
      if (!outcome.checksum().equals(checksum)) {
        return "nodes %d and %d have different jars for it; compare their plugins.lock"
            .formatted(all.getFirst().node(), worker.node());
      }
    }
    return "";
  }

  private static Optional<ConnectPlugin> of(Worker worker, String plugin) {
    return worker.reported().plugins().stream()
        .filter(one -> one.plugin().equals(plugin))
        .findFirst();
  }

  /// The list may have been set by hand, to any text.
  private static boolean names(String plugin, Coordinates main) {
    return plugin.split("\\s", 2)[0].equals(main.toString());
  }

  private List<String> listed(Coordinates main) {
    return workers.admin().configs(Resource.allBrokers()).stream()
        .filter(config -> config.name().equals(KEY))
        .flatMap(config -> Stream.of(Objects.toString(config.value(), "").split(",", -1)))
        .map(String::strip)
        .filter(plugin -> names(plugin, main))
        .toList();
  }

  private void alter(String plugin, boolean add) {
    workers
        .admin()
        .<AlterConfigsResourceResponse>change(
            (one, reply) ->
                one.configs().alterList(Resource.allBrokers(), KEY, plugin, add, reply));
  }
}
