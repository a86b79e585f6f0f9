package barnabas.log;

import barnabas.log.file.EpochHistory;
import barnabas.log.file.LogSummary;
import barnabas.log.retention.SegmentRetentionInfo;

/// A log of which only the summary and the offsets are in memory. Owned by the log's loop.
final class UnloadedLog extends LogContent {
  final LogSummary summary;

  UnloadedLog(LogSummary summary, LogOffsets offsets) {
    super(offsets);
    this.summary = summary;
  }

  @Override
  boolean isSmall() {
    return summary.small();
  }

  @Override
  long sizeBytes() {
    return summary.sizeBytes();
  }

  @Override
  int segmentCount() {
    return summary.segmentCount();
  }

  @Override
  EpochHistory epochs() {
    return summary.epochs();
  }

  @Override
  long purgedOffset() {
    return summary.purgedOffset();
  }

  /// A summary lacks the end of a closed segment, so the next offset is the earliest possible one.
  static SegmentRetentionInfo firstSegment(LogSummary log) {
    return new SegmentRetentionInfo(
        log.firstSegmentMs(),
        log.segmentCount() > 1 ? log.entry().startOffset() + 1 : log.endOffset(),
        log.sizeBytes() - log.firstSegmentBytes(),
        log.segmentCount() == 1);
  }

  @Override
  SegmentRetentionInfo retentionInfoOf(long offset) {
    long newestMs = segmentCount() == 1 ? summary.firstSegmentMs() : -1;
    return new SegmentRetentionInfo(newestMs, offsets.end(), 0, true);
  }
}
