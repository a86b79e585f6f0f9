package barnabas.sql.flink;

import barnabas.process.SqlStartup;
import barnabas.process.text.PropertiesText;
import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The client settings of a job, in the form that is serialized into the job graph. A Flink cluster
/// stores that graph, so its jobs get only harmless settings, and each task reads the others from a
/// file on its own machine.
///
/// @param included the settings whose values are in the job
/// @param withheld for each other setting, its key in the file
/// @param file the path of the client properties on the task managers
record JobClient(Map<String, String> included, Map<String, String> withheld, String file)
    implements Serializable {
  private static final String PROVIDERS = "config.providers";

  /// Keys that hold neither a secret nor a path, which may differ between machines.
  private static final Pattern HARMLESS =
      Pattern.compile(
          "bootstrap\\.servers|security\\.protocol|sasl\\.(mechanism|kerberos\\.service\\.name)"
              + "|(schema\\.registry\\.)?(basic|bearer)\\.auth\\.credentials\\.source"
              + "|schema\\.registry\\.url"
              + "|(schema\\.registry\\.)?ssl\\.(protocol|enabled\\.protocols|cipher\\.suites"
              + "|endpoint\\.identification\\.algorithm)");

  /// The signs of a URL's user info, query or fragment, or of a reference to a config provider.
  private static final Pattern SUSPECT = Pattern.compile("[@?#$]");

  /// The keys that a registry's client reads. Another registry's settings are a copy of the whole
  /// file, and the task managers' file need not have the rest.
  private static final Pattern OF_REGISTRY =
      Pattern.compile("(schema\\.registry|basic\\.auth|bearer\\.auth|sasl)\\..*");

  JobClient {
    included = Map.copyOf(included);
    withheld = Map.copyOf(withheld);
  }

  /// For a job that never leaves this process.
  static JobClient whole(Map<String, String> client) {
    return new JobClient(client, Map.of(), "");
  }

  static JobClient withoutSecrets(Map<String, String> client, String file) {
    Map<String, String> included = new TreeMap<>();
    Map<String, String> withheld = new TreeMap<>();
    client.forEach(
        (setting, value) -> {
          String key = SqlStartup.keyInFile(client, setting);
          boolean ofRegistry = setting.startsWith(SqlStartup.REGISTRY);
          String name = ofRegistry ? setting.substring(SqlStartup.REGISTRY.length()) : setting;
          if (HARMLESS.matcher(name).matches() && !SUSPECT.matcher(value).find()) {
            included.put(setting, value);
          } else if (ofRegistry
              ? OF_REGISTRY.matcher(name).matches()
              : !name.startsWith(PROVIDERS)) {
            withheld.put(setting, key);
          }
        });
    return new JobClient(included, withheld, file);
  }

  /// All settings, for [Clients#open]. Each call reads the file, so a restarted task gets a changed
  /// password. The file's references use the file's own config providers.
  ///
  /// @throws IllegalStateException if the file is unreadable or lacks a key
  Map<String, String> settings() {
    if (withheld.isEmpty()) {
      return included;
    }
    Map<String, String> local = read();
    var missing = new TreeSet<>(withheld.values());
    missing.removeAll(local.keySet());
    if (!missing.isEmpty()) {
      throw refused("the file " + file + " lacks " + String.join(", ", missing));
    }
    Map<String, String> settings = new TreeMap<>(included);
    withheld.forEach((setting, key) -> settings.put(setting, local.get(key)));
    boolean hasRegistry = !SqlStartup.ofRegistry(settings).isEmpty();
    local.forEach(
        (key, value) -> {
          if (key.startsWith(PROVIDERS)) {
            settings.put(key, value);
            if (hasRegistry) {
              settings.put(SqlStartup.REGISTRY + key, value);
            }
          }
        });
    return settings;
  }

  /// Without the values, which may be secrets.
  @Override
  public String toString() {
    return included.keySet().toString();
  }

  private Map<String, String> read() {
    try {
      return PropertiesText.read(Path.of(file));
    } catch (IOException e) {
      throw refused(String.valueOf(e.getMessage()));
    }
  }

  /// Without a cause, since a query's error shows only the innermost one.
  private IllegalStateException refused(String reason) {
    String keys = String.join(", ", new TreeSet<>(withheld.values()));
    return new IllegalStateException(
        "on a task manager of Flink, %s. Jobs don't contain %s: copy the file of sql.client.config"
                .formatted(reason, keys)
            + " to that path on each task manager, or set %s in sql.flink.config to another path"
                .formatted(SqlStartup.CLIENT_FILE));
  }
}
