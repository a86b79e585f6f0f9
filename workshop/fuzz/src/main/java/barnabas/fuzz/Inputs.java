package barnabas.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import barnabas.wire.Writer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/// Splits and joins inputs that have several parts. The parts are delimited by a separator, because
/// almost every mutation would break a length prefix.
final class Inputs {
  private static final String SEPARATOR = "\n--\n";
  private static final int PARTS_MAX = 16;

  private Inputs() {}

  /// At least one part.
  static List<byte[]> split(byte[] input) {
    return Stream.of(new String(input, ISO_8859_1).split(SEPARATOR, PARTS_MAX))
        .map(part -> part.getBytes(ISO_8859_1))
        .toList();
  }

  static byte[] join(List<byte[]> parts) {
    return join(parts.stream().map(part -> new String(part, ISO_8859_1)).toArray(String[]::new));
  }

  static byte[] join(String... parts) {
    return String.join(SEPARATOR, parts).getBytes(ISO_8859_1);
  }

  /// Messages as they travel: each with its length in front.
  static byte[] framed(byte[]... messages) {
    Writer out = new Writer();
    for (byte[] message : messages) {
      out.bytes(ByteBuffer.wrap(message), false);
    }
    return bytes(out.toBuffer());
  }

  static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }
}
