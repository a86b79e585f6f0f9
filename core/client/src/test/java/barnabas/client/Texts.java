package barnabas.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;

/// Text as bytes and back.
final class Texts {

  private Texts() {}

  static ByteBuffer bytes(String text) {
    return UTF_8.encode(text);
  }

  static String text(ByteBuffer bytes) {
    return bytes == null ? null : UTF_8.decode(bytes.duplicate()).toString();
  }

  /// The values of numbered records.
  static List<String> names(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> "r" + i).toList();
  }
}
