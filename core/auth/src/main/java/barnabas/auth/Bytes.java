package barnabas.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Conversions from message buffers to byte arrays, and from byte arrays to text.
public final class Bytes {

  /// Copies the remaining bytes of a buffer without changing its position.
  public static byte[] copy(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(buffer.position(), bytes);
    return bytes;
  }

  /// Decodes UTF-8; null if the bytes are malformed. Replacing malformed bytes would make different
  /// passwords equal.
  static @Nullable String text(byte[] bytes) {
    String text = new String(bytes, UTF_8);
    return Arrays.equals(text.getBytes(UTF_8), bytes) ? text : null;
  }

  private Bytes() {}
}
