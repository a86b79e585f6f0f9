package barnabas.security.options;

import barnabas.world.InvalidSetting;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Typed access to settings or JAAS options. A blank value counts as absent. An invalid one causes
/// an [IllegalArgumentException] that names its key.
public final class Options {
  private final Map<String, String> values;

  public Options(Map<String, String> values) {
    this.values = Map.copyOf(values);
  }

  /// The value, empty if there is none.
  public String text(String key) {
    return text(key, "");
  }

  public String text(String key, String fallback) {
    String value = values.getOrDefault(key, "").strip();
    return value.isEmpty() ? fallback : value;
  }

  /// The values between commas.
  public List<String> list(String key) {
    return elements(text(key));
  }

  /// Splits a comma-separated list.
  public static List<String> elements(String list) {
    return Stream.of(list.split(",", -1))
        .map(String::strip)
        .filter(item -> !item.isEmpty())
        .toList();
  }

  public boolean isOn(String key) {
    return switch (text(key, "false").toLowerCase(Locale.ROOT)) {
      case "true" -> true;
      case "false" -> false;
      default -> throw wrong(key, "true or false");
    };
  }

  /// A whole number from 0 on. A value beyond the range of an `int` is clamped.
  public int number(String key, int fallback) {
    String value = text(key, Integer.toString(fallback));
    if (!value.matches("\\d+")) {
      throw wrong(key, "a whole number, 0 or more");
    }
    return (int) Double.parseDouble(value);
  }

  /// A number from 0 to 1.
  public double fraction(String key, double fallback) {
    String value = text(key, Double.toString(fallback));
    if (!value.matches("0|0?\\.\\d+|1(\\.0*)?")) {
      throw wrong(key, "a number from 0 to 1");
    }
    return Double.parseDouble(value);
  }

  /// All entries whose keys have this prefix.
  public SortedMap<String, String> withPrefix(String prefix) {
    SortedMap<String, String> found = new TreeMap<>(values);
    found.keySet().removeIf(key -> !key.startsWith(prefix));
    return found;
  }

  /// The settings whose keys have a prefix, without that prefix.
  public static SortedMap<String, String> below(String prefix, Map<String, String> settings) {
    SortedMap<String, String> found = new TreeMap<>();
    settings.forEach(
        (key, value) -> {
          if (key.startsWith(prefix)) {
            found.put(key.substring(prefix.length()), value);
          }
        });
    return found;
  }

  private IllegalArgumentException wrong(String key, String expected) {
    return InvalidSetting.ofValue(key, " must be " + expected + ", not '" + text(key) + "'");
  }
}
