package barnabas.sql.service;

import barnabas.process.RecordWindow;
import barnabas.sql.engine.QueryCounters;
import java.util.HashMap;
import java.util.Map;

/// Tracks how many of a persistent query's latest records had a problem. A row that a WHERE or an
/// inner join filters out has none. Owned by one thread.
final class SkippedShare {
  // No topic's name has a space.
  private static final String PROBLEMS = "all problems";
  private static final String ROWS = "all rows";

  private final RecordWindow window;

  /// @param starts for each topic, the sum of the offsets at which the query began
  SkippedShare(Map<String, Long> starts) {
    window = new RecordWindow(starts);
  }

  /// Returns whether most of the latest records had a problem.
  ///
  /// @param offsets for each topic, the sum of the query's committed offsets
  /// @param topic the one that has the problems
  boolean observe(Map<String, Long> offsets, QueryCounters counters, String topic) {
    Map<String, Long> totals = new HashMap<>(offsets);
    totals.put(PROBLEMS, counters.problems());
    totals.put(ROWS, counters.rows());
    window.observe(totals, topic);
    double problems = window.count(PROBLEMS);
    double offsetCount = window.count(topic);
    // Up to half of the offsets can be transaction markers, so the rows count as well.
    return problems >= RecordWindow.BAD_RECORDS_MIN
        && offsetCount > 0
        && (problems > window.count(ROWS) ? 3 : 2) * problems > offsetCount;
  }
}
