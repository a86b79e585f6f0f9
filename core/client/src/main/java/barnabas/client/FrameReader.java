package barnabas.client;

import barnabas.wire.MalformedMessageException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Takes bytes as they arrive and gives whole frames, each in memory of its own. Owned by its
/// connection. Memory grows with the bytes received, not with the length that a frame declares.
final class FrameReader {

  /// Answers of more bytes than this are refused.
  static final int FRAME_BYTES_MAX = 512 << 20;

  private static final int LENGTH_BYTES = 4;
  private static final byte TLS_ALERT = 21;
  private static final byte TLS_VERSION = 3;
  private static final int CAPACITY = 16 << 10;

  /// From this size on a frame keeps the memory that it was received in.
  private static final int HANDED_OVER_BYTES = 64 << 10;

  private ByteBuffer input = ByteBuffer.allocate(CAPACITY);

  /// A buffer with room to read into.
  ByteBuffer room() {
    if (!input.hasRemaining()) {
      int needed = Math.max(LENGTH_BYTES + incompleteBytes(), input.capacity() + CAPACITY);
      input = ByteBuffer.allocate(Math.min(2 * input.capacity(), needed)).put(input.flip());
    }
    return input;
  }

  /// The next whole frame without its length, or null if it is not all there yet.
  ///
  /// @param lengthMax what is longer is no frame
  /// @throws MalformedMessageException if no frame has that length
  @Nullable ByteBuffer next(int lengthMax) {
    int available = input.position();
    if (available < LENGTH_BYTES) {
      return null;
    }
    int length = input.getInt(0);
    if (length < 0 || length > lengthMax) {
      throw new MalformedMessageException("a frame of " + length + " bytes");
    }
    if (available - LENGTH_BYTES < length) {
      return null;
    }
    return length >= HANDED_OVER_BYTES ? handedOver(length) : copied(length);
  }

  /// The length of the frame that [#next] waits for; 0 if that is not known yet.
  int incompleteBytes() {
    return input.position() < LENGTH_BYTES ? 0 : input.getInt(0);
  }

  /// Whether the first bytes are those of a TLS alert.
  boolean isTls() {
    return input.get(0) == TLS_ALERT && input.get(1) == TLS_VERSION;
  }

  /// Whether the first bytes are those of an HTTP response.
  boolean isHttp() {
    return input.slice(0, LENGTH_BYTES).equals(StandardCharsets.US_ASCII.encode("HTTP"));
  }

  private ByteBuffer copied(int length) {
    ByteBuffer frame = ByteBuffer.allocate(length);
    frame.put(0, input, LENGTH_BYTES, length);
    input.flip().position(LENGTH_BYTES + length);
    input.compact();
    return frame;
  }

  private ByteBuffer handedOver(int length) {
    ByteBuffer received = input.flip();
    ByteBuffer frame = received.slice(LENGTH_BYTES, length);
    received.position(LENGTH_BYTES + length);
    input = ByteBuffer.allocate(Math.max(CAPACITY, 2 * received.remaining())).put(received);
    return frame;
  }
}
