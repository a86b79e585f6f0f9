package barnabas.record;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A sequential reader of uncompressed record bytes, backed by one buffer or by a sliding window
/// over a stream. Not thread-safe.
final class RecordInput implements AutoCloseable {

  private final ByteBuffer window;
  private final @Nullable InputStream stream;
  private final byte @Nullable [] array;
  private final int arrayOffset;
  private int at;
  private int limit;
  private long windowStart;

  private RecordInput(ByteBuffer window, @Nullable InputStream stream) {
    this.window = window;
    this.stream = stream;
    this.array = window.hasArray() ? window.array() : null;
    this.arrayOffset = window.hasArray() ? window.arrayOffset() : 0;
    this.at = window.position();
    this.limit = window.limit();
  }

  /// The bytes of `whole` from its position to its limit, which don't change.
  static RecordInput of(ByteBuffer whole) {
    return new RecordInput(whole, null);
  }

  /// The records of a batch, decompressed through a window of constant size if they are compressed.
  ///
  /// @param bytes the bytes after the batch's header
  /// @param bytesMax how far decompression may go
  static RecordInput of(Compression compression, ByteInput bytes, long bytesMax) {
    try {
      ByteBuffer plain = compression == Compression.NONE ? bytes.whole() : null;
      if (plain != null) {
        return new RecordInput(plain, null);
      }
      InputStream stream = compression.decompressing(bytes, bytesMax);
      return new RecordInput(ByteBuffer.allocate(Compression.PIECE_BYTES).limit(0), stream);
    } catch (IOException e) {
      throw damaged(e);
    }
  }

  /// Bytes read so far, and those before the buffer's position.
  long position() {
    return windowStart + at;
  }

  /// Bytes left in the one buffer.
  int remaining() {
    return limit - at;
  }

  boolean atEnd() {
    return at == limit && !fill();
  }

  byte int8() {
    if (at == limit && !fill()) {
      throw new MalformedBatchException("the last record is truncated");
    }
    return byteAt(at++);
  }

  /// A zigzag number of at most 32 bits.
  int varint() {
    if (at < limit) {
      byte b = byteAt(at);
      if (b >= 0) {
        at++;
        return (b >>> 1) ^ -(b & 1);
      }
    }
    return longVarint();
  }

  /// A zigzag number of at most 64 bits.
  long varlong() {
    if (at < limit) {
      byte b = byteAt(at);
      if (b >= 0) {
        at++;
        return (b >>> 1) ^ -(b & 1);
      }
    }
    return longVarlong();
  }

  /// Avoids a virtual call, since a broker reads from several classes of buffers.
  private byte byteAt(int index) {
    return array == null ? window.get(index) : array[arrayOffset + index];
  }

  private int longVarint() {
    long bits = 0;
    for (int shift = 0; shift < 35; shift += 7) {
      byte b = int8();
      bits |= (long) (b & 0x7f) << shift;
      if (b >= 0) {
        if (bits >>> 32 != 0) {
          break;
        }
        int unsigned = (int) bits;
        return (unsigned >>> 1) ^ -(unsigned & 1);
      }
    }
    throw new MalformedBatchException("a varint in a record exceeds 32 bits");
  }

  private long longVarlong() {
    long bits = 0;
    for (int shift = 0; shift < 70; shift += 7) {
      byte b = int8();
      if (shift == 63 && b > 1) {
        break;
      }
      bits |= (long) (b & 0x7f) << shift;
      if (b >= 0) {
        return (bits >>> 1) ^ -(bits & 1);
      }
    }
    throw new MalformedBatchException("a varlong in a record exceeds 64 bits");
  }

  /// The next bytes as a slice of the one buffer.
  ByteBuffer take(int count) {
    if (stream != null || count < 0 || count > limit - at) {
      throw new MalformedBatchException(
          "a field declares " + count + " bytes, but " + (limit - at) + " are left");
    }
    ByteBuffer slice = window.slice(at, count);
    at += count;
    return slice;
  }

  /// Skips bytes.
  void skip(int count) {
    if (count < 0) {
      throw new MalformedBatchException("negative length " + count + " in a record");
    }
    int left = count;
    while (left > limit - at) {
      left -= limit - at;
      at = limit;
      if (!fill()) {
        throw new MalformedBatchException(
            "the records are truncated: " + left + " bytes are missing");
      }
    }
    at += left;
  }

  /// Consumes bytes and passes them to `pieces`, in slices that are valid only during the call.
  void show(int count, Consumer<ByteBuffer> pieces) {
    int left = count;
    while (left > 0) {
      if (at == limit && !fill()) {
        throw new MalformedBatchException(
            "the records are truncated: " + left + " bytes are missing");
      }
      int piece = Math.min(left, limit - at);
      pieces.accept(window.slice(at, piece));
      at += piece;
      left -= piece;
    }
  }

  /// Copies at most `count` of the next bytes, and returns how many it copied.
  int copy(int count, RecordOutput target) {
    if (at == limit && !fill()) {
      throw new MalformedBatchException(
          "the records are truncated: " + count + " bytes are missing");
    }
    int piece = Math.min(count, limit - at);
    target.bytes(window, at, piece);
    at += piece;
    return piece;
  }

  /// Gets more bytes into the window, all of which were read; false at the end.
  private boolean fill() {
    if (stream == null) {
      return false;
    }
    try {
      int count = stream.read(window.array(), 0, window.capacity());
      if (count <= 0) {
        return false;
      }
      windowStart += limit;
      window.limit(count);
      at = 0;
      limit = count;
      return true;
    } catch (IOException e) {
      throw damaged(e);
    }
  }

  /// Releases the codec's resources.
  @Override
  public void close() {
    if (stream != null) {
      try {
        stream.close();
      } catch (IOException e) {
        throw damaged(e);
      }
    }
  }

  private static MalformedBatchException damaged(IOException cause) {
    return new MalformedBatchException("the records can't be read: " + cause.getMessage(), cause);
  }
}
