package barnabas.sql.engine;

import barnabas.world.Invariant;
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
    byte[] taken = Arrays.copyOf(buffer.array(), drain().remaining());
    release();
    return taken;
  }

  /// Clears the batch, and returns a view of its bytes that is valid until the next [#add].
  public ByteBuffer drain() {
    ByteBuffer view = buffer.duplicate().flip();
    lastBytes = Math.min(view.remaining(), EXPECTED_BYTES_MAX);
    buffer.clear();
    return view;
  }

  /// Frees the buffer of an empty batch.
  public void release() {
    Invariant.check(bytes() == 0, "only an empty batch is released", bytes());
    buffer = ByteBuffer.allocate(0);
  }
}
