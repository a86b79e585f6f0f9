package barnabas.tools.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import barnabas.admin.text.ToolFailure;
import barnabas.admin.text.Utf8;
import barnabas.client.ProducerRecord;
import barnabas.schemas.format.FieldType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads CSV when `--fields` is not given. The first line determines the separator and the meaning
/// of a row: a plain value if there is one column, a record if the header is `key,value`, and
/// otherwise a row of a [CsvTable]. For compatibility with release 0.2, which knows only the comma,
/// a first line without a comma is a single column unless an option says otherwise.
final class CsvInput implements LineReader {

  /// In the order of preference: a comma is often part of a number or a name.
  private static final String SEPARATORS = "\t;,|";

  private static final String SEPARATOR_LINE = "sep=";

  /// If a single column widens within this many rows, it was a title above a table.
  private static final int TITLE_ROWS_MAX = 10;

  /// After this many empty lines at the start, no header is expected any more.
  private static final int EMPTY_LINES_MAX = 1_000;

  private final @Nullable String absent;
  private final EventOptions options;
  private final List<String> notes = new ArrayList<>();

  /// Before the first row. They are values if the input has a single column.
  private final List<byte[]> emptyLines = new ArrayList<>();

  /// The separator that would make a header of a single column's first line.
  private @Nullable String tableSeparator;

  private @Nullable String separator;
  private @Nullable LineReader rows;
  private boolean singleColumn;
  private long rowCount;

  /// @param separator null to detect it
  /// @param absent a cell with this text is null
  CsvInput(@Nullable String separator, @Nullable String absent, EventOptions options) {
    this.separator = separator == null ? null : LineFormat.separator(separator);
    this.absent = absent;
    this.options = options;
  }

  @Override
  public int open(byte[] line, int before) {
    String between = isPlainValue(line) ? "," : separatorOf(line);
    return QuotedFields.isOpen(line, Utf8.bytes(between), before > 0) ? 1 : 0;
  }

  @Override
  public @Nullable String checkOnly(byte[] line) {
    String fields = detectSeparator(line) == null || isPlainValue(line) ? "value" : "key,value";
    return LineFormat.of(fields, ",", null).checkOnly(line);
  }

  @Override
  public @Nullable ProducerRecord record(ProducerRecord usual, byte[] line, long nowMs) {
    LineReader reader = rows;
    if (reader == null) {
      if (isPreamble(line)) {
        return null;
      }
      reader = choose(line);
      rows = reader;
    }
    rowCount++;
    if (singleColumn) {
      checkSingleColumn(line);
    }
    // Each reader skips its own header.
    return reader.record(usual, line, nowMs);
  }

  @Override
  public List<ProducerRecord> released(ProducerRecord usual, boolean ended) {
    if (emptyLines.isEmpty() || (rows == null && !ended)) {
      return List.of();
    }
    var records = new ArrayList<ProducerRecord>();
    if (singleColumn || rows == null) {
      LineReader values = plainValues(separator == null ? "," : separator);
      // A plain value has no time of its own.
      emptyLines.forEach(line -> records.add(requireNonNull(values.record(usual, line, 0))));
    }
    emptyLines.clear();
    return records;
  }

  @Override
  public boolean invalidatesEarlierLines() {
    return singleColumn
        ? rowCount <= TITLE_ROWS_MAX || tableSeparator != null
        : rows != null && rows.invalidatesEarlierLines();
  }

  @Override
  public List<String> notes() {
    var all = new ArrayList<>(notes);
    all.addAll(rows == null ? List.of() : rows.notes());
    return all;
  }

  /// Whether a line is empty, or is Excel's `sep=;`.
  private boolean isPreamble(byte[] line) {
    String text = new String(line, ISO_8859_1);
    if (text.length() == SEPARATOR_LINE.length() + 1 && text.startsWith(SEPARATOR_LINE)) {
      separator = separator == null ? text.substring(SEPARATOR_LINE.length()) : separator;
      return true;
    }
    if (!text.replace(separatorOf(line), "").isBlank() || emptyLines.size() == EMPTY_LINES_MAX) {
      return false;
    }
    if (!options.areGiven()) {
      emptyLines.add(line);
    }
    return true;
  }

