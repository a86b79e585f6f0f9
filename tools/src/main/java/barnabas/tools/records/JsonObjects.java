package barnabas.tools.records;

import barnabas.admin.text.ToolFailure;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Splits a stream into the texts of its JSON objects: one on each line, one on several lines, or
/// the elements of an array of any size. Lines end with LF, CRLF or CR. The texts are not checked.
final class JsonObjects {

  private final ByteLines in;
  private Place place = Place.OUTSIDE;
  private long line = 1;
  private long startLine = 1;
  private boolean afterReturn;

  /// The position in an array at the top level.
  private enum Place {
    OUTSIDE,
    AFTER_BRACKET,
    AFTER_ELEMENT,
    AFTER_COMMA
  }

  JsonObjects(ByteLines in) {
    this.in = in;
  }

  /// The line in which the last object, or the last error, begins.
  long startLine() {
    return startLine;
  }

  /// The next object, or null at the end.
  ///
  /// @throws ToolFailure if an array is malformed or does not end, or an object is too long
  byte @Nullable [] next() throws IOException {
    for (int next = read(); next >= 0; next = read()) {
      if (next == ' ' || next == '\t' || next == '\n') {
        continue;
      }
      startLine = line;
      if (next == '[' && place == Place.OUTSIDE) {
        place = Place.AFTER_BRACKET;
      } else if (next == ']' && (place == Place.AFTER_BRACKET || place == Place.AFTER_ELEMENT)) {
        place = Place.OUTSIDE;
      } else if (next == ',' && place == Place.AFTER_ELEMENT) {
        place = Place.AFTER_COMMA;
      } else if (place == Place.OUTSIDE) {
        return text(next);
      } else if (next == '{' && place != Place.AFTER_ELEMENT) {
        place = Place.AFTER_ELEMENT;
        return text(next);
      } else {
        throw new ToolFailure(
            place == Place.AFTER_ELEMENT
                ? "the JSON array lacks a comma after an object"
                : "an element of the JSON array is not a JSON object");
      }
    }
    if (place != Place.OUTSIDE) {
      throw new ToolFailure("the input ends before its JSON array does");
    }
    return null;
  }

  /// Reads up to the closing bracket in an array, and otherwise up to the end of that line.
  private byte[] text(int first) throws IOException {
    var text = new ByteArrayOutputStream();
    int open = 0;
    boolean quoted = false;
    boolean escaped = false;
    // No string spans lines.
    for (int next = first; next >= 0 && !(next == '\n' && (quoted || open <= 0)); next = read()) {
      text.write(next);
      in.check(text.size());
      if (quoted) {
        quoted = escaped || next != '"';
        escaped = !escaped && next == '\\';
      } else if (next == '"') {
        quoted = true;
      } else if (next == '{' || next == '[') {
        open++;
      } else if ((next == '}' || next == ']') && --open == 0 && place != Place.OUTSIDE) {
        break;
      }
    }
    return text.toByteArray();
  }

  /// Returns each line end as one LF.
  private int read() throws IOException {
    int next = in.read();
    if (next == '\n' && afterReturn) {
      next = in.read();
    }
    afterReturn = next == '\r';
    if (afterReturn || next == '\n') {
      line++;
      return '\n';
    }
    return next;
  }
}
