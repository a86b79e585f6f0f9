package barnabas.tools.records;

import barnabas.admin.text.Counts;
import barnabas.admin.text.ToolFailure;
import barnabas.admin.text.Utf8;
import barnabas.client.ProducerRecord;
import barnabas.schemas.format.FieldType;
import barnabas.tools.output.Json;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Turns the rows of a table into JSON objects with a field for each column. A cell becomes a
/// number only if it is written as one in JSON, and keeps its digits, so `007` stays a string.
final class CsvTable implements LineReader {

  /// An exponent needs a fraction or a sign: `12E3` is more often a code than a number.
  static final Pattern NUMBER =
      Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+([eE][+-]?\\d{1,3})?|[eE][+-]\\d{1,3})?");

  private static final Pattern BOOLEAN = Pattern.compile("(?i)true|false");

  private final List<String> header;
  private final List<String> columns = new ArrayList<>();
  private final List<FieldType> types;
  private final ByteBuffer separator;
  private final @Nullable String absent;
  private final EventOptions options;
  private final NumberWarnings numberNotes;

  /// Whether the header has blanks around its names, which then are no part of any cell.
  private final boolean padded;

  /// @param absent a cell with this text is null
  CsvTable(
      List<String> header, ByteBuffer separator, @Nullable String absent, EventOptions options) {
    this.header = stripped(header);
    this.padded = header.size() > 1 && header.get(1).startsWith(" ");
    this.separator = separator;
    this.absent = absent;
    this.options = options;
    this.numberNotes = new NumberWarnings(options.decimalComma);
    for (String name : this.header) {
      String column = name.isEmpty() ? "column_" + (columns.size() + 1) : name;
      if (columns.contains(column)) {
        throw new ToolFailure("names the column " + column + " twice");
      }
      columns.add(column);
    }
    options.requireColumns(columns);
    this.types = columns.stream().map(options.typeBySchema).toList();
  }

  List<String> columns() {
    return columns;
  }

  /// The cells of a row.
  ///
  /// @throws ToolFailure if the row is not UTF-8
  static List<String> cells(byte[] row, ByteBuffer separator) {
    return QuotedFields.of(withoutMark(row), separator).stream().map(Utf8::forJson).toList();
  }

  /// Strips the cells, and drops trailing empty cells.
  static List<String> stripped(List<String> cells) {
    var stripped = new ArrayList<>(cells.stream().map(String::strip).toList());
    while (!stripped.isEmpty() && stripped.getLast().isEmpty()) {
      stripped.removeLast();
    }
    return stripped;
  }

  @Override
  public @Nullable ProducerRecord record(ProducerRecord usual, byte[] line, long nowMs) {
    List<String> cells = cells(line, separator);
    List<String> filled = stripped(cells);
    if (filled.isEmpty() || filled.equals(header)) {
      return null;
    }
    if (cells.size() < columns.size() || filled.size() > columns.size()) {
      throw new ToolFailure(
          "has %s, but there are %d columns: %s"
              .formatted(
                  Counts.of(cells.size(), "field"), columns.size(), String.join(", ", columns)));
    }
    var fields = new LinkedHashMap<String, @Nullable String>();
    var object = new LinkedHashMap<String, @Nullable Object>();
    for (int i = 0; i < columns.size(); i++) {
      String cell = padded ? cells.get(i).strip() : cells.get(i);
      boolean empty = cell.isEmpty() || cell.equals(absent);
      fields.put(columns.get(i), empty ? null : cell);
      object.put(columns.get(i), empty ? null : value(columns.get(i), types.get(i), cell));
    }
    return options.record(usual, fields, Json.of(object), nowMs);
  }

  @Override
  public boolean invalidatesEarlierLines() {
    return numberNotes.isContradicted();
  }

  @Override
  public List<String> notes() {
    return numberNotes.lines();
  }

  private Object value(String column, FieldType type, String cell) {
    String bare = cell.strip();
    boolean asText = type instanceof FieldType.Text || options.textColumns.contains(column);
    String number = options.decimalComma ? bare.replace(',', '.') : bare;
    if (NUMBER.matcher(number).matches() && !(options.decimalComma && bare.contains("."))) {
      if (!options.textColumns.contains(column)) {
        numberNotes.addTypedNumber(column, type, bare);
      }
      if (asText) {
        return cell;
      }
      numberNotes.addNumber(column, bare);
      return new Json.Digits(number);
    }
    if (!asText && BOOLEAN.matcher(bare).matches()) {
      return Boolean.parseBoolean(bare);
    }
    if (type instanceof FieldType.Numeric) {
      numberNotes.requireUnformatted(column, bare);
    } else if (!asText && type instanceof FieldType.Other) {
      numberNotes.addString(column, bare);
    }
    return cell;
  }

  /// Concatenated files have byte-order marks at the start of later rows.
  private static byte[] withoutMark(byte[] row) {
    boolean marked =
        row.length >= 3 && row[0] == (byte) 0xef && row[1] == (byte) 0xbb && row[2] == (byte) 0xbf;
    return marked ? Arrays.copyOfRange(row, 3, row.length) : row;
  }
}
