package barnabas.broker.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that connections which compete for a small budget all make progress.
final class FrameReaderTest {
  private static final int BUDGET_BYTES = 1 << 20;
  private static final int CONNECTIONS = 20;
  private static final int FRAMES = 4;

  private final BufferPool pool = new BufferPool(BUDGET_BYTES);

  @ParameterizedTest
  @ValueSource(ints = {10_000, 80_000, 300_000, 900_000, 1_500_000})
  void pipelinedFramesAllArriveWhenMemoryIsShort(int frameBytes) {
    ByteBuffer stream = ByteBuffer.allocate(FRAMES * (Integer.BYTES + frameBytes));
    for (int i = 0; i < FRAMES; i++) {
      stream.putInt(i * (Integer.BYTES + frameBytes), frameBytes);
    }
    List<Connection> connections =
        Stream.generate(() -> new Connection(stream.duplicate())).limit(CONNECTIONS).toList();

    for (boolean progressed = true; progressed; ) {
      progressed = false;
      for (Connection connection : connections) {
        progressed |= connection.read();
      }
    }

    assertThat(connections).allSatisfy(each -> assertThat(each.reader.given()).isEqualTo(FRAMES));
    assertThat(pool.takenBytes()).isZero();
  }

  /// A socket that always has more bytes, and whose requests complete after each read.
  private final class Connection {
    private final ByteBuffer unread;
    private final FrameReader reader = new FrameReader(pool, Integer.MAX_VALUE, () -> {});

    Connection(ByteBuffer unread) {
      this.unread = unread;
    }

    /// @return whether bytes were read
    boolean read() {
      parse();
      if (reader.isWaiting() || !unread.hasRemaining()) {
        return false;
      }
      ByteBuffer target = reader.target();
      assertThat(target.hasRemaining()).isTrue();
      int count = Math.min(target.remaining(), unread.remaining());
      target.put(unread.slice(unread.position(), count));
      unread.position(unread.position() + count);
      parse();
      return true;
    }

    private void parse() {
      List<Chunk> held = new ArrayList<>();
      while (reader.next(false) != null) {
        held.add(reader.holdChunk());
      }
      held.forEach(Chunk::release);
      reader.rest();
    }
  }
}
