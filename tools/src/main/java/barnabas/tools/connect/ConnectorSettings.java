package barnabas.tools.connect;

import barnabas.admin.text.ToolFailure;
import barnabas.process.text.PropertiesText;
import barnabas.process.text.SecretKeys;
import barnabas.tools.connect.ConnectPlugins.ConnectorClass;
import barnabas.tools.output.JsonText;
import barnabas.tools.output.JsonValue;
import barnabas.tools.output.Terminal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// Reads, completes, checks and shows the settings of a connector.
final class ConnectorSettings {
  static final String NAME = "name";
  static final String CLASS = "connector.class";
  static final String VERSION = "connector.plugin.version";

  private ConnectorSettings() {}

  /// Reads a properties file, or JSON in the form of Connect's REST API, with or without the
  /// `config` wrapper.
  ///
  /// @param warnings receives a line for everything that was ignored or removed
  static SortedMap<String, String> read(Path file, List<String> warnings) {
    try {
      PropertiesText content = PropertiesText.of(file);
      String text = content.text();
      return JsonText.isDocument(text) ? ofJson(file, text) : content.settings(warnings);
    } catch (IOException e) {
      throw new ToolFailure(String.valueOf(e.getMessage()));
    }
  }

  private static SortedMap<String, String> ofJson(Path file, String text) {
    var json = new JsonValue(JsonText.readFile(file, text));
    if (!(json.value() instanceof Map)) {
      throw new ToolFailure(file + " has a JSON list; give the object of one connector");
    }
    if (!(json.at("config").value() instanceof Map)) {
      return json.texts();
    }
    SortedMap<String, String> settings = json.at("config").texts();
    if (json.at(NAME).value() != null) {
      settings.put(NAME, json.at(NAME).text());
    }
    return settings;
  }

  /// @throws ToolFailure if a setting contains a literal secret
  static void refuseSecrets(Map<String, String> settings) {
    settings.forEach(
        (key, value) -> {
          if (SecretKeys.revealsSecret(key, value)) {
            throw ToolFailure.usage(
                key
                    + " has a secret, which would be stored in a topic; refer to the broker's files"
                    + " or environment, in single quotes: '${file:/PATH:KEY}',"
                    + " '${directory:/FOLDER:FILE}' or '${env:VARIABLE}'");
          }
        });
  }

  /// Connect would create such a connector, and then reject every path with its name.
  static void requireReachable(String name) {
    if (name.matches("(?s).*[/\\\\%].*")) {
      throw ToolFailure.usage(
          "a name can't have /, \\ or % in it: Connect could not change or remove that connector");
    }
  }

  /// Sets the class and pins the connector to its version, since a newer one may be installed
  /// later.
  static void bind(Map<String, String> settings, ConnectorClass chosen) {
    settings.put(CLASS, chosen.name());
    if (chosen.reportsPluginVersion()) {
      settings.put(VERSION, chosen.version());
    } else {
      settings.remove(VERSION);
    }
  }

  /// The class that a connector with these settings runs.
  ///
  /// @param classes with the versions of each in rising order
  static Optional<ConnectorClass> classOf(
      Map<String, String> settings, List<ConnectorClass> classes) {
    String bound = settings.get(VERSION);
    return classes.reversed().stream()
        .filter(one -> one.isCalled(settings.getOrDefault(CLASS, "")))
        .filter(one -> bound == null || one.version().equals(bound))
        .findFirst();
  }

  /// Runs the connector's own validation, which may connect to its database.
  ///
  /// @throws ToolFailure after a line for each setting that is wrong
  static void check(ConnectRest rest, Map<String, String> settings, Terminal terminal) {
    JsonValue result =
        rest.send(
            "PUT", "/connector-plugins/" + settings.get(CLASS) + "/config/validate", settings);
    Set<String> known = new TreeSet<>();
    List<String> faults = new ArrayList<>();
    for (JsonValue config : result.at("configs").elements()) {
      String key = config.at("value").at(NAME).text();
      known.add(key);
      config.at("value").at("errors").elements().stream()
          .map(error -> "  " + key + ": " + error.text().strip().replaceAll("\\s+", " "))
          .distinct()
          .forEach(faults::add);
    }
    ConnectorTypos.in(settings, known).forEach(line -> terminal.message("connect: " + line));
    if (!faults.isEmpty()) {
      faults.forEach(terminal::message);
      throw new ToolFailure("the settings are invalid, and nothing was changed");
    }
  }

  static void print(Map<String, String> settings, Terminal terminal) {
    shown(settings).forEach((key, value) -> terminal.println(key + "=" + value));
  }

  /// Masks secrets, which settings created through the REST API may contain.
  static SortedMap<String, String> shown(Map<String, String> settings) {
    SortedMap<String, String> shown = new TreeMap<>(settings);
    shown.replaceAll(SecretKeys::shown);
    return shown;
  }
}
