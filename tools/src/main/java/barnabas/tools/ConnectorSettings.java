package barnabas.tools;

import barnabas.host.PropertiesText;
import barnabas.tools.ConnectPlugins.ConnectorClass;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/// Reads, completes, checks and shows the settings of a connector.
final class ConnectorSettings {
  static final String NAME = "name";
  static final String CLASS = "connector.class";
  static final String VERSION = "connector.plugin.version";

  private static final String HIDDEN = "[hidden]";
  private static final String DEAD_LETTERS = "errors.deadletterqueue.";
  private static final int TOPIC_LETTERS_MAX = 200;

  private static final Pattern SECRET_KEY =
      Pattern.compile(
          "(?i).*(password|passwd|passphrase|secret([._-]?access)?([._-]?key)?|token|credentials?"
              + "|(private|api)[._-]?key|keystore\\.key|user\\.info)");

  /// A password inside a JAAS line, a query or a URL.
  private static final Pattern SECRET_PART =
      Pattern.compile(
          "(?i)((?:password|pwd|secret)\\s*=\\s*+[\"']?+)(?!\\$\\{)(?:(?<=\")[^\"]+|[^\"'&;\\s]+)"
              + "|(//(?!\\$\\{)[^/:@\\s]+:)(?!\\$\\{)[^/\\s]+(?=@)");

  private static final Pattern REFERENCE = Pattern.compile("\\$\\{[^}:]+:[^}]*}");

  private ConnectorSettings() {}

  /// Reads properties, or JSON as Connect's REST API takes it, with or without `config` around.
  static SortedMap<String, String> read(Path file) {
    try {
      String text = PropertiesText.text(file);
      if (!text.stripLeading().startsWith("{")) {
        return PropertiesText.parse(file, text);
      }
      JsonValue json = JsonValue.of(text);
      if (!(json.at("config").value() instanceof Map)) {
        return json.texts();
      }
      SortedMap<String, String> settings = json.at("config").texts();
      if (json.at(NAME).value() != null) {
        settings.put(NAME, json.at(NAME).text());
      }
      return settings;
    } catch (IOException e) {
      throw new ToolFailure(String.valueOf(e.getMessage()));
    } catch (ToolFailure malformed) {
      throw new ToolFailure(file + ": " + malformed.getMessage());
    }
  }

  /// @throws ToolFailure if a secret stands in the settings themselves
  static void refuseSecrets(Map<String, String> settings) {
    settings.forEach(
        (key, value) -> {
          if (!shown(key, value).equals(value)) {
            throw ToolFailure.usage(
                key
                    + " has a secret, which would be stored in a topic; refer to the broker's files"
                    + " or environment, in single quotes: '${file:/PATH:KEY}',"
                    + " '${directory:/FOLDER:FILE}' or '${env:VARIABLE}'");
          }
        });
  }

  /// Connect would make such a connector, and then refuse every path with its name.
  static void requireReachable(String name) {
    if (name.matches("(?s).*[/\\\\%].*")) {
      throw ToolFailure.usage(
          "a name can't have /, \\ or % in it: Connect could not change or remove that connector");
    }
  }

  /// Settings that came by the REST API may have secrets in them.
  static String shown(String key, String value) {
    if (SECRET_KEY.matcher(key).matches() && !value.matches("|true|false")) {
      return REFERENCE.matcher(value).find() ? value : HIDDEN;
    }
    return SECRET_PART.matcher(value).replaceAll("$1$2" + HIDDEN);
  }

  /// Names the class, and ties the connector to its version: a newer one may be installed later.
  static void bind(Map<String, String> settings, ConnectorClass chosen) {
    settings.put(CLASS, chosen.name());
    if (chosen.tellsItsVersion()) {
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

  /// Gives a sink a dead-letter topic, unless the user has said what becomes of errors.
  static void addDeadLetters(Map<String, String> settings, String name) {
    if (settings.getOrDefault("errors.tolerance", "all").equalsIgnoreCase("all")
        && !"".equals(settings.get(DEAD_LETTERS + "topic.name"))) {
      settings.put("errors.tolerance", "all");
      settings.putIfAbsent(DEAD_LETTERS + "topic.name", "dead-letters." + asTopic(name));
      settings.putIfAbsent(DEAD_LETTERS + "topic.replication.factor", "-1");
      settings.putIfAbsent(DEAD_LETTERS + "context.headers.enable", "true");
    }
  }

  /// Has the connector check its settings, which may connect to its database.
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
    ConnectorTypos.in(settings, known).forEach(line -> terminal.err().println("connect: " + line));
    if (!faults.isEmpty()) {
      faults.forEach(terminal.err()::println);
      throw new ToolFailure("the settings are refused, and nothing was changed");
    }
  }

  static void print(Map<String, String> settings, Terminal terminal) {
    shown(settings).forEach((key, value) -> terminal.out().println(key + "=" + value));
  }

  static SortedMap<String, String> shown(Map<String, String> settings) {
    SortedMap<String, String> shown = new TreeMap<>(settings);
    shown.replaceAll(ConnectorSettings::shown);
    return shown;
  }

  /// Two names never give the same topic.
  private static String asTopic(String name) {
    if (name.matches("[\\w.-]{1," + TOPIC_LETTERS_MAX + "}")) {
      return name;
    }
    var checksum = new CRC32();
    checksum.update(name.getBytes(StandardCharsets.UTF_8));
    String plain = name.replaceAll("[^\\w.-]", "-");
    return ("%." + TOPIC_LETTERS_MAX + "s-%08x").formatted(plain, checksum.getValue());
  }
}
