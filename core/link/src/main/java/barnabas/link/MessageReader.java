package barnabas.link;

import barnabas.wire.Frame;
import barnabas.wire.MalformedMessageException;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Cuts a stream into messages, each with its length in front. Owned by its link. Its own memory
/// grows with the bytes that have come, not with a declared length.
final class MessageReader {
  private static final int INPUT_BYTES = 4 << 10;
  private static final int GROWTH = 4;

  private final ByteBuffer input = ByteBuffer.allocate(INPUT_BYTES);
  private final IntFunction<@Nullable ByteBuffer> memory;
  private int consumed;
  private @Nullable ByteBuffer begun;
  private int length;

  /// @param memory see [LinkHandler#memory]
  MessageReader(IntFunction<@Nullable ByteBuffer> memory) {
    this.memory = memory;
  }

  /// Where the next bytes go: the rest of a long message is read into its own memory.
  ByteBuffer room() {
    if (begun == null) {
      input.flip().position(consumed);
      consumed = 0;
      return input.compact();
    }
    if (!begun.hasRemaining()) {
      int grown = (int) Math.min(length, (long) GROWTH * begun.capacity());
      begun = ByteBuffer.allocate(grown).put(begun.flip());
    }
    return begun;
  }

  /// The next whole message, or null if more bytes must come.
  @Nullable ByteBuffer next(int lengthMax) {
    if (begun == null && input.position() - consumed >= Frame.LENGTH_BYTES) {
      begun = begin(lengthMax);
    }
    ByteBuffer message = begun;
    if (message == null || message.position() < length) {
      return null;
    }
    begun = null;
    return message.flip();
  }

  private ByteBuffer begin(int lengthMax) {
    length = input.getInt(consumed);
    consumed += Frame.LENGTH_BYTES;
    if (length < 1 || length > lengthMax) {
      throw new MalformedMessageException(
          "a message of " + length + " bytes; the limit is " + lengthMax);
    }
    ByteBuffer message = memory.apply(length);
    if (message == null) {
      message = ByteBuffer.allocate(Math.min(length, GROWTH * INPUT_BYTES));
    }
    int there = Math.min(length, input.position() - consumed);
    message.put(0, input, consumed, there).position(there);
    consumed += there;
    return message;
  }
}
