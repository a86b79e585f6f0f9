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
  private static final int FIRST_FRAME = 64;
  private static final int SECOND_FRAME = FIRST_FRAME + 4096;

  @TempDir private Path directory;

  /// File 1 has a group of two sectors, and then a group from its earlier use. File 2 has the rest
  /// of the second append.
  @BeforeEach
  void writeJournal() throws IOException {
    ByteBuffer file = ByteBuffer.allocate(3 * 4096);
    file.putInt(0, 0x424A_4752).putLong(24, 64 << 20).putInt(32, 64 + 4096 + 104);
    file.putLong(FIRST_FRAME + 16, 1).putLong(FIRST_FRAME + 24, 10).putInt(FIRST_FRAME + 60, 4030);
    file.putLong(SECOND_FRAME + 16, 1).putLong(SECOND_FRAME + 24, 20).putInt(SECOND_FRAME + 56, 2);
    file.putInt(SECOND_FRAME + 60, 2 << 24 | 40);
    file.putInt(8192, 0x424A_4752).putLong(8192 + 24, 8192).putInt(8192 + 32, 128);
    Files.write(path(1), file.array());
    ByteBuffer next = ByteBuffer.allocate(4096);
    next.putInt(0, 0x424A_4752).putLong(24, 128 << 20).putInt(32, 64 + 104);
    next.put(FIRST_FRAME, file, SECOND_FRAME, 64).putInt(FIRST_FRAME + 60, 1 << 24 | 40);
    Files.write(path(2), next.array());
  }

  @Test
  void aFlipInALaterFrameMarksItsAppend() throws IOException {
    assertThat(JournalFrames.read(path(2), FIRST_FRAME + 70))
        .extracting(Frame::flipped)
        .containsExactly(false, true);
  }

  @Test
  void listsEachAppendOnceAndNoneFromAFilesEarlierUse() throws IOException {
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
    return JournalFrames.read(path(1), flipped);
  }

  private Path path(int number) {
    return directory.resolve("%020d".formatted(number));
  }
}
