package barnabas.metadata.config;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The values that a topic rule allows: ranges and single values, as in `1..5|10|20..` or
/// `delete|compact`.
public record Bounds(String text) {
  private static final String NUMBER = "-?[0-9]{1,19}(\\.[0-9]{1,9})?";
  private static final Pattern ONE_END = Pattern.compile(NUMBER + "(\\.\\.)?|\\.\\." + NUMBER);
  private static final Pattern TWO_ENDS = Pattern.compile(NUMBER + "\\.\\." + NUMBER);
  private static final Pattern DOTS = Pattern.compile("\\.\\.");
  private static final Pattern VALUE = Pattern.compile("-?[0-9]+(\\.[0-9]+(E-?[0-9]{1,3})?)?");

  /// Parses a list of `key=bounds`, which [#faultOfList] has accepted.
  public static SortedMap<String, Bounds> ofList(String list) {
    SortedMap<String, Bounds> all = new TreeMap<>();
    for (String rule : ConfigRange.elements(list)) {
      String[] parts = rule.split("=", 2);
      if (!rule.isEmpty()) {
        all.put(parts[0].strip(), new Bounds(parts.length < 2 ? "" : parts[1].strip()));
      }
    }
    return all;
  }

  /// @param unlimited whether the value stands for no limit, and so is above every number
  public boolean allows(String value, boolean unlimited) {
    return text.isBlank()
        || choices()
            .anyMatch(
                choice ->
                    choice.equalsIgnoreCase(value)
                        || (unlimited
                            ? choice.endsWith("..")
                            : isRange(choice)
                                && VALUE.matcher(value).matches()
                                && contains(choice, value)));
  }

  static @Nullable String faultOfRange(String text) {
    return text.isBlank() || new Bounds(text).choices().allMatch(Bounds::isRange)
        ? null
        : "it must be a number, or a range such as 1..12, 3.. or ..50.";
  }

  static @Nullable String faultOfList(String list) {
    SortedMap<String, Bounds> all = ofList(list);
    if (all.size() < ConfigRange.elements(list).stream().filter(each -> !each.isEmpty()).count()) {
      return "it names a config twice.";
    }
    Map<String, ConfigKey> keys = all.isEmpty() ? Map.of() : ConfigCatalogue.load().topicKeys();
    for (Map.Entry<String, Bounds> rule : all.entrySet()) {
      ConfigKey key = keys.get(rule.getKey());
      if (key == null) {
        return ConfigRange.shortened(rule.getKey())
            + " is no topic config"
            + NameSuggestion.question(keys.keySet(), rule.getKey());
      }
      boolean numeric =
          List.of(ConfigType.INT, ConfigType.LONG, ConfigType.DOUBLE).contains(key.type());
      if (!rule.getValue()
          .choices()
          .allMatch(each -> numeric ? isRange(each) : !each.isEmpty() && key.fault(each) == null)) {
        return key.name()
            + (numeric
                ? " needs a range of plain numbers, such as =1000..5000."
                : " needs valid values with | between them.");
      }
    }
    return null;
  }

  private Stream<String> choices() {
    return Stream.of(text.split("\\|", -1)).map(each -> each.replace(" ", ""));
  }

  private static boolean isRange(String choice) {
    return ONE_END.matcher(choice).matches()
        || (TWO_ENDS.matcher(choice).matches() && contains(choice, DOTS.split(choice, 2)[0]));
  }

  private static boolean contains(String range, String value) {
    String[] ends = DOTS.split(range, 2);
    String upper = ends[ends.length - 1];
    var number = new BigDecimal(value);
    return (ends[0].isEmpty() || number.compareTo(new BigDecimal(ends[0])) >= 0)
        && (upper.isEmpty() || number.compareTo(new BigDecimal(upper)) <= 0);
  }
}
