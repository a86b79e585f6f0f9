package barnabas.log;

import barnabas.log.file.LogSummary;
import barnabas.log.retention.LogRemoval;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The retention policy: decides which of a log's oldest segments to delete.
///
/// @param nowMs the wall-clock time, from the [TrustedClock]
/// @param highWatermark segments that extend beyond it are kept
record Retention(LogSettings settings, long nowMs, long highWatermark) {

  /// The first segment whose timestamps must be loaded before retention can decide; null if there
  /// is none.
  @Nullable Segment unknown(List<Segment> segments) {
    long bytesBehind = Segments.sizeBytes(segments);
    for (Segment segment : segments) {
      bytesBehind -= segment.size();
      boolean asked = settings.retentionMs() >= 0 || isTooMuch(bytesBehind);
      if (asked && !segment.knowsTimes()) {
        return segment;
      }
      if (!goes(segment, bytesBehind)) {
        return null;
      }
    }
    return null;
  }

  /// Whether all records of the active segment are too old, so that it should be closed first.
  boolean activeExpired(Segment active) {
    return active.size() > 0 && active.nextOffset() <= highWatermark && isTooOld(active);
  }

  /// Computes the range to delete.
  ///
  /// @param segments oldest first; the last one is always kept
  /// @param startOffset the log's start offset
  /// @return null if nothing is to be deleted
  @Nullable LogRemoval removal(List<Segment> segments, long startOffset) {
    long end = startOffset;
    long newestMs = -1;
    boolean tooOld = false;
    boolean tooMuch = false;
    long bytesBehind = Segments.sizeBytes(segments);
    for (Segment segment : segments.subList(0, segments.size() - 1)) {
      bytesBehind -= segment.size();
      if (!goes(segment, bytesBehind)) {
        break;
      }
      end = Math.max(end, segment.nextOffset());
      newestMs = Math.max(newestMs, segment.newestMs());
      tooOld |= isTooOld(segment);
      tooMuch |= !isTooOld(segment);
    }
    return end == startOffset
        ? null
        : new LogRemoval(startOffset, end, newestMs, reason(tooOld, tooMuch));
  }

  /// Whether retention or compaction has work in an unloaded log.
  boolean isDue(LogSummary log) {
    if (log.sizeBytes() == 0 || log.endOffset() > highWatermark) {
      return false;
    }
    CompactionConfig compaction = settings.compaction();
    return isTooOld(log.firstSegmentMs())
        || log.entry().startOffset() == log.endOffset()
        || (log.segmentCount() > 1 && isTooMuch(log.sizeBytes() - log.firstSegmentBytes()))
        || (compaction.enabled()
            && (compaction.storedHash() != log.compactionHash() || nowMs >= log.compactionDueMs()));
  }

  private String reason(boolean tooOld, boolean tooMuch) {
    String age = tooOld ? "retention.ms=" + settings.retentionMs() : "";
    String size = tooMuch ? "retention.bytes=" + settings.retentionBytes() : "";
    return age + (tooOld && tooMuch ? " and " : "") + size;
  }

  private boolean goes(Segment segment, long bytesBehind) {
    return segment.nextOffset() <= highWatermark && (isTooMuch(bytesBehind) || isTooOld(segment));
  }

  private boolean isTooMuch(long bytesBehind) {
    return settings.retentionBytes() >= 0 && bytesBehind >= settings.retentionBytes();
  }

  private boolean isTooOld(Segment segment) {
    return isTooOld(segment.newestMs());
  }

  private boolean isTooOld(long newestMs) {
    return settings.retentionMs() >= 0
        && newestMs >= 0
        && nowMs - newestMs > settings.retentionMs();
  }
}
