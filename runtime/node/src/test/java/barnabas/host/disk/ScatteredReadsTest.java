package barnabas.host.disk;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.world.Disk.Priority;
import barnabas.world.DiskFile.Range;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
  void readingAheadLoadsTheNextFileOnlyForTheReadersOfManyLogs() throws IOException {
    for (int log = 0; log < LOGS; log++) {
      List<Range> frames = framesOf(log);
      IoBudget.with(
          Priority.BACKGROUND, () -> reads.load("a", frames, each -> loadedBytes += each.size()));
    }
    assertThat(loadedBytes).isZero();
    for (int log = 0; log < LOGS; log++) {
      read(Priority.BACKGROUND, "a", log);
    }
    loadedBytes = 0;

    IoBudget.with(
        Priority.BACKGROUND,
        () -> reads.load("b", framesOf(0), each -> loadedBytes += each.size()));

    assertThat(loadedBytes).isGreaterThanOrEqualTo(FILE_BYTES / 2);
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

  @ParameterizedTest
  @ValueSource(ints = {1, 10})
  void theSorterReadsLittleMoreThanTheFramesThatAreLeft(int tenthsLeft) throws IOException {
    int frameBytes = 15 << 10;
    long wantedBytes = 0;
    long singleBytes = 0;
    for (String path : List.of("a", "b", "c", "d")) {
      for (int log = 0; log < 10 * tenthsLeft; log++) {
        long first = (long) log * frameBytes;
        List<Range> frames =
            IntStream.range(0, 40)
                .mapToObj(i -> new Range(first + i * 100L * frameBytes, frameBytes))
                .toList();
        wantedBytes += (long) frames.size() * frameBytes;
        singleBytes += (long) frameBytes * read(Priority.FLUSH, path, frames);
      }
    }

    assertThat(loadedBytes + singleBytes).isLessThan(wantedBytes * 5 / 4);
    assertThat(loadedBytes > singleBytes).isEqualTo(tenthsLeft == 10);
  }

  private void read(Priority priority, String path, int log) throws IOException {
    singleReads += read(priority, path, framesOf(log));
  }

  /// @return the number of frames that are read one by one
  private int read(Priority priority, String path, List<Range> frames) throws IOException {
    return IoBudget.with(
        priority,
        () -> {
          reads.want(path, frames);
          return reads.load(path, frames, each -> loadedBytes += each.size()).size();
        });
  }

  private static List<Range> framesOf(int log) {
    return IntStream.range(0, FILE_BYTES / FRAME_BYTES / LOGS)
        .mapToObj(i -> new Range((i * LOGS + log) * (long) FRAME_BYTES, FRAME_BYTES))
        .toList();
  }
}
