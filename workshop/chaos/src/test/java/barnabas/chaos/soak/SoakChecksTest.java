package barnabas.chaos.soak;

import static barnabas.chaos.soak.SoakCluster.JSON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.chaos.soak.Levels.Measure;
import barnabas.sim.check.Violation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SoakChecksTest {
  @Test
  void aLostDoubledOrAbortedRecordIsFound() {
    var sequence = new Sequence(n -> n < 5);
    sequence.add(Numbered.parse(new Numbered(0, 5).json()));

    assertViolates(() -> sequence.add(new Numbered(0, 5)));
    assertViolates(() -> sequence.add(new Numbered(0, 7)));
    assertViolates(() -> sequence.add(new Numbered(1, 6)));
    assertViolates(() -> Numbered.parse("an aborted record"));
    assertThat(sequence.hasReached(1)).isFalse();
  }

  @Test
  void anAggregateThatCountsOneNumberInPlaceOfAnotherIsFound() throws IOException {
    Queries.checkTotals(JSON.readTree("[0, 1, 4, 4, 10]"));

    assertViolates(() -> Queries.checkTotals(JSON.readTree("[0, 1, 4, 4, 9]")));
  }

  @Test
  void theCompactedStateIsBoundedAndKeepsItsFirstKeys() {
    assertThat(Source.newestNumbers(3_000))
        .hasSize(300)
        .contains(2, 2_997, 2_999)
        .doesNotContain(0, 302, 2_998);
  }

  @Test
  void aQueueMustFinishEachRecordOnce() {
    var deliveries = new Deliveries();
    var rejected = new Numbered(0, 0);
    deliveries.finish(new Numbered(1, 0));
    deliveries.finish(new Numbered(2, 0));
    assertViolates(() -> deliveries.deadLetter(rejected, 1));
    deliveries.deliver(rejected, 1);
    assertThat(deliveries.hasReached(1)).isFalse();
    assertViolates(() -> deliveries.deliver(rejected, 1));

    deliveries.finish(rejected);

    assertThat(deliveries.hasReached(1)).isTrue();
    assertViolates(() -> deliveries.deliver(rejected, 2));
    assertViolates(() -> deliveries.finish(rejected));
  }

  @Test
  void aLeakAndMissingSamplesFailButAWarmUpAndASawtoothPass() {
    var levels = new Levels();
    levels.add(0, "gone", Measure.THREADS, 50);
    for (int minute = 0; minute < 120; minute++) {
      levels.add(minute, "leak", Measure.THREADS, 50 + minute / 2);
      levels.add(minute, "slow leak", Measure.THREADS, 140 + minute / 10);
      levels.add(minute, "sawtooth", Measure.THREADS, 50 + 20 * (minute % 5));
      levels.add(minute, "warm-up", Measure.THREADS, 10 * Math.min(minute, 40));
    }

    assertThat(levels.failures(120))
        .containsExactly(
            "gone has too few samples of THREADS",
            "leak grows: THREADS from 80 to 100",
            "slow leak keeps rising: THREADS from 146 to 150");
  }

  @Test
  void onlyWhatHasGoneCountsAsATurnover() {
    var turnovers = new Turnovers();
    turnovers.observe(Turnovers.Kind.TOKENS, Set.of(1, 2));
    turnovers.observe(Turnovers.Kind.TOKENS, Set.of(2, 3, 4));

    assertThat(turnovers.tooFew(120)).contains("too few turnovers of TOKENS: 1 of 200");
  }

  @Test
  void aViolationFailsTheRunAndSavesEvidence(@TempDir Path folder) throws Exception {
    var report = new Report(folder);
    var saved = new ArrayList<String>();
    var rounds = new Rounds(report, saved::add);

    rounds.start("(expected by this test)", 1, () -> new Sequence().add(new Numbered(0, 1)));
    rounds.finish();

    assertThat(report.failureCount()).isOne();
    assertThat(saved).hasSize(1);
  }

  private static void assertViolates(ThrowingCallable check) {
    assertThatThrownBy(check).isInstanceOf(Violation.class);
  }
}
