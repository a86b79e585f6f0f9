package barnabas.tools.records;

import barnabas.admin.text.ToolFailure;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Splits CSV rows (RFC 4180) into fields, as bytes. A quoted field may contain separators, line
/// breaks and doubled quotes.
final class QuotedFields {

  private static final byte QUOTE = '"';

  /// The fields of a row.
  ///
  /// @throws ToolFailure if a quote is misplaced
  static List<ByteBuffer> of(byte[] row, ByteBuffer separator) {
    var fields = new ArrayList<ByteBuffer>();
    int at = 0;
    while (true) {
      var field = new ByteArrayOutputStream();
      if (at < row.length && row[at] == QUOTE) {
        at = quoted(row, at + 1, field);
      } else {
        while (at < row.length && !isAt(row, at, separator)) {
          field.write(row[at++]);
        }
      }
      fields.add(ByteBuffer.wrap(field.toByteArray()));
      if (at == row.length) {
        return fields;
      }
      if (!isAt(row, at, separator)) {
        throw new ToolFailure(
            "field %d has text after its closing quote; write a quote inside a field twice"
                .formatted(fields.size()));
      }
      at += separator.remaining();
    }
  }

  /// Whether a quoted field is still open after a line. In a field that does not begin with a
  /// quote, a quote is an ordinary character.
  ///
  /// @param open whether one was open before the line
  static boolean isOpen(byte[] line, ByteBuffer separator, boolean open) {
    boolean now = open;
    boolean plain = false;
    int at = 0;
    while (at < line.length) {
      if (!now && isAt(line, at, separator)) {
        plain = false;
        at += separator.remaining();
      } else if (line[at++] == QUOTE && !plain) {
        now = !now;
      } else {
        plain = !now;
      }
    }
    return now;
  }

  /// Copies a field up to its closing quote, and returns the position after that quote.
  private static int quoted(byte[] row, int from, ByteArrayOutputStream field) {
    for (int at = from; at < row.length; at++) {
      if (row[at] != QUOTE) {
        field.write(row[at]);
      } else if (at + 1 < row.length && row[at + 1] == QUOTE) {
        field.write(QUOTE);
        at++;
      } else {
        return at + 1;
      }
    }
    throw new ToolFailure("a quoted field does not end");
  }

  /// Whether the separator begins at this position.
  static boolean isAt(byte[] row, int at, ByteBuffer separator) {
    int length = separator.remaining();
    return at + length <= row.length
        && row[at] == separator.get(0)
        && ByteBuffer.wrap(row, at, length).equals(separator);
  }

  private QuotedFields() {}
}
