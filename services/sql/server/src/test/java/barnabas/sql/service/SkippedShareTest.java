package barnabas.sql.service;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sql.engine.QueryCounters;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SkippedShareTest {
  private final SkippedShare share = new SkippedShare(Map.of("in", 500L));

  @ParameterizedTest
  @CsvSource({
    "all are dropped, 20000, 0, 20000, true",
    "all are dropped and each has a marker, 200, 0, 100, true",
    "the others give many rows each, 100, 400, 60, true",
    "a filter passes nothing, 20000, 0, 0, false",
    "a filter passes fewer than are unreadable, 20000, 10, 200, false",
    "a minority is unreadable, 100, 60, 40, false",
    "two are unreadable, 2, 0, 2, false",
    "the offsets are not committed yet, 0, 0, 5, false"
  })
  void onlyAMajorityOfProblemsCounts(
      String name, long offsets, long rows, long dropped, boolean skips) {
    assertThat(observe(offsets, rows, dropped)).as(name).isEqualTo(skips);
  }

  @Test
  void onlyTheLatestRecordsCount() {
    assertThat(observe(20_000, 0, 20_000)).isTrue();
    assertThat(observe(20_000, 0, 20_000)).isTrue();
    assertThat(observe(21_000, 1_000, 20_000)).isFalse();
    assertThat(observe(900_000, 880_000, 20_000)).isFalse();
    assertThat(observe(900_600, 880_000, 20_600)).isTrue();
  }

  private boolean observe(long offsets, long rows, long dropped) {
    return share.observe(
        Map.of("in", 500 + offsets, "table", 20_000L),
        new QueryCounters(rows, 0, 0, dropped, List.of()),
        "in");
  }
}
