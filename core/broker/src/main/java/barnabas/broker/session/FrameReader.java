package barnabas.broker.session;

import barnabas.wire.ApiKey;
import barnabas.wire.Reader;
import barnabas.wire.RequestHeader;
import barnabas.world.Invariant;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Splits a connection's bytes into frames, each prefixed by a four-byte length. Owned by its
/// session.
///
/// Frames are slices of the chunk that they were read into. Only the start of a frame that does not
/// fit is copied, to a larger chunk that grows with the bytes received, so that a declared length
/// alone allocates nothing.
final class FrameReader {
  private static final int LENGTH_BYTES = 4;

  /// The shortest request: API key, version and correlation id.
  private static final int FRAME_BYTES_MIN = 8;

  private static final int ROOM_BYTES_MIN = 4 << 10;
  private static final int GROWTH = 4;

  private final Runnable granted;
  private BufferPool pool;
  private int frameBytesMax;
  private @Nullable Chunk chunk;
  private int parsed;
  private int promisedBytes;
  private boolean favoured;
  private long given;
  private int largestFrameBytes;
  private int lastFrameBytes;
  private boolean waiting;
  private boolean closed;

  /// @param granted called when a frame that waited for memory may continue
  FrameReader(BufferPool pool, int frameBytesMax, Runnable granted) {
    this.pool = pool;
    this.frameBytesMax = frameBytesMax;
    this.granted = granted;
  }

  /// Switches to another pool and another limit, between two frames.
  void continueWith(BufferPool nextPool, int nextFrameBytesMax) {
    assert !waiting && promisedBytes == 0 : "a frame is growing";
    pool = nextPool;
    frameBytesMax = nextFrameBytesMax;
  }

  /// The buffer for the next read. It always has space, unless the reader [#isWaiting].
  ByteBuffer target() {
    if (chunk == null) {
      chunk = pool.first(lastFrameBytes);
      parsed = 0;
    }
    return chunk.bytes;
  }

  /// The next whole frame, which the caller holds with [#holdChunk] while it needs it; null if more
  /// bytes must arrive first.
  ///
  /// @param bare whether it is a SASL token, which has no header and may be empty
  /// @throws MalformedFrameException if the length is invalid, or there is no memory for it
  @Nullable ByteBuffer next(boolean bare) {
    Chunk current = chunk;
    if (current == null || waiting) {
      return null;
    }
    int available = current.bytes.position() - parsed;
    if (available < LENGTH_BYTES) {
      settle(current, available);
      return null;
    }
    int frameBytes = current.bytes.getInt(parsed);
    int frameBytesMin = bare ? 0 : FRAME_BYTES_MIN;
    if (frameBytes < frameBytesMin || frameBytes > frameBytesMax) {
      throw MalformedFrameException.ofLength(frameBytes, frameBytesMin, frameBytesMax);
    }
    if (available - LENGTH_BYTES < frameBytes) {
      makeSpace(current, available, LENGTH_BYTES + frameBytes);
      return null;
    }
    ByteBuffer frame = current.bytes.slice(parsed + LENGTH_BYTES, frameBytes);
    favoured = false;
    parsed += LENGTH_BYTES + frameBytes;
    given++;
    lastFrameBytes = frameBytes;
    largestFrameBytes = Math.max(largestFrameBytes, frameBytes);
    return frame;
  }

  /// The chunk of the frame that [#next] gave last, held once more for its reader.
  Chunk holdChunk() {
    Chunk current = Objects.requireNonNull(chunk, "a frame has a chunk");
    current.hold();
    return current;
  }

  /// Whether a frame has begun and not ended, but for the newest `count` bytes.
  boolean inFrame(int count) {
    return chunk != null && chunk.bytes.position() - count > parsed;
  }

  /// The number of frames returned so far.
  long given() {
    return given;
  }

  /// Whether memory for a large frame has to be waited for.
  boolean isWaiting() {
    return waiting;
  }

  /// Releases a fully consumed chunk, since the next bytes may take long to arrive.
  void rest() {
    Chunk current = chunk;
    if (current != null && !waiting && current.bytes.position() == parsed) {
      current.release();
      chunk = null;
    }
  }

  /// Whether [#unread] is all of its state, and has at most this size.
  boolean isMovable(int unreadBytesMax) {
    return !waiting
        && promisedBytes == 0
        && (chunk == null || chunk.bytes.position() - parsed <= unreadBytesMax);
  }

