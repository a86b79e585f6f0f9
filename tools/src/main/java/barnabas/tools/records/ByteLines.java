package barnabas.tools.records;

import barnabas.admin.text.ToolFailure;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Splits a stream into lines without decoding it. Lines end with LF or CRLF; the last may have no
/// terminator. A line with a NUL byte is binary, and keeps a trailing CR.
final class ByteLines implements AutoCloseable {

  private static final int BUFFER_BYTES = 64 << 10;

  private final InputStream in;
  private final long lineBytesMax;
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private int from;
  private int to;
  private boolean open;

  /// @param lineBytesMax how long a line may be
  ByteLines(InputStream in, long lineBytesMax) {
    this.in = in;
    this.lineBytesMax = lineBytesMax;
  }

  /// Whether input is available without blocking. A buffered, unterminated line does not count.
  boolean ready() throws IOException {
    return ready('\n');
  }

  /// The same for records that end with another character.
  boolean ready(char last) throws IOException {
    for (int at = from; at < to; at++) {
      if (buffer[at] == last) {
        return true;
      }
    }
    return in.available() > 0;
  }

  /// The next byte, or -1 at the end.
  int read() throws IOException {
    return from < to || fill() ? buffer[from++] & 0xff : -1;
  }

  /// Whether the last line had no newline.
  boolean open() {
    return open;
  }

  /// The next line without its end, or null when there is none.
  ///
  /// @throws ToolFailure if it is too long
  byte @Nullable [] next() throws IOException {
    var line = new ByteArrayOutputStream();
    boolean begun = false;
    while (from < to || fill()) {
      begun = true;
      int end = from;
      while (end < to && buffer[end] != '\n') {
        end++;
      }
      line.write(buffer, from, end - from);
      from = end;
      check(line.size());
      if (end < to) {
        from++;
        open = false;
        return withoutReturn(line.toByteArray());
      }
    }
    open = begun;
    return begun ? line.toByteArray() : null;
  }

  /// @throws ToolFailure if this size exceeds the limit for a record
  void check(long bytes) {
    if (bytes > lineBytesMax) {
      throw new ToolFailure(
          "is longer than %d bytes, too much for this heap; BARNABAS_OPTS=-Xmx4g gives a larger one"
              .formatted(lineBytesMax));
    }
  }

  private static byte[] withoutReturn(byte[] line) {
    int last = line.length - 1;
    if (last < 0 || line[last] != '\r') {
      return line;
    }
    for (byte one : line) {
      if (one == 0) {
        return line;
      }
    }
    return Arrays.copyOf(line, last);
  }

  private boolean fill() throws IOException {
    from = 0;
    to = Math.max(0, in.read(buffer));
    return to > 0;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
