package barnabas.host;

import barnabas.metadata.ConfigCatalogue;
import barnabas.metadata.NearName;
import java.util.regex.Pattern;

/// Tells a key, be it mistyped or another program's, from text that only stands in a key's place.
/// Such text may be a password that has lost its line or its quotes, so no message repeats it.
final class KeyLooks {

  /// What a warning says in the place of such text.
  static final String IGNORED =
      "this is no setting, and is ignored; it is not shown, since it may be part of a secret";

  /// Part of each key whose value is a secret.
  static final Pattern SECRET = Pattern.compile("(?i)password|secret|jaas.config|keystore.key");

  private static final Pattern DOTTED = Pattern.compile("[a-z][a-z0-9]*\\.[\\w.$-]+");

  private KeyLooks() {}

  /// Whether a message may name it.
  ///
  /// @param value what stands behind its `=` or `:`; empty if there is neither
  static boolean isKey(String name, String value, ConfigCatalogue catalogue) {
    if (catalogue.broker(name) != null
        || catalogue.topic(name) != null
        || name.startsWith(ConfigCatalogue.LISTENER_PREFIX)
        || name.startsWith("config.providers.")) {
      return true;
    }
    // Base64 ends with = or ==.
    boolean hasValue = !value.replace("=", "").isBlank();
    if (hasValue && isDotted(name)) {
      return true;
    }
    return (hasValue || name.contains("."))
        && !NearName.question(catalogue.brokerNames(), name).isEmpty();
  }

  /// Whether it has the form of Kafka's keys.
  static boolean isDotted(String name) {
    return DOTTED.matcher(name).matches();
  }
}
