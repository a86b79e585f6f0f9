package barnabas.broker.session;

import barnabas.wire.Frame;
import barnabas.wire.Payload;
import barnabas.wire.ResponseHeader;
import barnabas.wire.ResponseMessage;
import barnabas.wire.Writer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The pool of one loop's response buffers. A buffer is in use from encoding until its last byte is
/// sent. Owned by its loop.
public final class WriterPool {
  static final int BYTES = 2 << 10;
  private static final int SIZES = 13;

  private final BufferCache bufferCache;
  private final long bytesMax;
  private long lentBytes;

  /// This loop's part of the [LargeResponseMemory], which is included in `lentBytes`.
  private long largeBytes;

  private @Nullable LargeRequests largeRequests;

  /// @param bytesMax the memory limit for all unsent responses
  public WriterPool(long bytesMax) {
    this.bytesMax = bytesMax;
    this.bufferCache = new BufferCache(BYTES, 1, SIZES, bytesMax / 4);
  }

  /// The frame of a response.
  ///
  /// @param owner gets its memory when the last piece of it is released, and is to [#giveBack] it
  List<Payload> frame(
      ResponseHeader header, ResponseMessage message, short version, Consumer<ByteBuffer> owner) {
    Writer out = new Writer(bufferCache.take(BYTES), this::larger, owner);
    List<Payload> frame = Frame.response(out, header, message, version);
    lentBytes += out.capacity();
    return frame;
  }

  /// Memory of all answers that have not left.
  public long lentBytes() {
    return lentBytes;
  }

  /// Whether so many bytes are unsent that slow readers should get no more.
  boolean isShort() {
    return lentBytes > bytesMax / 2;
  }

  /// Whether more waits to be sent than may.
  boolean isOverfull() {
    return lentBytes > bytesMax;
  }

  /// The same, unless the excess is due to these bytes of one connection.
  boolean isOverfullWithout(long bytes) {
    return isOverfull() && (bytes == 0 || lentBytes - largeBytes - bytes > bytesMax / 2);
  }

  void giveBack(ByteBuffer memory) {
    lentBytes -= memory.capacity();
    bufferCache.put(memory);
  }

  long bytesMax() {
    return bytesMax;
  }

  /// Null on a controller listener.
  @Nullable LargeRequests largeRequests() {
    return largeRequests;
  }

  void setLargeRequests(LargeRequests queue) {
    largeRequests = queue;
  }

  void setLargeBytes(long bytes) {
    lentBytes += bytes - largeBytes;
    largeBytes = bytes;
  }

  /// A buffer for a large response, which [LargeResponseMemory] has counted.
  ByteBuffer take(int bytes) {
    return bufferCache.take(bytes);
  }

  /// Pools the buffer of a large response.
  void keep(ByteBuffer memory) {
    bufferCache.put(memory);
  }

  /// Drops memory that has been unused for a while. Returns whether the next call may drop more.
  boolean trim() {
    return bufferCache.trim();
  }

  private ByteBuffer larger(ByteBuffer full, int bytesMin) {
    ByteBuffer larger = bufferCache.take(bytesMin).put(full.flip());
    bufferCache.put(full);
    return larger;
  }
}
