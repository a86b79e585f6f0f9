package barnabas.host.config;

import barnabas.host.text.SettingText;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.config.ConfigKey;
import barnabas.security.ConfigProviders;
import java.util.Locale;

/// One setting as it was given.
///
/// @param key Kafka's key
/// @param written the value with the quotes and the comment around it
/// @param place where it was given, for people: `server.properties, line 3`; empty if nobody knows
public record Setting(String key, String value, String written, String place) {

  /// A key as people write it, as Kafka has it: without invisible characters at its ends, in small
  /// letters where that makes it a known key, and by its variable's name from an environment file.
  static String key(String written, ConfigCatalogue catalogue) {
    String name = SettingText.stripped(written);
    String ofVariable = EnvironmentNames.key(name);
    if (ofVariable != null) {
      return ofVariable;
    }
    String small = name.toLowerCase(Locale.ROOT);
    return catalogue.broker(name) == null && catalogue.broker(small) != null ? small : name;
  }

  /// Reads a value by what its key takes: passwords, and whatever nobody knows, to the letter.
  static Setting of(String key, SettingText value, String place, ConfigCatalogue catalogue) {
    ConfigKey known = catalogue.broker(key);
    boolean toTheLetter = known == null || known.sensitive();
    return new Setting(key, toTheLetter ? value.secret() : value.plain(), value.whole(), place);
  }

  /// Whether it has a reference such as `${env:PASSWORD}`, or looks so.
  boolean refers() {
    return value.contains(ConfigProviders.MARK);
  }

  /// Without the value, which may be a secret.
  @Override
  public String toString() {
    return about(key);
  }

  /// A line for the user about this setting.
  String about(String line) {
    return place.isEmpty() ? line : place + ": " + line;
  }
}
