package barnabas.tables.writer;

import barnabas.wire.OwnTimestamps;
import java.time.Duration;

/// Times a table's first load, in which a table without rows catches up with its topic.
/// [OwnTimestamps#outrunsPurges] needs that duration.
///
/// That check is valid only if the writer has seen every value of `delete.retention.ms` since the
/// load began. A writer that is down could miss a value, so this state is kept only in memory.
/// Owned by the thread of its table's current round.
final class FirstLoad {
  private long beganNanos;

  /// The lowest since the beginning; 0 outside of a first load.
  private long retentionMs;

  /// Before each reading of a table without rows.
  void begin(TableConfig config) {
    beganNanos = System.nanoTime();
    retentionMs = config.deleteRetentionMs();
  }

  void observe(TableConfig config) {
    retentionMs = Math.min(retentionMs, config.deleteRetentionMs());
  }

  void end() {
    retentionMs = 0;
  }

  boolean outrunsPurges() {
    return OwnTimestamps.outrunsPurges(
        Duration.ofNanos(System.nanoTime() - beganNanos), retentionMs);
  }
}
