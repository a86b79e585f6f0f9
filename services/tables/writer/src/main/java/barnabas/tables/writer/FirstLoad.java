package barnabas.tables.writer;

/// The time in which a table without rows catches up with its topic. Compaction purges a tombstone
/// only `delete.retention.ms` after it has removed the key's records. So a load that is quicker has
/// read no record of a key whose tombstone is purged meanwhile.
///
/// That holds only while the writer sees each value of the config, so nothing of it is stored.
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

  /// Half of the time is left for a pass of compaction that was under way at the beginning.
  boolean outrunsPurges() {
    return (System.nanoTime() - beganNanos) / 1_000_000 < retentionMs / 2;
  }
}
