package barnabas.tools.records;

import barnabas.admin.text.Times;
import barnabas.admin.text.ToolFailure;
import barnabas.admin.text.Utf8;
import barnabas.client.ProducerRecord;
import barnabas.record.Header;
import barnabas.tools.output.Json;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses a delimited line into a record, given its fields and their separator. The last field
/// extends to the end of the line, including separators. Keys and values keep the line's bytes.
///
/// @param quoted whether fields use CSV quoting, see [QuotedFields]
/// @param absent the text that stands for a null key or value (a tombstone); null for none
record LineFormat(
    List<Field> fields, ByteBuffer separator, boolean quoted, @Nullable ByteBuffer absent)
    implements LineReader {

  private static final String OTHER_ORDER = "names the fields in another order than --fields does";

  /// A part of a record that a field can hold.
  enum Field {
    TIMESTAMP,
    PARTITION,
    HEADERS,
    KEY,
    VALUE;

    static final Set<String> NAMES = Set.of("timestamp", "partition", "headers", "key", "value");

    private boolean isCalled(String text) {
      return text.strip().equalsIgnoreCase(name());
    }

    static Field named(String name) {
      if (!NAMES.contains(name.strip().toLowerCase(Locale.ROOT))) {
        throw ToolFailure.usage(
            "--fields: '" + name + "' is not timestamp, partition, headers, key or value");
      }
      return valueOf(name.strip().toUpperCase(Locale.ROOT));
    }
  }

  /// @param fields their names with commas between
  /// @param separator with `\t` for a tab
  static LineFormat of(String fields, String separator, @Nullable String absent) {
    var parsed = new ArrayList<Field>();
    for (String name : fields.split(",")) {
      Field field = Field.named(name);
      if (parsed.contains(field)) {
        throw ToolFailure.usage("--fields: " + name + " is listed twice");
      }
      parsed.add(field);
    }
    return new LineFormat(
        List.copyOf(parsed),
        Utf8.bytes(separator(separator)),
        false,
        absent == null ? null : Utf8.bytes(absent));
  }

  /// @param typed with `\t` for a tab
  static String separator(String typed) {
    if (typed.isEmpty()) {
      throw ToolFailure.usage("--separator: is empty");
    }
    return typed.replace("\\t", "\t");
  }

  /// The same format with CSV quoting.
  LineFormat asQuoted() {
    return new LineFormat(fields, separator, true, absent);
  }

  @Override
  public int open(byte[] line, int before) {
    return quoted && QuotedFields.isOpen(line, separator, before > 0) ? 1 : 0;
  }

  @Override
  public @Nullable ProducerRecord record(ProducerRecord usual, byte[] line, long nowMs) {
    if (isEmpty(line) || isSeparatorLine(line)) {
      return null;
    }
    int partition = usual.partition();
    long timestampMs = usual.timestampMs();
    ByteBuffer key = usual.key();
    ByteBuffer value = null;
    List<Header> headers = usual.headers();
    List<ByteBuffer> cells = quoted ? cells(line) : split(line);
    if (cells.size() < fields.size()) {
      throw new ToolFailure(
          "has too few fields: found %d, but --fields names %d, separated by %s (%s)"
              .formatted(cells.size(), fields.size(), Json.of(text(separator)), advice(line)));
    }
    if (isHeading(cells)) {
      return null;
    }
    for (int i = 0; i < fields.size(); i++) {
      ByteBuffer field = cells.get(i);
      switch (fields.get(i)) {
        case TIMESTAMP -> timestampMs = time(bare(field), nowMs);
        case PARTITION -> partition = partition(bare(field));
        case HEADERS -> headers = headers(usual.headers(), text(field));
        case KEY -> key = field.equals(absent) ? null : field;
        case VALUE -> value = field.equals(absent) ? null : field;
      }
    }
    return new ProducerRecord(usual.topic(), partition, timestampMs, key, value, headers);
  }

  /// Whether a line is a blank row to skip. A line of only separators is a record if it can be one.
  private boolean isEmpty(byte[] line) {
    boolean perhaps =
        fields.size() > 1
            && (line.length == 0 || line[0] <= ' ' && line[0] >= 0 || line[0] == separator.get(0));
    if (!perhaps) {
      return false;
    }
    String text = text(ByteBuffer.wrap(line));
    String rest = text.replace(text(separator), "");
    boolean checked = fields.contains(Field.TIMESTAMP) || fields.contains(Field.PARTITION);
    return rest.isBlank() && (checked || rest.length() == text.length());
  }

  /// Whether a line is a spreadsheet's separator declaration, such as `sep=;`.
  private boolean isSeparatorLine(byte[] line) {
    if (!quoted || line.length != 5 || !text(ByteBuffer.wrap(line)).startsWith("sep=")) {
      return false;
    }
    if (line[4] != separator.get(0)) {
      throw new ToolFailure(
          "declares a different separator: give --separator '%c'".formatted(line[4]));
    }
    return true;
  }

  /// What to do about a line that has too few fields.
  private String advice(byte[] line) {
    String text = text(ByteBuffer.wrap(line));
    for (String other : List.of(",", ";", "\t")) {
      if (text.split(other, -1).length >= fields.size()) {
        return "--separator '%s' gives more".formatted(other.replace("\t", "\\t"));
      }
    }
    return "see --separator";
  }

  /// Whether a line is a header row. In unquoted input, `key` and `value` alone may be data.
  private boolean isHeading(List<ByteBuffer> cells) {
    int inPlace = 0;
    int named = 0;
    boolean sure = false;
    for (int i = 0; i < fields.size(); i++) {
      Field field = fieldCalled(cells.get(i));
      named += field == null ? 0 : 1;
      if (field == fields.get(i)) {
        inPlace++;
        sure |= field == Field.TIMESTAMP || field == Field.PARTITION;
      }
    }
    boolean heading = sure || (quoted && named == fields.size());
    if (heading && inPlace < named) {
      throw new ToolFailure(OTHER_ORDER);
    }
    return heading;
  }

  private @Nullable Field fieldCalled(ByteBuffer cell) {
    for (Field field : fields) {
      if (cell.remaining() < 2 * field.name().length() && field.isCalled(text(cell))) {
        return field;
      }
    }
    return null;
  }

  @Override
  public @Nullable String checkOnly(byte[] line) {
    if (text(ByteBuffer.wrap(line)).strip().indexOf('\r') < 0) {
      return null;
    }
    if (fields.size() > 1) {
      throw new ToolFailure(
          "the lines end with carriage returns alone, as old Macs write them; put newlines there:"
              + " tr '\\r' '\\n'");
    }
    return "the input has carriage returns and no newline: it is one record";
  }

  /// A row's fields. Spreadsheets may add empty ones after the last column.
  private List<ByteBuffer> cells(byte[] row) {
    List<ByteBuffer> cells = QuotedFields.of(row, separator);
    for (int i = fields.size(); i < cells.size(); i++) {
      if (cells.get(i).hasRemaining()) {
        throw new ToolFailure(
            "has %d fields, but --fields names only %d; for a JSON object of each row, leave out"
                    .formatted(cells.size(), fields.size())
                + " --fields");
      }
    }
    return cells;
  }

  private List<ByteBuffer> split(byte[] line) {
    var found = new ArrayList<ByteBuffer>();
    int start = 0;
    for (int at = 0; at < line.length && found.size() < fields.size() - 1; at++) {
      if (at >= start && QuotedFields.isAt(line, at, separator)) {
        found.add(ByteBuffer.wrap(line).slice(start, at - start));
        start = at + separator.remaining();
      }
    }
    found.add(ByteBuffer.wrap(line).position(start));
    return found;
  }

  /// Parses headers written as `a=1,b=2`, and appends them to the default headers.
  static List<Header> headers(List<Header> usual, String text) {
    var headers = new ArrayList<>(usual);
    for (String one : text.split(",")) {
      int equals = one.indexOf('=');
      if (equals > 0) {
        String value = one.substring(equals + 1);
        headers.add(new Header(one.substring(0, equals).strip(), Utf8.bytes(value)));
      } else if (!one.isBlank()) {
        throw new ToolFailure("'" + one + "' is not a header: give name=value");
      }
    }
    return List.copyOf(headers);
  }

  /// A time's or partition's text.
  private static String bare(ByteBuffer field) {
    String text = text(field);
    if (text.startsWith("\"")) {
      throw new ToolFailure("has " + text + " in quotes, which --csv removes");
    }
    for (Field other : Field.values()) {
      if (other.isCalled(text)) {
        throw new ToolFailure(OTHER_ORDER);
      }
    }
    return text;
  }

  private long time(String text, long nowMs) {
    return quoted ? Times.ofCell("", text, nowMs) : Times.milliseconds("", text, nowMs);
  }

  private static String text(ByteBuffer field) {
    return StandardCharsets.UTF_8.decode(field.duplicate()).toString();
  }

  /// A partition's number; spreadsheets may have turned 3 into 3.0.
  static int partition(String text) {
    String digits = text.strip().replaceFirst("\\.0+$", "");
    if (digits.matches("\\d{1,9}")) {
      return Integer.parseInt(digits);
    }
    throw new ToolFailure("'" + text + "' is not a partition: give a number from 0");
  }
}
