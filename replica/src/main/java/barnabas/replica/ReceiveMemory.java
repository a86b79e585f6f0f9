package barnabas.replica;

import java.nio.ByteBuffer;

/// The memory in which records arrive from leaders, and stay until their logs have written them.
/// Owned by the followers' loop.
final class ReceiveMemory {
  static final int WINDOW_BYTES_MIN = 256 << 10;
  static final int WINDOW_BYTES_MAX = 8 << 20;

  private final ClusterAccess pool;
  private final Runnable freed;
  private long takenBytes;

  /// @param freed called when memory has come back
  ReceiveMemory(ClusterAccess pool, Runnable freed) {
    this.pool = pool;
    this.freed = freed;
  }

  /// How many bytes each of so many leaders may send; none while the disks are too far behind.
  int windowBytes(int leaders) {
    long freeBytes = pool.memoryBytesMax() - takenBytes;
    return freeBytes <= 0 ? 0 : Math.clamp(freeBytes / leaders, WINDOW_BYTES_MIN, WINDOW_BYTES_MAX);
  }

  /// Memory for one message, held once.
  Lease take(int bytes) {
    ByteBuffer memory = pool.takeMemory(bytes).limit(bytes);
    takenBytes += memory.capacity();
    return new Lease(memory);
  }

  /// A message's memory, and how many still read it.
  final class Lease {
    private final ByteBuffer bytes;
    private int holders = 1;

    private Lease(ByteBuffer bytes) {
      this.bytes = bytes;
    }

    ByteBuffer bytes() {
      return bytes;
    }

    /// Adds a holder, who runs the result when it is done.
    Runnable hold() {
      holders++;
      return this::release;
    }

    void release() {
      if (holders == 0) {
        throw new IllegalStateException("released more often than held");
      }
      if (--holders == 0) {
        takenBytes -= bytes.capacity();
        pool.returnMemory(bytes);
        freed.run();
      }
    }
  }
}
