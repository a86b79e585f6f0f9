package barnabas.log;

import barnabas.log.file.Damage;
import barnabas.log.file.EpochHistory;
import barnabas.log.retention.SegmentRetentionInfo;
import java.util.List;

/// The in-memory part of a log, in one of three forms; [LogResidency] replaces one by another. The
/// queries are described at [PartitionLog]. Owned by the log's loop.
///
/// Only a [SegmentedLog] can have open transactions or known damage.
abstract sealed class LogContent permits UnloadedLog, SmallLog, SegmentedLog {
  final LogOffsets offsets;

  LogContent(LogOffsets offsets) {
    this.offsets = offsets;
  }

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
}
