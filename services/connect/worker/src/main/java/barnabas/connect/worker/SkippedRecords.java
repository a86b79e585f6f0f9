package barnabas.connect.worker;

/// Tracks how many of a task's latest records were skipped or became dead letters. Owned by the
/// thread of [ConnectorMonitor].
final class SkippedRecords {
  static final int WINDOW_RECORDS = 1_000;

  /// Fewer bad records say nothing about a task's settings.
  static final int SKIPPED_MIN = 3;

  private Totals last = new Totals(0, 0);
  private double read;
  private double skipped;

  /// The counts since the task started.
  record Totals(long read, long skipped) {}

  /// Returns whether most of the latest records were skipped.
  boolean observe(Totals now) {
    if (now.read < last.read || now.skipped < last.skipped) {
      // The task has started again, perhaps with other settings.
      last = new Totals(0, 0);
      read = 0;
      skipped = 0;
    }
    if (!now.equals(last)) {
      long added = now.read - last.read;
      double kept = read == 0 ? 1 : Math.clamp((WINDOW_RECORDS - added) / read, 0, 1);
      read = read * kept + added;
      skipped = skipped * kept + (now.skipped - last.skipped);
      last = now;
    }
    return skipped >= SKIPPED_MIN && 2 * skipped > read;
  }
}
