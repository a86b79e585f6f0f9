package barnabas.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Between the buffers of messages and the arrays that cryptography takes.
public final class Bytes {

  /// What remains in a buffer, whose position stays.
  public static byte[] copy(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(buffer.position(), bytes);
    return bytes;
  }

  /// The text, null if the bytes are not UTF-8. Were malformed ones replaced, different passwords
  /// would become the same.
  static @Nullable String text(byte[] bytes) {
    String text = new String(bytes, UTF_8);
    return Arrays.equals(text.getBytes(UTF_8), bytes) ? text : null;
  }

  private Bytes() {}
}
