package barnabas.tools.connect;

import barnabas.admin.queues.ChangeTopics;
import barnabas.admin.queues.DeadLetterTopic;
import barnabas.admin.queues.SinkDefaults;
import barnabas.admin.text.ToolFailure;
import barnabas.connect.ConnectorDefaults;
import barnabas.connect.Plugin;
import barnabas.tools.connect.ConnectPlugins.ConnectorClass;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Terminal;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Installs a plugin by its Maven coordinates or its short name, and creates a connector from it.
@Command(
    name = "add",
    description = "Installs a plugin, validates a connector's settings, and starts the connector.",
    footer = {
      "  ./barnabas connect add postgres --file shop.properties",
      "  ./barnabas connect add org.apache.kafka:connect-file:4.3.1 --class FileStreamSource \\",
      "      --name lines --set file=/tmp/lines.txt --set topic=lines"
    })
public final class ConnectAddCommand implements Runnable {

  @Parameters(
      arity = "0..1",
      paramLabel = "GROUP:ARTIFACT:VERSION",
      description =
          "The plugin's Maven coordinates, or one of postgres, mariadb, jdbc-sink, file-source, file-sink, mirror-source, mirror-checkpoint and iceberg. May be left out if it is installed.")
  @Nullable String coordinates;

  @Option(names = "--name", description = "The connector's name (default: derived from its class).")
  @Nullable String name;

  @Option(
      names = "--class",
      paramLabel = "CLASS",
      description = "The connector's class, if the plugin has several.")
  @Nullable String className;

  @Option(
      names = "--dead-letters",
      description =
          "A sink sends a record that it can't read to the topic dead-letters.NAME, and continues. By default it stops at that record.")
  boolean deadLetters;

  @Option(
      names = "--resume",
      description = "Continues at the offsets of a removed connector of this name.")
  boolean resume;

  @Option(
      names = "--reset-offsets",
      description = "Deletes the offsets of a removed connector of this name.")
  boolean resetOffsets;

  @Option(
      names = "--allow-stale-rows",
      description = "Lets a source of Debezium write a snapshot into topics that have records.")
  boolean allowsStaleRows;

  @Mixin SettingOptions options = new SettingOptions();
  @Mixin PluginOptions libraries = new PluginOptions();
  @Mixin ConnectionOptions here = new ConnectionOptions();

  private final Terminal terminal;

  public ConnectAddCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public void run() {
    if (resume && resetOffsets) {
      throw ToolFailure.usage("give either --resume or --reset-offsets");
    }
    SortedMap<String, String> settings = options.given(terminal);
    String asked =
        className != null ? className : settings.getOrDefault(ConnectorSettings.CLASS, "");
    if (asked.isEmpty() && coordinates != null) {
      asked = KnownConnector.named(coordinates).className();
    }
    Plugin plugin = coordinates == null ? null : libraries.plugin(coordinates);
    if (plugin == null && (asked.isEmpty() || libraries.areGiven())) {
      throw ToolFailure.usage("give the Maven coordinates of a plugin");
    }
    try (var workers = new ConnectWorkers(here, terminal)) {
      if (plugin != null) {
        new ConnectPlugins(workers, terminal).install(plugin, options.dryRun);
      }
      ConnectRest rest = workers.any();
      ConnectorClass chosen = choose(ConnectPlugins.classes(rest), plugin, asked, settings);
      String connector = name != null ? name : settings.getOrDefault("name", nameAfter(chosen));
      ConnectorSettings.requireReachable(connector);
      requireNew(rest, connector);
      settings.put(ConnectorSettings.NAME, connector);
      ConnectorSettings.bind(settings, chosen);
      if (chosen.type().equals("sink")) {
        if (deadLetters || DeadLetterTopic.isAskedFor(settings)) {
          SinkDefaults.addDeadLetters(settings, connector);
        }
      } else if (deadLetters) {
        throw ToolFailure.usage("only a sink can have --dead-letters");
      } else if (chosen.name().startsWith("io.debezium.")) {
        // With Debezium's default of 500 ms, a change may take over a second to reach its topic.
        settings.putIfAbsent("poll.interval.ms", "50");
      }
      boolean stores = options.check(rest, settings, Map.of(), terminal);
      if (ConnectorDefaults.addsTruncates(settings)
          && new ChangeTopics(workers.admin(), settings).whyNoTruncates() instanceof String why) {
        throw new ToolFailure(why + "; nothing was changed");
      }
      if (!resume) {
        requireNoStaleRows(workers, settings);
      }
      if (stores) {
        DeadLetterTopic.create(workers.admin(), settings, Map.of());
        create(workers, connector, settings);
        ConnectorStateWait.await(workers, connector.strip(), "added", terminal, "STOPPED");
      }
    }
  }

