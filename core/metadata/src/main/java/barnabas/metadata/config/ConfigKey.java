package barnabas.metadata.config;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The definition of a config key: its type, default and valid values.
///
/// @param defaultValue null if it has none
/// @param valid a [ConfigRange] expression; empty if every value of the type is valid
/// @param fallbacks for a topic or group key: the broker keys that supply its default; the first
///   that is set wins
/// @param scope for a broker key: whether it can be changed at runtime
/// @param mark whether the key has an effect in Barnabas
/// @param documentation one short sentence; may be empty
public record ConfigKey(
    ConfigResource.Kind kind,
    String name,
    ConfigType type,
    @Nullable String defaultValue,
    String valid,
    List<Fallback> fallbacks,
    Scope scope,
    SupportLevel mark,
    String documentation) {

  /// The update mode of a broker key.
  public enum Scope {
    /// Only by a restart.
    FIXED,
    /// While running, for one broker. These are the keys of TLS and SASL.
    BROKER,
    /// While running, for one broker or for all.
    CLUSTER
  }

  /// The level of support for a key in Barnabas.
  public enum SupportLevel {
    /// It has its documented effect.
    SERVED,
    /// Understood; there is nothing to do for it here.
    ACCEPTED,
    /// Kafka's, and does nothing yet: a warning is due.
    KNOWN,
    /// A key that Kafka does not show, and that has no effect here.
    INTERNAL,
    /// It has its documented effect, but is not listed, as in Kafka.
    HIDDEN
  }

  /// Whether DescribeConfigs lists it.
  public boolean shown() {
    return mark != SupportLevel.INTERNAL && mark != SupportLevel.HIDDEN;
  }

  /// A broker's key that gives a topic's default, in `factor` times the topic's unit.
  public record Fallback(String name, long factor) {
    /// The value in the topic's unit.
    public @Nullable String convert(@Nullable String value) {
      if (value == null || factor == 1) {
        return value;
      }
      long number = Long.parseLong(value.trim());
      return Long.toString(number < 0 ? number : Math.multiplyExact(number, factor));
    }
  }

  /// Whether its value is never shown.
  public boolean sensitive() {
    return type == ConfigType.PASSWORD;
  }

  /// Validates a value: a one-line error, or null if it is valid.
  public @Nullable String fault(String value) {
    String message = ConfigRange.fault(this, value);
    if (message == null) {
      return null;
    }
    String shown = sensitive() ? "[hidden]" : ConfigRange.shortened(value);
    return "Invalid value " + shown + " for configuration " + name + ": " + message;
  }

  /// A value as Kafka describes it, whatever way it was typed.
  public String normalized(String value) {
    String text = value.trim();
    if (ConfigRange.fault(this, value) != null) {
      return text;
    }
    return switch (type) {
      case BOOLEAN -> text.toLowerCase(Locale.ROOT);
      case INT, SHORT, LONG -> Long.toString(Long.parseLong(text));
      case DOUBLE -> Double.toString(Double.parseDouble(text));
      case LIST -> String.join(",", ConfigRange.elements(text));
      case STRING, CLASS, PASSWORD -> text;
    };
  }

  /// A placeholder for a broker key that is not in the catalogue. Its value is hidden, as in Kafka:
  /// a misspelt key may hold a password.
  public static ConfigKey unknown(String name) {
    return new ConfigKey(
        ConfigResource.Kind.BROKER,
        name,
        ConfigType.PASSWORD,
        null,
        "",
        List.of(),
        Scope.CLUSTER,
        SupportLevel.KNOWN,
        "an unknown key, which has no effect");
  }

  /// The same under another name.
  ConfigKey named(String other) {
    return new ConfigKey(
        kind, other, type, defaultValue, valid, fallbacks, scope, mark, documentation);
  }

  /// Reads a line of the table.
  static ConfigKey parse(String line) {
    String[] parts = line.split("\\|", 8);
    ConfigResource.Kind kind = ConfigResource.Kind.valueOf(parts[0].toUpperCase(Locale.ROOT));
    boolean broker = kind == ConfigResource.Kind.BROKER;
    return new ConfigKey(
        kind,
        parts[1],
        ConfigType.valueOf(parts[2].toUpperCase(Locale.ROOT)),
        parts[3].equals("-") ? null : parts[3],
        parts[4],
        broker ? List.of() : fallbacks(parts[5]),
        !broker ? Scope.CLUSTER : Scope.valueOf(parts[5].toUpperCase(Locale.ROOT)),
        SupportLevel.valueOf(parts[6].toUpperCase(Locale.ROOT)),
        Objects.requireNonNull(parts[7]));
  }

  private static List<Fallback> fallbacks(String text) {
    if (text.isEmpty()) {
      return List.of();
    }
    return List.of(text.split(" ")).stream()
        .map(
            each -> {
              int star = each.indexOf('*');
              return star < 0
                  ? new Fallback(each, 1)
                  : new Fallback(each.substring(0, star), Long.parseLong(each.substring(star + 1)));
            })
        .toList();
  }

  /// Whether a topic's key concerns its Iceberg table. A table reveals the records, so such a key
  /// needs the permission to read them.
  public static boolean isOfTable(String name) {
    return name.startsWith("iceberg.");
  }
}
