package barnabas.sql.engine;

import java.nio.ByteBuffer;
import java.util.Arrays;

/// A batch of encoded results, each a four-byte length followed by [Result#bytes]. Owned by one
/// thread.
public final class ResultBatch {
  private static final int EXPECTED_BYTES_MAX = 1 << 20;

  private ByteBuffer buffer = ByteBuffer.allocate(0);

  /// The size of the batch before, which the next one likely has too.
  private int lastBytes;

  /// @param result of [Result#bytes]
  public void add(byte[] result) {
    int bytes = Integer.BYTES + result.length;
    if (buffer.remaining() < bytes) {
      int capacity = Math.max(2 * buffer.position(), lastBytes + lastBytes / 16) + bytes;
      buffer = ByteBuffer.allocate(capacity).put(buffer.flip());
    }
    buffer.putInt(result.length).put(result);
  }

  public int bytes() {
    return buffer.position();
  }

  /// Returns the batch's bytes and clears it.
  public byte[] take() {
    byte[] taken = Arrays.copyOf(buffer.array(), buffer.position());
    buffer = ByteBuffer.allocate(0);
    lastBytes = Math.min(taken.length, EXPECTED_BYTES_MAX);
    return taken;
  }
}
