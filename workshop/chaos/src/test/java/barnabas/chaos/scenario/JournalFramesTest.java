package barnabas.chaos.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.chaos.scenario.JournalFrames.Frame;
import barnabas.wire.Uuid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class JournalFramesTest {
  private static final int RING = 8192;
  private static final int GROUP = RING + 8192;
  private static final int FIRST_FRAME = GROUP + 64;

  /// The first frame continues at the ring's beginning.
  private static final int SECOND_FRAME = RING + 64;

  @TempDir private Path directory;

  /// Writes a ring of three sectors. The second sector has a group from an earlier run of the
  /// broker, and the third has a group from the current run.
  @BeforeEach
  void writeJournal() throws IOException {
    ByteBuffer file = ByteBuffer.allocate(RING + 3 * 4096).putLong(24, 7).putLong(32, 3 * 4096);
    file.putInt(RING + 4096, 0x424A_4752).putLong(RING + 4096 + 8, 6).putInt(RING + 4096 + 32, 128);
    file.putInt(GROUP, 0x424A_4752).putLong(GROUP + 8, 7).putInt(GROUP + 32, 64 + 4096 + 104);
    file.putLong(FIRST_FRAME + 16, 1).putLong(FIRST_FRAME + 24, 10).putInt(FIRST_FRAME + 60, 4030);
    file.putLong(SECOND_FRAME + 16, 1).putLong(SECOND_FRAME + 24, 20).putInt(SECOND_FRAME + 56, 2);
    file.putInt(SECOND_FRAME + 40, 40).putInt(SECOND_FRAME + 60, 900);
    Files.write(directory.resolve("journal.ring"), file.array());
  }

  @Test
  void listsTheFramesOfTheLastRun() throws IOException {
    Uuid topic = new Uuid(0, 1);

    assertThat(frames(-1))
        .containsExactly(new Frame(topic + ".0", 10, false), new Frame(topic + ".2", 20, false));
  }

  @Test
  void marksOnlyTheFramesWithinReachOfAFlip() throws IOException {
    assertThat(flipped(FIRST_FRAME - 15)).isEmpty();
    assertThat(flipped(FIRST_FRAME - 14)).containsExactly(10L);
    assertThat(flipped(SECOND_FRAME - 15)).containsExactly(10L);
    assertThat(flipped(SECOND_FRAME - 1)).containsExactly(10L, 20L);
    assertThat(flipped(SECOND_FRAME + 103)).containsExactly(20L);
    assertThat(flipped(SECOND_FRAME + 104)).isEmpty();
  }

  private List<Long> flipped(long position) throws IOException {
    return frames(position).stream().filter(Frame::flipped).map(Frame::baseOffset).toList();
  }

  private List<Frame> frames(long flipped) throws IOException {
    return JournalFrames.read(directory.resolve("journal.ring"), flipped);
  }
}
