package barnabas.log.directory;

import java.util.function.IntSupplier;

/// Tells when a loop's appends call for a checkpoint before the periodic one, so that a start after
/// a crash has little to scan. Owned by that loop.
final class CheckpointTrigger {
  /// A checkpoint costs several syncs per changed log. The byte threshold is therefore multiplied
  /// by one for every this many changed logs, up to a bound that keeps crash recovery short.
  private static final int LOGS_PER_THRESHOLD = 25;

  private static final int THRESHOLDS_MAX = 4;

  private final long thresholdBytes;
  private final IntSupplier changedLogs;
  private long appendedBytes;

  CheckpointTrigger(long thresholdBytes, IntSupplier changedLogs) {
    this.thresholdBytes = thresholdBytes;
    this.changedLogs = changedLogs;
  }

  /// Counts an append, and returns whether a checkpoint is due.
  boolean appended(int bytes) {
    long before = appendedBytes / thresholdBytes;
    appendedBytes += bytes;
    long times = appendedBytes / thresholdBytes;
    return times > before
        && times >= Math.min(changedLogs.getAsInt() / LOGS_PER_THRESHOLD, THRESHOLDS_MAX);
  }

  /// Notes that a checkpoint of all changed logs begins.
  void reset() {
    appendedBytes = 0;
  }
}
