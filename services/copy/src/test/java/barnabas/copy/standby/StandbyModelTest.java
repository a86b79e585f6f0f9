package barnabas.copy.standby;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs [StandbyModel] and [PointModel]. `-Dbarnabas.seeds=` and `-Dbarnabas.firstSeed=` select the
/// seeds.
@Tag("slow")
class StandbyModelTest {

  static LongStream seeds() {
    long first = Long.getLong("barnabas.firstSeed", 0);
    return LongStream.range(first, first + Long.getLong("barnabas.seeds", 3));
  }

  static LongStream fewerSeeds() {
    long first = seeds().findFirst().orElseThrow();
    return seeds().filter(seed -> seed == first || seed % 5 == 0);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void survivesFailOverRejoinAndSwitch(long seed) {
    run(seed, StandbyModel::run);
  }

  @ParameterizedTest
  @MethodSource("fewerSeeds")
  void pointsAreStatesOfTheSource(long seed) {
    new PointModel(seed).run();
  }

  /// The model's first half, for [StandbyMutants].
  void promotesAStateOfTheSource(long seed) {
    run(seed, StandbyModel::runUntilPromoted);
  }

  private void run(long seed, Consumer<StandbyModel> part) {
    logged(seed, log -> part.accept(new StandbyModel(seed, log)));
  }

  /// Runs a seed, whose failure shows its log.
  static void logged(long seed, Consumer<PrintStream> model) {
    var log = new ByteArrayOutputStream();
    try {
      model.accept(new PrintStream(log, true, UTF_8));
    } catch (AssertionError | RuntimeException failure) {
      throw new AssertionError("seed " + seed + "\n" + log.toString(UTF_8), failure);
    }
  }
}
