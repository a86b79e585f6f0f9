package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.replica.remote.PartitionTakeOver;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs seeds of [OperatorRun]. `-Dbarnabas.operators=` and `-Dbarnabas.firstSeed=` select them.
@Tag("slow")
class OperatorSeedsTest {
  private static final long SEEDS = Long.getLong("barnabas.operators", 4);
  private static final SortedMap<String, Long> COVERAGE = new TreeMap<>();

  static LongStream seeds() {
    long first = Long.getLong("barnabas.firstSeed", 0);
    return LongStream.range(first, first + SEEDS);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noStepMakesARecordUnreadableUnlessACommandHasNamedThatLoss(long seed) {
    OperatorRun.play(seed, "").forEach((event, count) -> COVERAGE.merge(event, count, Long::sum));
  }

  @Test
  void aStoreThatIsPutBackToAnAbandonedHistoryIsNamed() {
    assertThat(OperatorRun.play(830_488, "")).containsKey("lost UNVERIFIED");
  }

  @Test
  void consumersSkipAnObjectThatIsLostWhileTieringEnds() {
    assertThat(OperatorRun.play(940_813, "")).containsKey("lost MISSING");
  }

  @Test
  void anUncommittedManifestDoesNotHideALostObject() {
    assertThat(OperatorRun.play(940_243, "")).containsKey("lost MISSING");
  }

  @AfterAll
  static void manySeedsReachEveryKindOfLoss() {
    if (SEEDS >= 200) {
      for (PartitionTakeOver.Loss.Kind kind : PartitionTakeOver.Loss.Kind.values()) {
        assertThat(COVERAGE).containsKey("lost " + kind);
      }
    }
  }
}
