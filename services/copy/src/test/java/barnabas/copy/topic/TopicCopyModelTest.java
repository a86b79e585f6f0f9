package barnabas.copy.topic;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs [TopicCopyModel]. `-Dbarnabas.seeds=` and `-Dbarnabas.firstSeed=` select the seeds.
@Tag("slow")
class TopicCopyModelTest {
  static LongStream seeds() {
    long first = Long.getLong("barnabas.firstSeed", 0);
    return LongStream.range(first, first + Long.getLong("barnabas.seeds", 20));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void eachRecordIsCopiedOnceAndNoGroupSkipsOne(long seed) {
    var log = new ByteArrayOutputStream();
    try {
      new TopicCopyModel(seed, new PrintStream(log, true, UTF_8)).run();
    } catch (AssertionError | RuntimeException failure) {
      throw new AssertionError(
          "seed " + seed + ": " + failure + "\n" + log.toString(UTF_8), failure);
    }
  }
}
