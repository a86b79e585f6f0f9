package barnabas.process.text;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// An input stream that converts any Unicode encoding to UTF-8 without a byte-order mark. Notepad,
/// Excel and PowerShell write such marks, and UTF-16. Input without a mark passes through
/// unchanged, unless it is known to be text.
public final class Utf8Input extends InputStream {

  private static final int CHUNK_BYTES = 32 << 10;

  /// Stands for any byte but 0: half or a quarter of a letter of ASCII.
  private static final int LETTER = -1;

  /// The byte patterns that identify an encoding, each before its own prefixes. Java 21, which the
  /// testkit targets, has no constants for UTF-32.
  private enum Beginning {
    UTF_32_LE(Charset.forName("UTF-32LE"), 0xff, 0xfe, 0, 0),
    UTF_32_BE(Charset.forName("UTF-32BE"), 0, 0, 0xfe, 0xff),
    UTF_8(StandardCharsets.UTF_8, 0xef, 0xbb, 0xbf),
    UTF_16_LE(StandardCharsets.UTF_16LE, 0xff, 0xfe),
    UTF_16_BE(StandardCharsets.UTF_16BE, 0xfe, 0xff),
    UNMARKED_UTF_32_LE(Charset.forName("UTF-32LE"), LETTER, 0, 0, 0),
    UNMARKED_UTF_32_BE(Charset.forName("UTF-32BE"), 0, 0, 0, LETTER),
    UNMARKED_UTF_16_LE(StandardCharsets.UTF_16LE, LETTER, 0),
    UNMARKED_UTF_16_BE(StandardCharsets.UTF_16BE, 0, LETTER);

    private final Charset charset;
    private final int[] bytes;

    Beginning(Charset charset, int... bytes) {
      this.charset = charset;
      this.bytes = bytes;
    }

    private boolean marked() {
      return compareTo(UNMARKED_UTF_32_LE) < 0;
    }

    /// Whether the shorter of this and the input is the beginning of the other.
    private boolean mayBegin(ByteBuffer input) {
      for (int i = 0; i < Math.min(bytes.length, input.remaining()); i++) {
        byte found = input.get(input.position() + i);
        if (bytes[i] == LETTER ? found == 0 : found != (byte) bytes[i]) {
          return false;
        }
      }
      return true;
    }
  }

  private final InputStream in;
  private final boolean text;
  private final ByteBuffer raw = ByteBuffer.allocate(CHUNK_BYTES).flip();
  private ByteBuffer held = ByteBuffer.allocate(0);
  private @Nullable CharsetDecoder decoder;
  private boolean begun;
  private boolean ended;

  /// @param text whether the input is known to be text, so that zeros beside its first letter mean
  ///   UTF-16 or UTF-32
  public Utf8Input(InputStream in, boolean text) {
    this.in = in;
    this.text = text;
  }

  @Override
  public int read() throws IOException {
    var one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] into, int from, int count) throws IOException {
    if (!begun) {
      begun = true;
      begin();
    }
    CharsetDecoder other = decoder;
    while (other != null && !held.hasRemaining() && !(ended && !raw.hasRemaining())) {
      decode(other);
    }
    ByteBuffer source = other == null ? raw : held;
    if (source.hasRemaining()) {
      int taken = Math.min(count, source.remaining());
      source.get(into, from, taken);
      return taken;
    }
    return ended ? -1 : in.read(into, from, count);
  }

  @Override
  public int available() throws IOException {
    return held.remaining() + raw.remaining() + in.available();
  }

  @Override
  public void close() throws IOException {
    in.close();
  }

  private void begin() throws IOException {
    Beginning beginning = beginning();
    while (beginning != null && raw.remaining() < beginning.bytes.length) {
      fill();
      beginning = beginning();
    }
    if (beginning == null) {
      return;
    }
    if (beginning.marked()) {
      raw.position(raw.position() + beginning.bytes.length);
    }
    if (beginning != Beginning.UTF_8) {
      decoder = beginning.charset.newDecoder();
    }
  }

  /// The first pattern that the input matches, or may match once more bytes arrive.
  private @Nullable Beginning beginning() {
    for (Beginning each : Beginning.values()) {
      if ((text || each.marked())
          && each.mayBegin(raw)
          && !(ended && raw.remaining() < each.bytes.length)) {
        return each;
      }
    }
    return null;
  }

  private void fill() throws IOException {
    raw.compact();
    int count = in.read(raw.array(), raw.position(), raw.remaining());
    raw.position(raw.position() + Math.max(0, count)).flip();
    ended = count < 0;
  }

  private void decode(CharsetDecoder other) throws IOException {
    if (!ended) {
      fill();
    }
    var letters = CharBuffer.allocate(raw.remaining() + 2);
    CoderResult result = other.decode(raw, letters, ended);
    if (result.isError() && letters.position() == 0) {
      throw new IOException(
          "begins as %s, but continues in another encoding"
              .formatted(other.charset().name().replaceFirst("[LB]E$", "")));
    }
    held = StandardCharsets.UTF_8.encode(letters.flip());
  }
}
