package barnabas.log;

import barnabas.log.file.Damage;
import barnabas.log.file.EpochHistory;
import barnabas.log.retention.SegmentRetentionInfo;
import barnabas.wire.Refusal;
import java.util.List;

/// The in-memory part of a log, in one of three forms; [LogResidency] replaces one by another. The
/// queries are described at [PartitionLog]. Owned by the log's loop.
///
/// A broker with many idle partitions can't keep the files and indexes of each in memory. So a log
/// is an [UnloadedLog] with only a summary, a [SmallLog] with a few batches on the heap, or a
/// [SegmentedLog] with open files.
///
/// Only a [SegmentedLog] can have open transactions, known damage or work on files. The default
/// implementations here serve the other two forms. So a caller need not test the form, or load a
/// log only to learn that there is nothing to do. An operation that differs in all three forms is a
/// `switch` in its caller.
abstract sealed class LogContent permits UnloadedLog, SmallLog, SegmentedLog {
  final LogOffsets offsets;

  LogContent(LogOffsets offsets) {
    this.offsets = offsets;
  }

  /// Whether the log has no folder of its own, and keeps its batches in the file `small-logs`.
  abstract boolean isSmall();

  abstract long sizeBytes();

  abstract int segmentCount();

  abstract EpochHistory epochs();

  abstract long purgedOffset();

  abstract SegmentRetentionInfo retentionInfoOf(long offset);

  long lastStableOffset(long highWatermark) {
    return Math.max(offsets.start(), highWatermark);
  }

  List<Damage> damages() {
    return List.of();
  }

  /// Whether the log has damaged batches, or its producer state lacks batches that were damaged.
  boolean needsRepair() {
    return false;
  }

  boolean isCompacting() {
    return false;
  }

  boolean isSwitching() {
    return false;
  }

  void settings(LogSettings changed) {}

  void listener(LogListener changed) {}

  void suspect(long offset, long writtenOffset) {}

  void sweep(long highWatermark, long fullyReplicatedOffset) {}

  void checkRetentionSoon() {}

  void syncFiles() {}

  /// Releases the log's files or, for a small log, its place in the journal.
  void close(Refusal refusal) {}
}
