package barnabas.host.disk;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.world.Disk.Priority;
import barnabas.world.DiskFile.Range;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A file of the journal has the frames of 128 logs in turn.
final class ScatteredReadsTest {
  private static final int LOGS = 128;
  private static final int FRAME_BYTES = 2 << 10;
  private static final int FILE_BYTES = 4 << 20;

  private final ScatteredReads reads = new ScatteredReads();
  private long loadedBytes;
  private int singleReads;

  @Test
  void theReadersOfAllLogsLoadTheFileOnce() throws IOException {
    for (int log = 0; log < LOGS; log++) {
      read(Priority.BACKGROUND, "a", log);
    }

    assertThat(loadedBytes).isEqualTo(FILE_BYTES);
    assertThat(singleReads).isLessThan(FILE_BYTES / FRAME_BYTES / 16);
  }

  @Test
  void theReaderOfOneLogReadsOnlyItsFramesAlsoBesideTheSorter() throws IOException {
    for (int log = 0; log < LOGS; log++) {
      read(Priority.FLUSH, "a", log);
    }
    loadedBytes = 0;
    singleReads = 0;

    read(Priority.BACKGROUND, "a", 7);
    read(Priority.BACKGROUND, "b", 7);

    assertThat(loadedBytes).isZero();
    assertThat(singleReads).isEqualTo(framesOf(7).size());
  }

  private void read(Priority priority, String path, int log) throws IOException {
    singleReads +=
        IoBudget.with(
                priority, () -> reads.load(path, framesOf(log), each -> loadedBytes += each.size()))
            .size();
  }

  private static List<Range> framesOf(int log) {
    return IntStream.range(0, FILE_BYTES / FRAME_BYTES / LOGS)
        .mapToObj(i -> new Range((i * LOGS + log) * (long) FRAME_BYTES, FRAME_BYTES))
        .toList();
  }
}
