package barnabas.connect.worker;

import barnabas.process.RecordWindow;
import java.util.Map;

/// Tracks how many of a task's latest records were skipped or became dead letters. Owned by the
/// thread of [ConnectorMonitor].
final class SkippedRecords {
  private static final String READ = "read";
  private static final String SKIPPED = "skipped";

  private RecordWindow window = new RecordWindow(Map.of());

  /// The counts since the task started.
  record Totals(long read, long skipped) {}

  /// Returns whether most of the latest records were skipped.
  boolean observe(Totals now) {
    Map<String, Long> totals = Map.of(READ, now.read, SKIPPED, now.skipped);
    if (window.hasDecreased(totals)) {
      // The task has started again, perhaps with other settings.
      window = new RecordWindow(Map.of());
    }
    window.observe(totals, READ);
    double skipped = window.count(SKIPPED);
    return skipped >= RecordWindow.BAD_RECORDS_MIN && 2 * skipped > window.count(READ);
  }
}
