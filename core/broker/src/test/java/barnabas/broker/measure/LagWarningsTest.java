package barnabas.broker.measure;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests the log lines about consumer lag, poll by poll.
class LagWarningsTest {
  private static final long MINUTE_MS = 60_000;
  private static final Lag.Place PLACE = new Lag.Place("readers", "flights", Uuid.ZERO, 3);

  private final List<String> lines = new ArrayList<>();
  private final LagWarnings warnings = new LagWarnings(lines::add);

  @Test
  void aWarningNamesGroupPartitionOffsetsAndTime() {
    poll(0, lag(7, 10, 9 * MINUTE_MS, true));

    assertThat(lines)
        .containsExactly(
            "group readers in flights-3 has 3 records unread; retention (retention.ms=3600000)"
                + " deletes the first of them, from 7 on, at 1970-01-01T00:09:00Z, in 540 s: read"
                + " faster, or raise the topic's retention");
  }

  @Test
  void aWarningThatHoldsIsSaidAgainEachHour() {
    for (int minute = 0; minute < 130; minute++) {
      poll(minute * MINUTE_MS, lag(7, 10, 150 * MINUTE_MS, true));
    }

    assertThat(lines).hasSize(3);
  }

  @Test
  void whoGainsOnRetentionIsNotWarnedOf() {
    poll(0, lag(7, 100, 9 * MINUTE_MS, false));
    poll(MINUTE_MS, lag(20, 100, 12 * MINUTE_MS, true));
    poll(2 * MINUTE_MS, lag(40, 100, 15 * MINUTE_MS, true));

    assertThat(lines).isEmpty();
  }

  @Test
  void whoHadReadEverythingIsWarnedOfAtOnce() {
    poll(0, lag(10, 10, -1, false));
    poll(MINUTE_MS, lag(10, 20, 9 * MINUTE_MS, true));

    assertThat(lines).hasSize(1);
  }

  @Test
  void whoReadsOnAfterAWarningIsToldOfOnce() {
    poll(0, lag(7, 10, 9 * MINUTE_MS, true));
    poll(MINUTE_MS, lag(10, 10, -1, false));
    poll(2 * MINUTE_MS, lag(10, 10, -1, false));

    assertThat(lines)
        .hasSize(2)
        .last()
        .isEqualTo("group readers in flights-3 is no longer at risk from retention, at 10");
  }

  @Test
  void anOffsetBeyondTheEndIsWarnedOfEachHourUntilItIsWithin() {
    for (int minute = 0; minute < 70; minute++) {
      poll(minute * MINUTE_MS, lag(12, 7, -1, false));
    }
    poll(71 * MINUTE_MS, lag(7, 7, -1, false));

    assertThat(lines)
        .hasSize(3)
        .contains(
            "group readers in flights-3 has committed offset 12, but the partition ends at 7: its"
                + " reader skips records or reads them again, as auto.offset.reset says; reset the"
                + " group's offset")
        .last()
        .isEqualTo("group readers in flights-3 has an offset within the partition again, 7");
  }

  @Test
  void whatIsLostIsToldAndSummedUp() {
    poll(0, lag(7, 10, 9 * MINUTE_MS, true));
    LagReport report =
        judge(
            report(
                MINUTE_MS,
                new Lag(PLACE, 7, 10, 10, OldestUnread.at(10), -1, "", false, 0, 0, true)));
    LagReport later =
        judge(
            report(
                2 * MINUTE_MS,
                new Lag(PLACE, 7, 12, 12, OldestUnread.at(12), -1, "", false, 0, 0, true)));

    assertThat(lines.subList(1, 3))
        .containsExactly(
            "group readers in flights-3 has lost 3 records: retention deleted the records before"
                + " offset 10, and the group had read only up to 7",
            "group readers in flights-3 has lost 2 records: retention deleted the records before"
                + " offset 12, and the group had read only up to 7");
    assertThat(report.lostRecords()).isEqualTo(3);
    assertThat(later.lostRecords()).isEqualTo(5);
  }

  private void poll(long nowMs, Lag lag) {
    judge(report(nowMs, lag));
  }

  private static LagReport report(long nowMs, Lag lag) {
    return new LagReport(List.of(), Map.of(lag.place(), lag), 0, nowMs, nowMs * 1_000_000, 0);
  }

  private static Lag lag(long committed, long end, long deletedAtMs, boolean endangered) {
    return new Lag(
        PLACE,
        committed,
        0,
        end,
        new OldestUnread(committed, 0, true),
        deletedAtMs,
        "retention.ms=3600000",
        endangered,
        0,
        0,
        true);
  }

  private LagReport judge(LagReport found) {
    found.lags().values().forEach(lag -> warnings.judge(lag, found.nowMs()));
    return warnings.conclude(found);
  }
}
