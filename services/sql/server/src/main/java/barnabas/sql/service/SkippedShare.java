package barnabas.sql.service;

import barnabas.sql.engine.QueryCounters;
import java.util.HashMap;
import java.util.Map;

/// Tracks how many of a persistent query's latest records had a problem. A row that a WHERE or an
/// inner join filters out has none. Owned by one thread.
final class SkippedShare {
  private static final int WINDOW_OFFSETS = 1_000;

  /// Fewer bad records say nothing about a query.
  private static final int PROBLEMS_MIN = 3;

  private final Map<String, Double> read = new HashMap<>();
  private Map<String, Long> lastOffsets;
  private QueryCounters lastCounters = QueryCounters.NONE;
  private double problems;
  private double rows;

  /// @param starts for each topic, the sum of the offsets at which the query began
  SkippedShare(Map<String, Long> starts) {
    lastOffsets = starts;
  }

  /// Returns whether most of the latest records had a problem.
  ///
  /// @param offsets for each topic, the sum of the query's committed offsets
  /// @param topic the one that has the problems
  boolean observe(Map<String, Long> offsets, QueryCounters counters, String topic) {
    double before = read.getOrDefault(topic, 0.0);
    long added = added(offsets, topic);
    double weight =
        before == 0 || added == 0 ? 1 : Math.clamp((WINDOW_OFFSETS - added) / before, 0, 1);
    for (String each : offsets.keySet()) {
      read.put(each, read.getOrDefault(each, 0.0) * weight + added(offsets, each));
    }
    problems = problems * weight + counters.problems() - lastCounters.problems();
    rows = rows * weight + counters.rows() - lastCounters.rows();
    lastOffsets = offsets;
    lastCounters = counters;
    double offsetCount = read.getOrDefault(topic, 0.0);
    // Up to half of the offsets can be transaction markers, so the rows count as well.
    return problems >= PROBLEMS_MIN
        && offsetCount > 0
        && (problems > rows ? 3 : 2) * problems > offsetCount;
  }

  private long added(Map<String, Long> offsets, String topic) {
    return Math.max(0, offsets.getOrDefault(topic, 0L) - lastOffsets.getOrDefault(topic, 0L));
  }
}
