package barnabas.tools.connect;

import barnabas.admin.text.ToolFailure;
import barnabas.connect.ConnectorDefaults;
import barnabas.tools.output.Terminal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that give a connector its settings.
final class SettingOptions {

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "A setting of the connector. May be repeated.")
  Map<String, String> pairs = new LinkedHashMap<>();

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "Settings as properties, or as the JSON of Connect's REST API.")
  @Nullable Path file;

  @Option(
      names = "--dry-run",
      description = "Only checks the settings, and prints them. The plugin must be installed.")
  boolean dryRun;

  SortedMap<String, String> given(Terminal terminal) {
    List<String> warnings = new ArrayList<>();
    SortedMap<String, String> given =
        file == null ? new TreeMap<>() : ConnectorSettings.read(file, warnings);
    warnings.forEach(line -> terminal.message("connect: " + line));
    pairs.forEach((key, value) -> given.put(key.strip(), value));
    ConnectorSettings.refuseSecrets(given);
    return given;
  }

  /// Validates and applies new settings for an existing connector.
  ///
  /// @param done the verb for the result message
  void replace(
      ConnectWorkers workers,
      String name,
      Map<String, String> all,
      String done,
      Terminal terminal) {
    ConnectRest rest = workers.any();
    Map<String, String> stored = rest.get(ConnectRest.path(name) + "/config").texts();
    if (check(rest, all, stored, terminal)) {
      rest.send("PUT", ConnectRest.path(name) + "/config", all);
      // Connect restarts a task only if its own settings have changed.
      rest.send(
          "POST", ConnectRest.path(name) + "/restart?includeTasks=true&onlyFailed=true", null);
      ConnectorStateWait.await(workers, name, done, terminal);
    }
  }

  /// @param stored the connector's present settings; empty for a new connector
  /// @return whether the settings should be stored
  boolean check(
      ConnectRest rest, Map<String, String> all, Map<String, String> stored, Terminal terminal) {
    ConnectorSettings.check(rest, all, terminal);
    if (ConnectorDefaults.undecided(all, stored) instanceof String reason) {
      throw new ToolFailure(reason);
    }
    if (dryRun) {
      ConnectorSettings.print(ConnectorDefaults.complete(all, stored), terminal);
    }
    return !dryRun;
  }
}
