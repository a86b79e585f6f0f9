package barnabas.broker.activity;

import barnabas.wire.DescribeActivityResponse.HistoryRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// A day's time series of a few values, as adjacent intervals with their averages. Immutable.
///
/// Intervals are merged as they age, so that a series has some 400 of them. An interval with the
/// values of its predecessor takes no memory. Times are those of a monotonic clock.
final class Series {
  static final long DAY_MS = 86_400_000;

  private static final long RECENT_MS = 300_000;
  private static final long HOUR_MS = 3_600_000;

  /// A little more than the interval between a broker's regular samples.
  private static final long MERGED_IN_HOUR_MS = 35_000;

  private static final long MERGED_IN_DAY_MS = 600_000;
  private static final int STEP_MS_MIN = 2_000;
  private static final int STEPS_MAX = 240;

  private final int width;
  private final long[] startsMs;

  /// `width` values for each interval.
  private final float[] values;

  private final long endMs;

  private Series(int width, long[] startsMs, float[] values, long endMs) {
    this.width = width;
    this.startsMs = startsMs;
    this.values = values;
    this.endMs = endMs;
  }

  /// A series without intervals.
  static Series startingAt(long atMs, int width) {
    return new Series(width, new long[0], new float[0], atMs);
  }

  /// Adds an interval from the end of this series to `untilMs`.
  Series with(long untilMs, float... averages) {
    if (untilMs <= endMs) {
      return this;
    }
    int count = startsMs.length;
    if (count > 0
        && Arrays.equals(values, values.length - width, values.length, averages, 0, width)) {
      return new Series(width, startsMs, values, untilMs);
    }
    long[] starts = Arrays.copyOf(startsMs, count + 1);
    float[] all = Arrays.copyOf(values, values.length + width);
    starts[count] = endMs;
    System.arraycopy(averages, 0, all, values.length, width);
    return thinned(starts, all, untilMs);
  }

  int intervals() {
    return startsMs.length;
  }

  long lengthMs() {
    return startsMs.length == 0 ? 0 : endMs - startsMs[0];
  }

  /// The averages over the series' last `spanMs`, or over all of it if it is shorter.
  double[] recentAverages(long spanMs) {
    return averages(endMs - spanMs, endMs);
  }

  /// The averages in equal steps, up to the present. The series is continued from its end to the
  /// present, so that a sum over brokers which sample at different times has no dip at its end.
  ///
  /// @param nowMs the present by this series' clock
  /// @param clientNowMs the present by the clock of the result
  Steps steps(long nowMs, long clientNowMs, long spanMs) {
    if (startsMs.length == 0 || spanMs <= 0) {
      return Steps.NONE;
    }
    Series continued = with(nowMs, floats(recentAverages(STEP_MS_MIN)));
    long lengthMs = Math.clamp(nowMs - continued.startsMs[0], 1, Math.min(spanMs, DAY_MS));
    int stepMs = STEP_MS_MIN;
    while (lengthMs > (long) stepMs * STEPS_MAX) {
      stepMs *= 2;
    }
    List<HistoryRow> rows = new ArrayList<>();
    long firstMs = Math.floorDiv(clientNowMs - lengthMs, stepMs) * stepMs;
    for (long startMs = firstMs; startMs < clientNowMs; startMs += stepMs) {
      long fromMs = startMs - clientNowMs + nowMs;
      rows.add(new HistoryRow(startMs, trimmed(continued.averages(fromMs, fromMs + stepMs))));
    }
    return new Steps(stepMs, rows);
  }

  /// Merges and drops old intervals, in the given arrays.
  private Series thinned(long[] starts, float[] all, long untilMs) {
    int kept = 0;
    for (int i = 0; i < starts.length; i++) {
      long end = i + 1 < starts.length ? starts[i + 1] : untilMs;
      long ageMs = untilMs - end;
      if (ageMs >= DAY_MS) {
        continue;
      }
      if (kept > 0 && end - starts[kept - 1] <= mergedMsMax(ageMs)) {
        float part = (float) (end - starts[i]) / (float) (end - starts[kept - 1]);
        for (int column = 0; column < width; column++) {
          int into = (kept - 1) * width + column;
          all[into] += (all[i * width + column] - all[into]) * part;
        }
      } else {
        starts[kept] = starts[i];
        System.arraycopy(all, i * width, all, kept * width, width);
        kept++;
      }
    }
    return kept == starts.length
        ? new Series(width, starts, all, untilMs)
        : new Series(width, Arrays.copyOf(starts, kept), Arrays.copyOf(all, kept * width), untilMs);
  }

  private static long mergedMsMax(long ageMs) {
    if (ageMs < RECENT_MS) {
      return STEP_MS_MIN;
    }
    return ageMs < HOUR_MS ? MERGED_IN_HOUR_MS : MERGED_IN_DAY_MS;
  }

  /// The averages over the part of a time span that the series covers; zeros if it covers none.
  private double[] averages(long fromMs, long untilMs) {
    double[] sums = new double[width];
    long coveredMs = 0;
    int found = Arrays.binarySearch(startsMs, fromMs);
    int first = found >= 0 ? found : Math.max(0, -found - 2);
    for (int i = first; i < startsMs.length && startsMs[i] < untilMs; i++) {
      long end = i + 1 < startsMs.length ? startsMs[i + 1] : endMs;
      long overlapMs = Math.max(0, Math.min(end, untilMs) - Math.max(startsMs[i], fromMs));
      coveredMs += overlapMs;
      for (int column = 0; column < width; column++) {
        sums[column] += (double) values[i * width + column] * overlapMs;
      }
    }
    for (int column = 0; column < width; column++) {
      sums[column] /= Math.max(1, coveredMs);
    }
    return sums;
  }

  private static float[] floats(double[] doubles) {
    float[] floats = new float[doubles.length];
    for (int i = 0; i < floats.length; i++) {
      floats[i] = (float) doubles[i];
    }
    return floats;
  }

  private static List<Double> trimmed(double[] averages) {
    int count = averages.length;
    while (count > 0 && averages[count - 1] == 0) {
      count--;
    }
    return Arrays.stream(averages, 0, count).boxed().toList();
  }

  /// A series in steps of equal length.
  record Steps(int stepMs, List<HistoryRow> rows) {
    static final Steps NONE = new Steps(0, List.of());
  }
}
