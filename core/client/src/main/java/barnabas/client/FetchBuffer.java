package barnabas.client;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The memory for a reader's fetch responses, one at a time. It is reused, since the garbage of a
/// long scan would pause a broker that runs in the same process. Owned by the admin's loop.
public final class FetchBuffer {
  private static final int REUSED_BYTES_MAX = 4 << 20;

  private final long responseBytesMax;
  private ByteBuffer buffer = ByteBuffer.allocate(0);
  private boolean hasRefused;

  /// @param responseBytesMax a larger response fails its fetch, and all later ones, with
  ///   MESSAGE_TOO_LARGE
  public FetchBuffer(long responseBytesMax) {
    this.responseBytesMax = responseBytesMax;
  }

  boolean hasRefused() {
    return hasRefused;
  }

  boolean admits(int bytes) {
    hasRefused |= bytes > responseBytesMax;
    return bytes <= responseBytesMax;
  }

  @Nullable ByteBuffer memory(int bytes) {
    if (bytes > REUSED_BYTES_MAX) {
      return null;
    } else if (bytes > buffer.capacity()) {
      buffer = ByteBuffer.allocate(bytes + bytes / 8);
    }
    return buffer.slice(0, bytes);
  }
}
