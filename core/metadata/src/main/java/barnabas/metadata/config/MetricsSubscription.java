package barnabas.metadata.config;

import static barnabas.wire.ErrorCode.INVALID_CONFIG;
import static barnabas.wire.ErrorCode.INVALID_REQUEST;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A subscription to client metrics (KIP-714), parsed from its configs.
///
/// @param metrics prefixes of the wanted metrics' names, or [#ALL]
/// @param rules which a client must all match
public record MetricsSubscription(List<String> metrics, int intervalMs, List<Rule> rules) {
  /// Stands for all metrics.
  public static final String ALL = "*";

  public static final int INTERVAL_MS_DEFAULT = 300_000;
  private static final int INTERVAL_MS_MIN = 100;
  private static final int INTERVAL_MS_MAX = 3_600_000;
  private static final int METRICS_CHARACTERS_MAX = 16_384;
  private static final int MATCH_CHARACTERS_MAX = 1_024;

  /// RE2/J unrolls counted repetitions, so nested ones multiply the size of a pattern.
  private static final int REPETITIONS_MAX = 5_000;

  /// The properties of a client that a subscription can select by.
  public enum Selector {
    CLIENT_ID,
    CLIENT_INSTANCE_ID,
    CLIENT_SOFTWARE_NAME,
    CLIENT_SOFTWARE_VERSION,
    CLIENT_SOURCE_ADDRESS,
    CLIENT_SOURCE_PORT
  }

  /// A pattern that the whole of a client's property must match.
  public record Rule(Selector selector, Pattern pattern) {}

  /// @param configs that [#check] has accepted
  public static MetricsSubscription of(Map<String, String> configs) {
    return new MetricsSubscription(
        list(configs, "metrics"),
        intervalMs(configs),
        list(configs, "match").stream().map(each -> Objects.requireNonNull(rule(each))).toList());
  }

  /// Validates a subscription's configs, with Kafka's error codes.
  public static Verdict check(ConfigCatalogue catalogue, Map<String, String> configs) {
    for (Map.Entry<String, String> each : configs.entrySet()) {
      ConfigKey key = catalogue.subscriptionKeys().get(each.getKey());
      if (key == null) {
        return Verdict.of(
            INVALID_REQUEST,
            "Unknown client metrics configuration: %s",
            ConfigRange.shortened(each.getKey()));
      }
      int lengthMax = key.name().equals("metrics") ? METRICS_CHARACTERS_MAX : MATCH_CHARACTERS_MAX;
      String fault =
          each.getValue().length() > lengthMax
              ? key.name() + " has more than " + lengthMax + " characters."
              : key.fault(each.getValue());
      if (fault != null) {
        return new Verdict(INVALID_CONFIG, fault);
      }
    }
    if (intervalMs(configs) < INTERVAL_MS_MIN || intervalMs(configs) > INTERVAL_MS_MAX) {
      return Verdict.of(
          INVALID_REQUEST, "interval.ms must be from %d to %d.", INTERVAL_MS_MIN, INTERVAL_MS_MAX);
    }
    return list(configs, "match").stream()
        .filter(each -> rule(each) == null)
        .map(
            each ->
                Verdict.of(
                    INVALID_CONFIG,
                    "Illegal client matching pattern: %s",
                    ConfigRange.shortened(each)))
        .findFirst()
        .orElse(Verdict.NONE);
  }

  /// Whether it applies to a client with these properties.
  public boolean matches(Function<Selector, String> client) {
    return rules.stream().allMatch(rule -> rule.pattern.matches(client.apply(rule.selector)));
  }

  private static int intervalMs(Map<String, String> configs) {
    String text = configs.get("interval.ms");
    return text == null ? INTERVAL_MS_DEFAULT : Integer.parseInt(text.trim());
  }

  private static List<String> list(Map<String, String> configs, String key) {
    return ConfigRange.elements(configs.getOrDefault(key, "")).stream()
        .filter(each -> !each.isEmpty())
        .toList();
  }

  /// Parses `selector=pattern`; null if the text is invalid.
  private static @Nullable Rule rule(String text) {
    String[] parts = text.split("=", -1);
    if (parts.length != 2 || parts[1].isBlank() || isTooLarge(parts[1])) {
      return null;
    }
    for (Selector selector : Selector.values()) {
      if (selector.name().toLowerCase(Locale.ROOT).equals(parts[0].trim())) {
        try {
          return new Rule(selector, Pattern.compile(parts[1].trim()));
        } catch (PatternSyntaxException _) {
          return null;
        }
      }
    }
    return null;
  }

  /// Assumes that every repetition is nested, unless it follows a single character or class. A
  /// comma would end the list's element, so a repetition has only one number.
  private static boolean isTooLarge(String pattern) {
    double nested = 1;
    double plain = pattern.length();
    Matcher repetition = Pattern.compile("([)}E]?)\\{([0-9]+)\\}").matcher(pattern);
    while (repetition.find()) {
      double count = Math.max(1, Double.parseDouble(repetition.group(2)));
      if ("".equals(repetition.group(1))) {
        plain += count;
      } else {
        nested *= count;
      }
    }
    return nested * plain > REPETITIONS_MAX;
  }
}
