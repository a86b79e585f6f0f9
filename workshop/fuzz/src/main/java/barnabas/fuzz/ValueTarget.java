package barnabas.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.admin.text.ToolFailure;
import barnabas.console.user.ApiError;
import barnabas.objects.ProxyVariables;
import barnabas.schemas.format.PlainValues;
import barnabas.tables.columns.ColumnLists;
import java.math.BigDecimal;
import java.net.URI;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Fuzzes the values that users type; an input's first letter chooses the parser. A second line is
/// the record or the variable to which the first is applied. The target looks up no host.
final class ValueTarget implements Target {
  private static final URI STORE = URI.create("https://192.0.2.1/bucket");

  private final ReflectiveParser conditions =
      new ReflectiveParser(
          "barnabas.console.records.ConditionParser", "parse", String.class, Supplier.class);

  @Override
  public List<byte[]> seeds() {
    return Stream.of(
            "Wtotal > 100 and (city = Oslo or not a.b contains “x”)\n{'total':1e3,'city':'Oslo'}",
            "Wat >= 2026-12-20 09:30 && a[0] <> null\n{'at':'2026-12-21T00:00:00Z','a':[1]}",
            "T2026-12-20T09:30:00.5+02:00[Europe/Oslo]",
            "T+12026/1/2 24:00 utc",
            "C23:59:60,1 -03",
            "N-.5e+2",
            "Lpage STRING, `from` ARRAY<INT>\n{'page':'a','größe':{'b':1.5},'At':'2026-12-20'}",
            "L\n{'a':[{'b':null}],'A':1}",
            "Phttp://user:p%40ss@proxy:3128/\n.example.com:443, 10.0.0.0/8,[::1]")
        .map(text -> text.replace('\'', '"').getBytes(UTF_8))
        .toList();
  }

  @Override
  public boolean run(byte[] input) {
    if (input.length == 0) {
      return false;
    }
    String[] lines = new String(input, 1, input.length - 1, UTF_8).split("\n", 2);
    String second = lines.length > 1 ? lines[1] : "";
    return switch (input[0]) {
      case 'W' -> conditions(lines[0], second);
      case 'T' -> timestamp(lines[0]);
      case 'C' -> time(lines[0]);
      case 'N' -> number(lines[0]);
      case 'L' -> columns(lines[0], second);
      case 'P' -> proxy(lines[0], second);
      default -> false;
    };
  }

  /// Conditions that were accepted must not throw for any record.
  @SuppressWarnings("unchecked")
  private boolean conditions(String text, String record) {
    Supplier<ZoneId> zone = () -> ZoneOffset.UTC;
    var test = (Predicate<String>) conditions.parse(Set.of(ApiError.class), text, zone);
    var _ = test != null && test.test(record);
    return test != null;
  }

  private static boolean timestamp(String text) {
    Instant parsed;
    try {
      parsed = PlainValues.timestamp(text, ZoneOffset.UTC);
      var _ = PlainValues.date(text);
    } catch (DateTimeException _) {
      return false;
    }
    // An offset can move the first or last day into a year of ten digits.
    Invariants.require(
        parsed.toString().matches("[+-]\\d{10}.*")
            || PlainValues.timestamp(parsed.toString(), ZoneOffset.MAX).equals(parsed),
        "a timestamp survives a round trip");
    return true;
  }

  private static boolean time(String text) {
    try {
      long second = PlainValues.time(text).getEpochSecond();
      Invariants.require(second >= 0 && second < 86_400, "a time is within its day");
      return true;
    } catch (DateTimeException _) {
      return false;
    }
  }

  private static boolean number(String text) {
    BigDecimal exact;
    try {
      exact = PlainValues.number(text);
    } catch (NumberFormatException _) {
      return false;
    }
    Invariants.require(
        PlainValues.real(text) == exact.doubleValue(), "a number has one value in all types");
    return true;
  }

  private static boolean columns(String list, String value) {
    try {
      var _ = list.isEmpty() ? null : ColumnLists.parse(list);
    } catch (ToolFailure _) {
      return false;
    }
    var sample = new ColumnLists();
    sample.add(UTF_8.encode(value));
    String extended = sample.extend(list, new ArrayList<>());
    Invariants.require(
        extended.isEmpty() || !ColumnLists.parse(extended).fields().isEmpty(),
        "an inferred list is accepted");
    return true;
  }

  private static boolean proxy(String url, String exceptions) {
    try {
      return ProxyVariables.of(Map.of("https_proxy", url, "no_proxy", exceptions))
          .map(variables -> variables.login(STORE))
          .isPresent();
    } catch (IllegalArgumentException e) {
      Invariants.require(
          String.valueOf(e.getMessage()).startsWith("HTTPS_PROXY must have the form"),
          "a refusal names the variable, and not its value");
      return false;
    }
  }
}