  /// A copy of the bytes after the last frame that was returned.
  ByteBuffer unread() {
    if (chunk == null) {
      return ByteBuffer.allocate(0);
    }
    int count = chunk.bytes.position() - parsed;
    return ByteBuffer.allocate(count).put(0, chunk.bytes, parsed, count);
  }

  /// Begins with the [#unread] bytes of another reader.
  void beginWith(ByteBuffer unread) {
    Invariant.check(chunk == null, "inherited bytes must precede received ones", this);
    if (unread.hasRemaining()) {
      chunk = pool.take(unread.remaining());
      chunk.bytes.put(unread);
    }
  }

  /// Releases the received bytes. Frames that were already returned stay valid.
  void close() {
    closed = true;
    if (chunk != null) {
      chunk.release();
      chunk = null;
    }
    giveUpPromise();
  }

  /// An ApiVersions header of an unknown version may have any format after its first eight bytes
  /// (KIP-511).
  static RequestHeader header(ApiKey key, ByteBuffer frame, Reader reader) {
    short version = frame.getShort(2);
    if (key == ApiKey.API_VERSIONS && !key.serves(version)) {
      return new RequestHeader(key.id(), version, frame.getInt(4), null);
    }
    return RequestHeader.read(reader);
  }

  private void giveUpPromise() {
    if (promisedBytes > 0) {
      int unused = promisedBytes;
      promisedBytes = 0;
      if (favoured) {
        pool.favoursNobody();
      }
      pool.unused(unused);
    }
  }

  /// Releases a chunk with nothing left to read, so that an idle connection holds no memory.
  private void settle(Chunk current, int available) {
    boolean used = current.freeBytes() < Math.min(ROOM_BYTES_MIN, current.bytes.capacity() / 4);
    if (available == 0 && (current.heldOnce() || used)) {
      current.release();
      chunk = null;
    } else if (used) {
      moveTo(pool.first(lastFrameBytes), current, available);
    }
  }

  private void makeSpace(Chunk current, int available, int needed) {
    if (parsed + needed <= current.bytes.capacity()) {
      return;
    }
    if (needed <= BufferPool.SMALL_BYTES && !pool.isShort() && promisedBytes == 0) {
      moveTo(pool.take(BufferPool.SMALL_BYTES), current, available);
    } else if (current.freeBytes() == 0 || needed <= trustedBytes()) {
      grow(current, available, needed);
    }
  }

  /// Moves the frame to a larger chunk. The steps are counted back from the frame's size, so that
  /// the last two chunks, which exist at the same time, are as small as possible.
  private void grow(Chunk current, int available, int needed) {
    int bytes = needed;
    while (bytes > Math.max((long) GROWTH * available, trustedBytes())) {
      bytes = Math.ceilDiv(bytes, GROWTH);
    }
    if (promisedBytes > 0) {
      bytes = promisedBytes;
      promisedBytes = 0;
      pool.redeem(bytes);
    } else if (!favoured) {
      switch (pool.grow(bytes, this::mayGrow)) {
        case GRANTED -> {}
        case FAVOURED -> favoured = true;
        case LATER -> {
          waiting = true;
          return;
        }
      }
    }
    Chunk larger = takeOrRefuse(bytes, current, needed);
    // The start of the next frame would keep the chunk taken while that frame waits for memory.
    larger.bytes.limit(Math.min(needed, larger.bytes.capacity()));
    larger.favour(favoured);
    if (favoured) {
      current.favour(false);
    }
    moveTo(larger, current, available);
  }

  /// Each loop may exceed its budget by one frame, and together they can exceed the JVM's limit.
  private Chunk takeOrRefuse(int bytes, Chunk current, int needed) {
    try {
      return pool.take(bytes);
    } catch (OutOfMemoryError exhausted) {
      if (favoured && !current.isFavoured()) {
        pool.favoursNobody();
      }
      throw MalformedFrameException.ofMemory(needed - LENGTH_BYTES, exhausted);
    }
  }

  /// The memory that this connection may get at once, because it has sent a complete frame of that
  /// size before.
  private int trustedBytes() {
    return (int) Math.min(2L * largestFrameBytes, Integer.MAX_VALUE);
  }

  private void moveTo(Chunk target, Chunk current, int available) {
    target.bytes.put(0, current.bytes, parsed, available).position(available);
    current.release();
    chunk = target;
    parsed = 0;
  }

  private void mayGrow(int bytes, boolean asFavoured) {
    waiting = false;
    favoured = asFavoured;
    promisedBytes = bytes;
    if (closed) {
      giveUpPromise();
    } else {
      granted.run();
    }
  }
}