  private void requireNoStaleRows(ConnectWorkers workers, Map<String, String> settings) {
    if (!allowsStaleRows
        && ConnectorDefaults.isDebeziumSource(settings)
        && new ChangeTopics(workers.admin(), settings).whyStaleRows() instanceof String why) {
      throw new ToolFailure(
          why
              + "; give --resume with the earlier source's name, use another topic.prefix, empty the topic and its copies, or give --allow-stale-rows; nothing was changed");
    }
  }

  /// Connect shows offsets only for a connector that exists, so the connector is created stopped.
  private void create(ConnectWorkers workers, String connector, Map<String, String> settings) {
    ConnectRest rest = workers.any();
    rest.send(
        "POST",
        "/connectors",
        Map.of("name", connector, "config", settings, "initial_state", "STOPPED"));
    String path = ConnectRest.path(connector.strip());
    try {
      if (rest.get(path + "/offsets").at("offsets").elements().isEmpty()) {
        if (resume) {
          requireNoStaleRows(workers, settings);
        }
      } else if (resetOffsets) {
        rest.send("DELETE", path + "/offsets", null);
      } else if (!resume) {
        throw new ToolFailure(
            "a removed connector named %s has left offsets, and this one would skip the records before them; give --resume, --reset-offsets or another --name"
                .formatted(connector));
      }
    } catch (ToolFailure e) {
      rest.send("DELETE", path, null);
      throw e;
    }
    rest.send("PUT", path + "/resume", null);
  }

  private static ConnectorClass choose(
      List<ConnectorClass> all,
      @Nullable Plugin plugin,
      String asked,
      Map<String, String> settings) {
    List<ConnectorClass> offered =
        all.stream().filter(one -> plugin == null || one.isOf(plugin.main())).toList();
    String version = plugin == null ? settings.get(ConnectorSettings.VERSION) : null;
    List<ConnectorClass> fitting =
        offered.stream()
            .filter(one -> asked.isEmpty() || one.isCalled(asked))
            .filter(one -> version == null || version.equals(one.version()))
            .toList();
    if (fitting.size() == 1) {
      return fitting.getFirst();
    }
    if (offered.isEmpty() && plugin != null) {
      throw new ToolFailure(
          plugin.main()
              + " has no connector that can be loaded; worker.log may say why, and"
              + " './barnabas connect plugins remove' removes it");
    }
    String names =
        (fitting.isEmpty() ? offered : fitting)
            .stream()
                .map(one -> one.simpleName() + (plugin == null ? " " + one.version() : ""))
                .collect(Collectors.joining(", "));
    throw ToolFailure.usage(
        fitting.isEmpty()
            ? "there is no class " + asked + "; there are: " + names
            : "choose by " + (asked.isEmpty() ? "--class" : "coordinates") + ": " + names);
  }

  /// `PostgresConnector` gives `postgres`, `JdbcSinkConnector` gives `jdbc-sink`.
  private static String nameAfter(ConnectorClass chosen) {
    return chosen
        .simpleName()
        .replaceFirst("(?<=.)Connector$", "")
        .replaceFirst("(?<=.)(Sink|Source)$", "-$1")
        .toLowerCase(Locale.ROOT);
  }

  private static void requireNew(ConnectRest rest, String connector) {
    if (rest.get("/connectors").elements().stream().anyMatch(one -> one.text().equals(connector))) {
      throw new ToolFailure(
          connector + " already exists; give another --name, or use './barnabas connect set'");
    }
  }
}
