package barnabas.bench.load;

import java.io.IOException;
import java.nio.ByteBuffer;

/// What every good answer to a prepared request looks like: so long, and no error where the
/// protocol has one. Costs the load generator nothing that could be seen.
///
/// @param bytesMin without the length in front
/// @param bytesMax likewise
/// @param errorsAt positions of error codes, ascending
public record Answer(int bytesMin, int bytesMax, int... errorsAt) {

  private static final int LENGTH_BYTES = 4;

  /// Bytes from the length on that [#check] looks at.
  int headBytes() {
    return LENGTH_BYTES + errorsAt[errorsAt.length - 1] + Short.BYTES;
  }

  /// @param in at the answer's length, with its head behind it
  /// @throws IOException if this is no success
  void check(ByteBuffer in) throws IOException {
    int start = in.position();
    int bytes = in.getInt(start);
    if (bytes < bytesMin || bytes > bytesMax) {
      throw new IOException(
          "an answer of %,d bytes, not %,d to %,d".formatted(bytes, bytesMin, bytesMax));
    }
    for (int at : errorsAt) {
      short error = in.getShort(start + LENGTH_BYTES + at);
      if (error != 0) {
        throw new IOException("the broker answered with error " + error);
      }
    }
  }
}
