package barnabas.admin.facts;

import static barnabas.wire.LatencyBuckets.FIRST_POWER;

import barnabas.wire.DescribeActivityResponse;
import barnabas.wire.DescribeActivityResponse.HistoryRow;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Adds up the histories of several brokers, in the longest of their steps.
final class ActivityHistory {
  /// The column at which a node's latency buckets begin.
  private static final int LATENCIES = 3;

  private static final double FIRST_BUCKET_MS = (1 << FIRST_POWER) / 1e6;

  private ActivityHistory() {}

  /// The sums, oldest first.
  static List<Point> sum(Collection<DescribeActivityResponse> pages, long nowMs) {
    long stepMs = pages.stream().mapToInt(DescribeActivityResponse::stepMs).max().orElse(0);
    if (stepMs <= 0) {
      return List.of();
    }
    SortedMap<Long, SortedMap<Integer, Double>> sums = new TreeMap<>();
    for (DescribeActivityResponse page : pages) {
      Map<Long, List<HistoryRow>> steps =
          page.history().stream()
              .collect(Collectors.groupingBy(row -> Math.floorDiv(row.startMs(), stepMs)));
      steps.forEach(
          (step, rows) -> addAverage(rows, sums.computeIfAbsent(step, _ -> new TreeMap<>())));
    }
    return sums.entrySet().stream()
        .map(step -> new Point(Math.min((step.getKey() + 1) * stepMs, nowMs), step.getValue()))
        .toList();
  }

  private static void addAverage(List<HistoryRow> rows, Map<Integer, Double> sums) {
    for (HistoryRow row : rows) {
      for (int column = 0; column < row.values().size(); column++) {
        sums.merge(column, row.values().get(column) / rows.size(), Double::sum);
      }
    }
  }

  /// The averages in one step.
  ///
  /// @param atMs the step's end
  /// @param values by column, as in [HistoryRow]
  record Point(long atMs, SortedMap<Integer, Double> values) {
    double value(int column) {
      return values.getOrDefault(column, 0.0);
    }

    /// A quantile of the produce latency, interpolated in its bucket; null without requests.
    @Nullable Double latencyMs(double quantile) {
      SortedMap<Integer, Double> buckets = values.tailMap(LATENCIES);
      double rank = quantile * buckets.values().stream().mapToDouble(rate -> rate).sum();
      for (Map.Entry<Integer, Double> bucket : buckets.entrySet()) {
        double rate = bucket.getValue();
        if (rate > 0 && rank <= rate) {
          return FIRST_BUCKET_MS * Math.pow(2, bucket.getKey() - LATENCIES - 1 + rank / rate);
        }
        rank -= rate;
      }
      return null;
    }
  }
}
