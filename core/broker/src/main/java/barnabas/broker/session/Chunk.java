package barnabas.broker.session;

import java.nio.ByteBuffer;

/// A reference-counted receive buffer. Owned by its loop.
///
/// The session holds a reference while it reads into the buffer, and each request holds one while
/// it is in flight. After the last release, the buffer returns to its pool.
public final class Chunk {
  final ByteBuffer bytes;
  private final BufferPool pool;
  private int holders = 1;
  private boolean abandoned;
  private boolean favoured;

  Chunk(ByteBuffer bytes, BufferPool pool) {
    this.bytes = bytes;
    this.pool = pool;
  }

  /// One more holder.
  void hold() {
    assert holders > 0 : "a receive buffer was used after its last release";
    holders++;
  }

  /// Releases one reference; the last one returns the buffer to its pool.
  void release() {
    assert holders > 0 : "a chunk was released more often than it was retained";
    if (--holders == 0) {
      pool.giveBack(this, abandoned);
    }
  }

  /// Prevents the memory from being reused, since another component may still read it, such as a
  /// disk with an unfinished write. The garbage collector frees it.
  void abandon() {
    abandoned = true;
  }

  boolean heldOnce() {
    return holders == 1;
  }

  int freeBytes() {
    return bytes.remaining();
  }

  /// Marks it as the one that may go beyond the pool's budget.
  void favour(boolean favour) {
    favoured = favour;
  }

  boolean isFavoured() {
    return favoured;
  }
}
