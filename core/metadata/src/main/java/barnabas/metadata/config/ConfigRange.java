package barnabas.metadata.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Validates a config value against its key's type and range. A range is `1..`, `0..1`, `{a,b}`
/// (case-insensitive with the prefix `i:`), `replicas`, `host:count`, `pattern`, `range` and
/// `key=bounds` (see [Bounds]), or `id` (a broker id, or empty).
public final class ConfigRange {
  private static final int SHOWN_CHARACTERS_MAX = 200;

  private ConfigRange() {}

  /// The error text that follows 'Invalid value … : ', or null if the value is valid.
  static @Nullable String fault(ConfigKey key, String value) {
    return switch (key.type()) {
      case BOOLEAN ->
          value.trim().equalsIgnoreCase("true") || value.trim().equalsIgnoreCase("false")
              ? null
              : "it must be true or false.";
      case INT -> integer(key, value, Integer.MIN_VALUE, Integer.MAX_VALUE);
      case SHORT -> integer(key, value, Short.MIN_VALUE, Short.MAX_VALUE);
      case LONG -> integer(key, value, Long.MIN_VALUE, Long.MAX_VALUE);
      case DOUBLE -> fraction(key, value);
      case LIST -> key.valid().equals("key=bounds") ? Bounds.faultOfList(value) : list(key, value);
      case STRING, CLASS, PASSWORD ->
          switch (key.valid()) {
            case "host:count" -> counts(value);
            case "id" -> id(value);
            case "pattern" -> value.isBlank() ? null : RegexLimits.faultOfSetting(value.trim());
            case "range" -> Bounds.faultOfRange(value.trim());
            case "reset" ->
                ShareConfigs.resetTimestamp(value.trim(), 0) != null
                    ? null
                    : "it must be earliest, latest, or by_duration: with a duration such as PT1H.";
            case "topic" -> topic(value.trim());
            default -> oneOf(key.valid(), value);
          };
    };
  }

  private static @Nullable String integer(ConfigKey key, String value, long min, long max) {
    long number;
    try {
      number = Long.parseLong(value.trim());
    } catch (NumberFormatException e) {
      return "it must be a whole number.";
    }
    if (number < min || number > max) {
      return "it must be from " + min + " to " + max + ".";
    }
    String fault = outside(key.valid(), number);
    return fault == null && number == 0 ? zero(key.name()) : fault;
  }

  private static @Nullable String outside(String valid, long number) {
    int dots = valid.indexOf("..");
    if (dots < 0) {
      return null;
    }
    String lower = valid.substring(0, dots);
    String upper = valid.substring(dots + 2);
    if (number < Long.parseLong(lower)) {
      return "it must be at least " + lower + ".";
    }
    return !upper.isEmpty() && number > Long.parseLong(upper)
        ? "it must be at most " + upper + "."
        : null;
  }

  /// The error for a 0 that is within the range. Some users take it to mean no limit, but a
  /// retention of 0 would delete all records.
  private static @Nullable String zero(String key) {
    return switch (key) {
      case "compression.gzip.level" -> "it must be -1 or from 1 to 9.";
      case "log.retention.ms", "log.retention.minutes", "log.retention.hours" ->
          "it must be -1, for no limit, or at least 1.";
      default -> null;
    };
  }

  private static @Nullable String fraction(ConfigKey key, String value) {
    double number;
    try {
      number = Double.parseDouble(value.trim());
    } catch (NumberFormatException e) {
      return "it must be a number.";
    }
    int dots = key.valid().indexOf("..");
    if (dots < 0) {
      return Double.isNaN(number) ? "it must be a number." : null;
    }
    String upper = key.valid().substring(dots + 2);
    boolean within =
        number >= Double.parseDouble(key.valid().substring(0, dots))
            && (upper.isEmpty() || number <= Double.parseDouble(upper));
    return within ? null : "it must be within " + key.valid() + ".";
  }

  private static @Nullable String list(ConfigKey key, String value) {
    for (String element : elements(value)) {
      String fault =
          switch (key.valid()) {
            case "replicas" -> replica(element);
            case "durations" ->
                ShareConfigs.delayMs(element) >= 0
                    ? null
                    : "it must be delays of at most a year in ms, s, m, h or d, such as 1s,10s,5m.";
            default -> oneOf(key.valid(), element);
          };
      if (fault != null) {
        return fault;
      }
    }
    return null;
  }

  private static @Nullable String topic(String name) {
    return name.matches("[A-Za-z0-9._-]{0,249}") && !name.startsWith("__")
        ? null
        : "it must be a topic's name that does not start with __, or empty.";
  }

  private static @Nullable String replica(String element) {
    return element.equals("*") || element.matches("[0-9]{1,9}:[0-9]{1,9}")
        ? null
        : "it must be * or pairs of partition:broker.";
  }

  private static @Nullable String counts(String value) {
    for (String element : elements(value)) {
      if (!element.isEmpty() && !element.matches("\\S+:\\s*[0-9]{1,9}")) {
        return "it must be host:count, with commas between.";
      }
    }
    return null;
  }

  private static @Nullable String id(String value) {
    return value.trim().matches("|0|[1-9][0-9]{0,9}")
        ? null
        : "it must be the id of a broker, or empty.";
  }

  private static @Nullable String oneOf(String valid, String value) {
    if (!valid.endsWith("}")) {
      return null;
    }
    boolean anyCase = valid.startsWith("i:");
    String choices = valid.substring(valid.indexOf('{') + 1, valid.length() - 1);
    for (String one : choices.split(",")) {
      if (anyCase ? one.equalsIgnoreCase(value) : one.equals(value)) {
        return null;
      }
    }
    return "it must be one of " + choices.replace(",", ", ") + ".";
  }

  /// Whether configs set a boolean key to true.
  public static boolean isTrue(Map<String, String> configs, String key) {
    return Boolean.parseBoolean(configs.getOrDefault(key, "").trim());
  }

  /// The elements of a list's value, trimmed.
  public static List<String> elements(String value) {
    List<String> elements = new ArrayList<>();
    if (!value.isBlank()) {
      for (String element : value.split(",", -1)) {
        elements.add(element.trim());
      }
    }
    return elements;
  }

  /// A client's text as an error message may show it: short, and without control characters.
  public static String shortened(String value) {
    String cut =
        value.length() <= SHOWN_CHARACTERS_MAX
            ? value
            : value.substring(0, SHOWN_CHARACTERS_MAX) + "…";
    return cut.replaceAll("\\p{Cntrl}", "?");
  }
}
