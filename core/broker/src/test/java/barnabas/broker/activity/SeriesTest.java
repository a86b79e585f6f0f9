package barnabas.broker.activity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import barnabas.wire.DescribeActivityResponse.HistoryRow;
import barnabas.world.Disk;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Time series, their table, and the disk growth that is computed from one.
class SeriesTest {
  private static final long MINUTE_MS = 60_000;
  private static final long HOUR_MS = 60 * MINUTE_MS;

  @Test
  void twoDaysOfFrequentSamplesLeaveOneDayInBoundedMemoryWithTheSameAverage() {
    SplittableRandom random = new SplittableRandom(1);
    Series series = Series.startingAt(0, 1);
    int intervalsMax = 0;

    for (long atMs = 0; atMs < 2 * Series.DAY_MS; ) {
      atMs += 2_000 + random.nextInt(3_000);
      series = series.with(atMs, random.nextInt(201));
      intervalsMax = Math.max(intervalsMax, series.intervals());
    }

    assertThat(intervalsMax).isLessThan(450);
    assertThat(series.lengthMs()).isBetween(Series.DAY_MS, Series.DAY_MS + 10 * MINUTE_MS);
    assertThat(series.recentAverages(Series.DAY_MS)[0]).isCloseTo(100, within(2.0));
  }

  @Test
  void aBurstStaysAtItsTimeBetweenLongIdlePeriodsWhichTakeNoMemory() {
    Series series = Series.startingAt(0, 1);

    for (long atMs = 30_000; atMs <= 6 * HOUR_MS; atMs += 30_000) {
      series = series.with(atMs, atMs == HOUR_MS || atMs == 6 * HOUR_MS ? 500 : 0);
    }

    assertThat(series.intervals()).isEqualTo(4);
    assertThat(series.steps(6 * HOUR_MS, 6 * HOUR_MS, Series.DAY_MS).rows())
        .filteredOn(row -> !row.values().isEmpty() && row.startMs() < 5 * HOUR_MS)
        .isNotEmpty()
        .allMatch(row -> Math.abs(row.startMs() - HOUR_MS) < 3 * MINUTE_MS);
  }

  @Test
  void stepsFollowTheClientsClockAndReachThePresentWithoutADip() {
    Series series = Series.startingAt(-7_300, 1).with(22_700, 40);

    Series.Steps steps = series.steps(50_000, 1_000_500, HOUR_MS);

    assertThat(steps.stepMs()).isEqualTo(2_000);
    assertThat(steps.rows().getFirst().startMs()).isEqualTo(942_000);
    assertThat(steps.rows().getLast().startMs()).isEqualTo(1_000_000);
    assertThat(steps.rows()).extracting(HistoryRow::values).containsOnly(List.of(40.0));
  }

  @Test
  void aFullTableKeepsTheRequestedAndTheBusiest() {
    Map<Integer, float[]> values = new LinkedHashMap<>();
    for (int key = 0; key < 1_000; key++) {
      values.put(key, new float[] {key, 0});
    }

    SeriesTable<Integer> table =
        SeriesTable.<Integer>empty().with(1_000, values, key -> key == 3, Series.startingAt(0, 2));

    assertThat(table.series()).hasSize(SeriesTable.SERIES_MAX).containsKeys(3, 999, 745);
  }

  @Test
  void aGrowingDiskIsFullWhenItsSpaceIsUsedUpUnlessItStopsGrowing() {
    DiskUsage usage = DiskUsage.unknown("data", 0);
    long freeBytes = 10_000_000_000L;
    long atMs = 0;

    while (atMs < 2 * HOUR_MS) {
      atMs += 30_000;
      freeBytes -= 30_000_000;
      usage = usage.next(reading(freeBytes), atMs, 30_000);
    }
    long growingMs = usage.row().fullInMs();
    for (int i = 0; i < 20; i++) {
      atMs += 30_000;
      usage = usage.next(reading(freeBytes), atMs, 30_000);
    }

    assertThat(growingMs).isCloseTo(2_800_000, within(1_000L));
    assertThat(usage.row().fullInMs()).isEqualTo(-1);
  }

  @Test
  void filesAllocatedAtAStartAreNoGrowth() {
    DiskUsage usage = DiskUsage.unknown("data", 0);

    for (long atMs = 2_000; atMs < 200_000; atMs += 2_000) {
      usage = usage.next(reading(atMs < 10_000 ? 10_000_000_000L : 9_000_000_000L), atMs, 2_000);
    }

    assertThat(usage.row().fullInMs()).isEqualTo(-1);
  }

  private static DiskUsage.Reading reading(long freeBytes) {
    return new DiskUsage.Reading("data", false, new Disk.Space(freeBytes, 20_000_000_000L), null);
  }
}
