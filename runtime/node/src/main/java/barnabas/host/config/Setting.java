package barnabas.host.config;

import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.config.ConfigKey;
import barnabas.process.text.SettingText;
import barnabas.security.ConfigProviders;
import java.util.Locale;

/// One setting as it was given, with its source.
///
/// @param key Kafka's key
/// @param written the value including any quotes and comment
/// @param place the source, such as `server.properties, line 3`; empty if unknown
public record Setting(String key, String value, String written, String place) {

  /// Normalizes a key: strips invisible characters at its ends, lower-cases it if that makes it a
  /// known key, and translates a variable name from an environment file.
  static String key(String written, ConfigCatalogue catalogue) {
    String name = SettingText.stripped(written);
    String ofVariable = EnvironmentNames.key(name);
    if (ofVariable != null) {
      return ofVariable;
    }
    String small = name.toLowerCase(Locale.ROOT);
    return catalogue.broker(name) == null && catalogue.broker(small) != null ? small : name;
  }

  /// Parses a value. Passwords and the values of unknown keys are taken literally.
  static Setting of(String key, SettingText value, String place, ConfigCatalogue catalogue) {
    ConfigKey known = catalogue.broker(key);
    boolean toTheLetter = known == null || known.sensitive();
    return new Setting(key, toTheLetter ? value.secret() : value.plain(), value.whole(), place);
  }

  /// Whether it has a reference such as `${env:PASSWORD}`, or appears to.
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
