package barnabas.connect.worker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.connect.worker.SkippedRecords.Totals;
import org.junit.jupiter.api.Test;

class SkippedRecordsTest {
  private final SkippedRecords task = new SkippedRecords();

  @Test
  void aFewBadRecordsAreNoProblem() {
    assertThat(task.observe(new Totals(2, 2))).isFalse();
    assertThat(task.observe(new Totals(100, 40))).isFalse();
  }

  @Test
  void onlyTheLatestRecordsCount() {
    assertThat(task.observe(new Totals(1_000_000, 0))).isFalse();
    assertThat(task.observe(new Totals(1_000_600, 600))).isTrue();
    assertThat(task.observe(new Totals(1_000_600, 600))).as("while idle").isTrue();
    assertThat(task.observe(new Totals(1_001_000, 600))).isFalse();
  }

  @Test
  void aRestartedTaskIsJudgedAnew() {
    assertThat(task.observe(new Totals(10, 10))).isTrue();
    assertThat(task.observe(new Totals(0, 0))).isFalse();
  }
}
