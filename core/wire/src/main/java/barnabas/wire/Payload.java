package barnabas.wire;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Bytes that are part of a message but are not copied into it: a buffer, a region of a file, or a
/// sequence of those.
///
/// The codec needs only the size. The sender decides how the bytes reach the socket, so that a
/// fetched file slice can be sent with `sendfile`.
public interface Payload {

  /// Number of bytes, never negative.
  int size();

  /// Notifies the owner that these bytes are no longer needed. Called exactly once by the code that
  /// sent or dropped the payload, on the loop that it was handed to.
  default void release() {}

  /// The buffers and file regions that it consists of, in order. Releasing each of them releases
  /// the payload.
  default List<Payload> parts() {
    return List.of(this);
  }

  /// A payload of at least one buffer or file region.
  static Payload of(List<Payload> parts) {
    return parts.size() == 1 ? parts.getFirst() : new Sequence(parts);
  }

  /// An in-memory payload without a release callback.
  static Payload of(ByteBuffer bytes) {
    return new Memory(bytes, null);
  }

  /// An in-memory payload with a release callback.
  static Payload of(ByteBuffer bytes, Runnable whenReleased) {
    return new Memory(bytes, whenReleased);
  }

  /// Bytes in memory: the buffer's position to its limit. Readers work on a duplicate.
  record Memory(ByteBuffer bytes, @Nullable Runnable whenReleased) implements Payload {
    @Override
    public int size() {
      return bytes.remaining();
    }

    @Override
    public void release() {
      if (whenReleased != null) {
        whenReleased.run();
      }
    }
  }

  /// Several payloads, one after the other.
  record Sequence(List<Payload> parts) implements Payload {
    @Override
    public int size() {
      int size = 0;
      for (Payload part : parts) {
        size += part.size();
      }
      return size;
    }

    @Override
    public void release() {
      parts.forEach(Payload::release);
    }
  }
}
