package barnabas.tools.standby;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs [StandbyModel]. `-Dbarnabas.seeds=` and `-Dbarnabas.firstSeed=` select the seeds.
class StandbyModelTest {
  @TempDir Path folder;

  static LongStream seeds() {
    long first = Long.getLong("barnabas.firstSeed", 0);
    return LongStream.range(first, first + Long.getLong("barnabas.seeds", 6));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aPromotedClusterShowsAStateThatItsSourceHad(long seed) {
    run(seed, folder);
  }

  static void run(long seed, Path folder) {
    var log = new ByteArrayOutputStream();
    try {
      new StandbyModel(seed, folder, new PrintStream(log, true, UTF_8)).run();
    } catch (AssertionError | RuntimeException failure) {
      throw new AssertionError("seed " + seed + "\n" + log.toString(UTF_8), failure);
    }
  }
}