  private LineReader choose(byte[] first) {
    String between = isPlainValue(first) ? "," : separatorOf(first);
    separator = between;
    ByteBuffer bytes = Utf8.bytes(between);
    if (!options.columns.isEmpty()) {
      return new CsvTable(options.columns, bytes, absent, options);
    }
    if (!options.areGiven() && width(first, between) == 1) {
      singleColumn = true;
      tableSeparator = otherSeparator(first, between);
      if (tableSeparator != null) {
        notes.add("each line became a plain value" + tableAdvice(tableSeparator));
      }
      return plainValues(between);
    }
    List<String> header = CsvTable.cells(first, bytes);
    List<String> names = CsvTable.stripped(header);
    if (!options.areGiven() && namesPartsOfARecord(names)) {
      String fields = String.join(",", names);
      if (!fields.matches("(?i)key,value|value,key")) {
        throw new ToolFailure(
            "is ambiguous, since the columns %s may be data or the parts of a record; --as-value writes each row as a JSON object, and --fields %1$s takes the columns as parts"
                .formatted(fields));
      }
      return LineFormat.of(fields, between, absent).asQuoted();
    }
    for (String name : names) {
      if (CsvTable.NUMBER.matcher(name).matches()) {
        throw new ToolFailure(
            "is not a header, since '%s' is a number; name the columns with --columns A,B,C, or"
                    .formatted(name)
                + " the parts of a record with --fields key,value");
      }
    }
    var table = new CsvTable(header, bytes, absent, options);
    if (!options.areGiven()) {
      notes.add(
          "each row became a JSON object with the columns %s; --key-field NAME chooses a key"
              .formatted(String.join(", ", table.columns())));
    }
    return table;
  }

  private LineReader plainValues(String between) {
    return LineFormat.of("value", between, absent).asQuoted();
  }

  /// Whether a line that is to decide the separator has one column by the comma.
  private boolean isPlainValue(byte[] first) {
    return separator == null
        && !options.areGiven()
        && width(first, ",") == 1
        && !namesSchemaField(first);
  }

  /// Whether a line has several columns by another separator, and one is a field of the schema.
  private boolean namesSchemaField(byte[] first) {
    return otherSeparator(first, ",") instanceof String other
        && QuotedFields.of(first, Utf8.bytes(other)).stream()
            .map(name -> options.typeBySchema.apply(UTF_8.decode(name).toString().strip()))
            .anyMatch(type -> !(type instanceof FieldType.Other));
  }

  private static String tableAdvice(String separator) {
    return "; to read a table, give --separator '%s'".formatted(separator.replace("\t", "\\t"));
  }

  private static boolean namesPartsOfARecord(List<String> names) {
    List<String> small = names.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList();
    return small.contains("value")
        && Set.copyOf(small).size() == small.size()
        && LineFormat.Field.NAMES.containsAll(small);
  }

  private void checkSingleColumn(byte[] line) {
    String between = separatorOf(line);
    int width = width(line, between);
    if (width != 1 && tableSeparator != null) {
      throw new ToolFailure(
          "is not a single value, as the first line is" + tableAdvice(tableSeparator));
    }
    if (width > 1) {
      throw new ToolFailure(
          "has %d fields, but the first line has one; remove the lines above the header, or put a"
                  .formatted(width)
              + " value with separators in quotes");
    }
    String other =
        notes.isEmpty() && rowCount <= TITLE_ROWS_MAX ? otherSeparator(line, between) : null;
    if (other != null) {
      notes.add(
          "each line became a plain value, since the first has one column, but a later one has '%s'"
                  .formatted(other)
              + " in it; a table must begin with its header");
    }
  }

  /// A separator other than `used` that splits a line into several fields, or null.
  private @Nullable String otherSeparator(byte[] line, String used) {
    String other = detectSeparator(line);
    return other != null && !other.equals(used) && width(line, other) > 1 ? other : null;
  }

  /// The number of fields up to the last one that is not empty; at least 1. It is 0 if the quotes
  /// don't fit this separator, which the row's reader reports.
  private static int width(byte[] row, String between) {
    List<ByteBuffer> cells;
    try {
      cells = QuotedFields.of(row, Utf8.bytes(between));
    } catch (ToolFailure misquoted) {
      return 0;
    }
    int width = cells.size();
    while (width > 1 && !cells.get(width - 1).hasRemaining()) {
      width--;
    }
    return width;
  }

  private String separatorOf(byte[] line) {
    String found = separator == null ? detectSeparator(line) : separator;
    return found == null ? "," : found;
  }

  /// The separator that gives as many fields as `--columns` names, or else the one that occurs most
  /// often outside of quotes; null if none occurs.
  private @Nullable String detectSeparator(byte[] line) {
    int[] counts = new int[SEPARATORS.length()];
    boolean quoted = false;
    for (byte each : line) {
      quoted ^= each == '"';
      int index = quoted ? -1 : SEPARATORS.indexOf(each);
      if (index >= 0) {
        counts[index]++;
      }
    }
    int widest = 0;
    for (int i = 0; i < counts.length; i++) {
      if (counts[i] > 0 && counts[i] == options.columns.size() - 1) {
        return SEPARATORS.substring(i, i + 1);
      }
      widest = counts[i] > counts[widest] ? i : widest;
    }
    return counts[widest] == 0 ? null : SEPARATORS.substring(widest, widest + 1);
  }
}
