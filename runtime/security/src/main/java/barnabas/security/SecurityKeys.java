package barnabas.security;

import barnabas.security.options.Options;
import barnabas.world.InvalidSetting;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/// The effective settings of one client, listener, or mechanism of a listener.
///
/// @param prefix the prefix of keys that apply only here; empty for a client
/// @param values all settings, with the prefixed ones repeated without the prefix
record SecurityKeys(String prefix, Map<String, String> values) {
  SecurityKeys {
    values = Map.copyOf(values);
  }

  static SecurityKeys ofListener(String listener, Map<String, String> settings) {
    return new SecurityKeys("listener.name.", settings).narrowedTo(listener);
  }

  /// The settings of a listener's mechanism. A client has only one.
  SecurityKeys ofMechanism(String mechanism) {
    return prefix.isEmpty() ? this : narrowedTo(mechanism);
  }

  /// The same settings, except that this key applies only with the prefix.
  SecurityKeys withoutInherited(String key) {
    Map<String, String> rest = new HashMap<>(values);
    if (!isOwn(key)) {
      rest.remove(key);
    }
    return new SecurityKeys(prefix, rest);
  }

  /// Whether a key is given with the prefix.
  boolean isOwn(String key) {
    return has(prefix + key);
  }

  boolean has(String key) {
    return !text(key, "").isEmpty();
  }

  /// An empty value counts as none.
  String text(String key, String fallback) {
    return new Options(values).text(key, fallback);
  }

  long number(String key, long fallback) {
    return has(key) ? Long.parseLong(text(key, "")) : fallback;
  }

  /// Rejects a plug-in class. Ignoring it would admit other clients than the user expects.
  void requireKafkasClass(String key) {
    if (has(key) && !text(key, "").contains("org.apache.kafka.common.security.")) {
      throw new InvalidSetting(
          key,
          " is "
              + text(key, "")
              + ", but no plug-ins are supported; only Kafka's own classes are understood");
    }
  }

  /// Without the values, some of which are secrets.
  @Override
  public String toString() {
    return prefix + "*";
  }

  private SecurityKeys narrowedTo(String name) {
    String longer = prefix + name.toLowerCase(Locale.ROOT) + ".";
    Map<String, String> narrowed = new HashMap<>(values);
    narrowed.putAll(Options.below(longer, values));
    return new SecurityKeys(longer, narrowed);
  }
}
