package barnabas.host.config;

import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.config.ConfigKey;
import barnabas.process.text.PropertiesText;
import barnabas.process.text.SettingText;
import barnabas.security.ConfigProviders;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The unvalidated settings, merged from a properties file, environment variables (as in Kafka's
/// container images) and the command line. Later sources override earlier ones. Immutable.
///
/// @param settings by key
/// @param warnings one line for each ambiguous input
public record GivenSettings(SortedMap<String, Setting> settings, List<String> warnings) {

  /// Variables that look like settings but begin with the name of this broker.
  private static final String OWN_PREFIX = "BARNABAS_";

  /// The Debian package's service sets this variable.
  private static final String PRIVATE_TMP = "BARNABAS_PRIVATE_TMP";

  private static final Pattern IN_TMP = Pattern.compile("(^|,|^file:)\\s*/+(var/+)?tmp(/|,|$)");

  public GivenSettings {
    settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
    warnings = List.copyOf(warnings);
  }

  /// Settings that a program gives.
  public static GivenSettings of(SortedMap<String, String> values) {
    SortedMap<String, Setting> settings = new TreeMap<>();
    values.forEach((key, value) -> settings.put(key, new Setting(key, value, value, "")));
    return new GivenSettings(settings, List.of());
  }

  public static GivenSettings merged(
      CommandLine commandLine, Map<String, String> environment, ConfigCatalogue catalogue)
      throws StartRefused {
    List<String> warnings = new ArrayList<>();
    SortedMap<String, Setting> settings = new TreeMap<>();
    if (commandLine.file() != null) {
      for (Setting setting : SettingsFile.read(commandLine.file(), catalogue, warnings)) {
        Setting earlier = settings.put(setting.key(), setting);
        if (earlier != null) {
          warnings.add(setting.about(setting.key() + " is set more than once; this value is used"));
        }
      }
    }
    addFormatOptions(
        environment.getOrDefault(InitialControllers.VARIABLE, ""), catalogue, settings);
    new TreeMap<>(environment)
        .forEach(
            (name, value) -> {
              String key = EnvironmentNames.key(name);
              if (key != null) {
                settings.put(key, setting(key, value, name, catalogue));
              } else if (name.startsWith(OWN_PREFIX)) {
                warnOfOwnName(name, catalogue, warnings);
              }
            });
    for (Map.Entry<String, String> override : commandLine.overrides().entrySet()) {
      String key = Setting.key(override.getKey(), catalogue);
      if (KeyHeuristics.isKey(key, override.getValue(), catalogue)) {
        Setting setting = setting(key, override.getValue(), "--override", catalogue);
        refuseVisibleSecret(setting, catalogue);
        settings.put(key, setting);
      } else {
        warnings.add("--override: " + PropertiesText.IGNORED);
      }
    }
    if (environment.containsKey(PRIVATE_TMP)) {
      refuseTemporaryData(settings);
    }
    return new GivenSettings(settings, warnings);
  }

  private static void addFormatOptions(
      String options, ConfigCatalogue catalogue, Map<String, Setting> settings)
      throws StartRefused {
    var values = new TreeMap<String, @Nullable String>();
    values.put(InitialControllers.KEY, InitialControllers.ofFormatOptions(options));
    values.put("cluster.id", InitialControllers.clusterId(options));
    values.forEach(
        (key, value) -> {
          if (value != null) {
            settings.put(key, setting(key, value, InitialControllers.VARIABLE, catalogue));
          }
        });
  }

  private static Setting setting(
      String key, String value, String place, ConfigCatalogue catalogue) {
    return Setting.of(key, new SettingText(value), place, catalogue);
  }

  private static void warnOfOwnName(
      String variable, ConfigCatalogue catalogue, List<String> warnings) {
    String ofKafka = "KAFKA_" + variable.substring(OWN_PREFIX.length());
    String key = EnvironmentNames.key(ofKafka);
    if (key != null && catalogue.broker(key) != null) {
      warnings.add(variable + " is not a setting; the variable for " + key + " is " + ofKafka);
    }
  }

  /// Kafka's own server.properties keeps its data in `/tmp`.
  private static void refuseTemporaryData(Map<String, Setting> settings) throws StartRefused {
    String logs = settings.containsKey("log.dirs") ? "log.dirs" : "log.dir";
    for (String key :
        List.of(logs, "sql.dir", "connect.dir", "remote.log.storage.url", "iceberg.warehouse")) {
      if (settings.get(key) instanceof Setting setting && IN_TMP.matcher(setting.value()).find()) {
        throw new StartRefused(
            setting.about(
                key
                    + " is in a private /tmp, which systemd deletes when the service stops; use a folder in /var/lib"));
      }
    }
  }

  private static void refuseVisibleSecret(Setting setting, ConfigCatalogue catalogue)
      throws StartRefused {
    ConfigKey key = catalogue.broker(setting.key());
    if (key != null && key.sensitive() && !setting.refers()) {
      throw new StartRefused(
          setting.about(
              setting.key()
                  + " is visible to every user of this machine in the list of processes; set it"
                  + " in a file, or as ${env:VARIABLE}"));
    }
  }

  /// The same with references to files and variables replaced.
  public GivenSettings resolved(Map<String, String> environment) throws StartRefused {
    SortedMap<String, Setting> resolved = new TreeMap<>(settings);
    for (Setting each : settings.values()) {
      if (each.refers()) {
        try {
          String value =
              new ConfigProviders(values(), environment).resolve(each.key(), each.value());
          resolved.put(
              each.key(), new Setting(each.key(), value.strip(), each.written(), each.place()));
        } catch (IllegalArgumentException e) {
          throw StartRefused.of(each.key(), String.valueOf(e.getMessage()));
        }
      }
    }
    return new GivenSettings(resolved, warnings);
  }

  /// The values by key.
  public SortedMap<String, String> values() {
    SortedMap<String, String> values = new TreeMap<>();
    settings.forEach((key, setting) -> values.put(key, setting.value()));
    return values;
  }

  /// The setting of that key, or null if it was not given.
  @Nullable Setting get(String key) {
    return settings.get(key);
  }

  /// A line about a key, prefixed with the source of its setting if that is known.
  String about(String key, String line) {
    Setting setting = settings.get(key);
    return setting == null ? line : setting.about(line);
  }
}
