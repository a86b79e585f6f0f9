package barnabas.tools.records;

import barnabas.admin.text.ToolFailure;
import barnabas.schemas.format.FieldType;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Collects warnings about table cells whose JSON type or value may be unintended, with the first
/// example from each column. Owned by one [CsvTable].
final class NumberWarnings {

  /// A number with a decimal separator, thousands separators or both, of any country.
  private static final Pattern FORMATTED =
      Pattern.compile("-?\\d+([.,]\\d+|([.,' \u00a0\u202f]\\d{3}){1,6}([.,]\\d+)?)");

  /// Shows that a point separates thousands: `10,5`, `1.200,25` or `1.200.000`.
  private static final Pattern LOCAL =
      Pattern.compile("-?(\\d+([.' \u00a0\u202f]\\d{3}){0,6},\\d+|\\d{1,3}(\\.\\d{3}){2,6})");

  /// A number in JSON, and a thousand times that with a decimal comma.
  private static final Pattern AMBIGUOUS = Pattern.compile("-?[1-9]\\d{0,2}\\.\\d{3}");

  /// `007.5` is a string because of its zeros, not its format.
  private static final Pattern ZERO_PADDED = Pattern.compile("-?0\\d");

  private final boolean decimalComma;
  private final Set<String> columnsWithNumbers = new HashSet<>();
  private final Map<String, String> ambiguous = new LinkedHashMap<>();
  private final Map<String, String> formatted = new LinkedHashMap<>();
  private final Map<String, String> strings = new LinkedHashMap<>();

  /// Worded at the end, when the schema is known to have accepted the cell.
  private final Map<String, Supplier<String>> bySchema = new LinkedHashMap<>();

  /// The first cell that shows that a point separates thousands.
  private @Nullable String local;

  private boolean isContradicted;

  NumberWarnings(boolean decimalComma) {
    this.decimalComma = decimalComma;
  }

  void addNumber(String column, String cell) {
    columnsWithNumbers.add(column);
    if (AMBIGUOUS.matcher(cell).matches()) {
      ambiguous.putIfAbsent(column, cell);
      requireOneFormat();
    }
  }

  /// Whether a cell has shown that an earlier number may be misread.
  boolean isContradicted() {
    return isContradicted;
  }

  /// Notes a number to which its column's type may give an unintended meaning.
  void addTypedNumber(String column, FieldType type, String cell) {
    Supplier<String> outcome =
        switch (type) {
          case FieldType.Time time -> () -> timeOutcome(time, cell);
          case FieldType.Text(boolean isTime) ->
              isTime ? () -> "a string that is no date or time" : null;
          case FieldType.Numeric(int scaleMax) ->
              scaleMax < 3 && AMBIGUOUS.matcher(cell).matches()
                  ? () -> "the number %s, not %s".formatted(plain(cell), cell.replace(".", ""))
                  : null;
          case FieldType.Other _ -> null;
        };
    if (outcome != null) {
      bySchema.putIfAbsent(
          column,
          () ->
              "'%.40s' in the column %s was written as %s".formatted(cell, column, outcome.get()));
    }
  }

  /// Checks a cell that is no number by the table's rules, in a column of numbers. The schema would
  /// read it by JSON's rules.
  ///
  /// @throws ToolFailure if it is a number in another format
  void requireUnformatted(String column, String cell) {
    boolean isTime = cell.contains(":");
    if (!isTime && cell.contains(decimalComma ? "." : ",")) {
      isContradicted = !ambiguous.isEmpty();
      String earlier =
          ambiguous.values().stream()
              .findFirst()
              .map(first -> "; an earlier '%s' was read as %s".formatted(first, plain(first)))
              .orElse("");
      throw new ToolFailure(
          "field %s: '%.40s' is not a number; %s%s".formatted(column, cell, rule(), earlier));
    }
  }

  void addString(String column, String cell) {
    if (FORMATTED.matcher(cell).matches() && !ZERO_PADDED.matcher(cell).lookingAt()) {
      formatted.putIfAbsent(column, cell);
      if (local == null && LOCAL.matcher(cell).matches()) {
        local = cell;
        requireOneFormat();
      }
    } else {
      strings.putIfAbsent(column, cell);
    }
  }

  List<String> lines() {
    var lines = new ArrayList<String>();
    bySchema.values().forEach(line -> lines.add(line.get()));
    formatted.forEach(
        (column, cell) ->
            lines.add(
                "'%.40s' in the column %s was written as a string; %s"
                    .formatted(cell, column, rule())));
    strings.forEach(
        (column, cell) -> {
          if (columnsWithNumbers.contains(column)) {
            lines.add(
                "the column %s has numbers and strings, such as '%.40s'; see --text-columns and --null"
                    .formatted(column, cell));
          }
        });
    return lines;
  }

  private void requireOneFormat() {
    if (local != null && !ambiguous.isEmpty()) {
      isContradicted = true;
      var first = ambiguous.entrySet().iterator().next();
      String cell = first.getValue();
      throw new ToolFailure(
          "'%s' in the column %s would be the number %s, but '%.40s' suggests that it means %s; give --decimal-comma, or --text-columns for the columns that are no numbers"
              .formatted(cell, first.getKey(), plain(cell), local, cell.replace(".", "")));
    }
  }

  private String rule() {
    return decimalComma
        ? "with --decimal-comma, numbers have no points and no thousands separators"
        : "numbers have no thousands separators, and a decimal comma needs --decimal-comma";
  }

  private static String timeOutcome(FieldType.Time time, String cell) {
    long count = new BigDecimal(cell.replace(',', '.')).longValue();
    return "%s, since a number counts from %s; a spreadsheet must show that column as dates or times"
        .formatted(time.meaning().apply(count), time.meaning().apply(0));
  }

  private static String plain(String number) {
    return new BigDecimal(number).stripTrailingZeros().toPlainString();
  }
}
