package barnabas.log;

import barnabas.log.file.LogSummary;
import barnabas.log.retention.Hold;
import barnabas.log.retention.LogRemoval;
import barnabas.log.retention.SegmentRetentionInfo;
import barnabas.world.Disk;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The retention policy: decides which of a log's oldest segments to delete.
///
/// @param nowMs the wall-clock time, from the [TrustedClock]
/// @param highWatermark segments that extend beyond it are kept
/// @param tiered whether the records before `highWatermark` are in remote storage
/// @param lacksSpace whether a nearly full disk has lowered the limit of the size
/// @param hold none for a tiered log, whose deleted records stay readable in remote storage
record Retention(
    LogSettings settings,
    long nowMs,
    long highWatermark,
    boolean tiered,
    boolean lacksSpace,
    Hold hold) {
  /// A timestamp that is further in the future is taken for a mistake: the default limit of topics.
  static final long AHEAD_MS_MAX = 3_600_000;

  /// A disk is nearly full with less than a tenth free. A small one needs this much, or half of its
  /// size, for the records that arrive until uploaded ones are deleted.
  private static final long FREE_BYTES_MIN = 4L << 30;

  /// On a nearly full disk, each check deletes a tiered log's first segment and a quarter of the
  /// rest, as far as they are uploaded. A hold gives way at the same pace.
  ///
  /// @param laterBytes the size of all segments but the first
  static Retention of(
      LogSettings settings,
      LogEnvironment environment,
      LogListener listener,
      long highWatermark,
      long laterBytes) {
    long nowMs = environment.trustedWallMs();
    long uploaded = listener.uploadedOffset();
    long keptBytes = laterBytes - laterBytes / 4;
    if (uploaded < 0) {
      Hold hold = listener.hold().onDisk(keptBytes);
      return new Retention(settings, nowMs, highWatermark, false, hold.lacksSpace(), hold);
    }
    boolean lacksSpace =
        isNearlyFull(environment.disk())
            && (settings.retentionBytes() < 0 || settings.retentionBytes() > keptBytes);
    return new Retention(
        lacksSpace ? settings.withRetention(settings.retentionMs(), keptBytes) : settings,
        nowMs,
        Math.min(highWatermark, uploaded),
        true,
        lacksSpace,
        Hold.NONE);
  }

  static boolean isNearlyFull(Disk disk) {
    Disk.Space space = disk.space();
    return space.freeBytes() < freeBytesMin(space);
  }

  /// With less free space, a disk is nearly full.
  static long freeBytesMin(Disk.Space space) {
    return Math.clamp(FREE_BYTES_MIN, space.totalBytes() / 10, space.totalBytes() / 2);
  }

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

  /// Whether the active segment should be closed: all its records are too old, or it keeps uploaded
  /// records beyond their local retention.
  boolean activeExpired(Segment active) {
    if (tiered
        && active.baseOffset() < highWatermark
        && (isTooMuch(active.size()) || hasExpired(active.firstMs()))) {
      return active.size() > 0;
    }

    return active.size() > 0
        && active.nextOffset() <= highWatermark
        && isTooOld(active)
        && !isHeld(active, 0);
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
        : new LogRemoval(startOffset, end, newestMs, reason(tooOld, tooMuch) + holdLimit(end));
  }

  /// Whether retention or compaction has work in an unloaded log.
  boolean isDue(LogSummary log) {
    if (log.sizeBytes() == 0 || log.endOffset() > highWatermark) {
      return false;
    }
    CompactionConfig compaction = settings.compaction();
    SegmentRetentionInfo first = UnloadedLog.firstSegment(log);
    boolean expired =
        isTooOld(first.newestMs()) || (!first.active() && isTooMuch(first.bytesBehind()));
    return (expired
            && !hold.keeps(first.nextOffset(), nowMs - first.newestMs(), first.bytesBehind()))
        || log.entry().startOffset() == log.endOffset()
        || (tiered && !log.small() && settings.retentionBytes() == 0)
        || (compaction.enabled()
            && (compaction.storedHash() != log.compactionHash() || nowMs >= log.compactionDueMs()));
  }

  private String reason(boolean tooOld, boolean tooMuch) {
    String tier = tiered ? "local." : "";
    String age = tooOld ? tier + "retention.ms=" + settings.retentionMs() : "";
    String limit =
        lacksSpace && tiered
            ? "a nearly full disk"
            : tier + "retention.bytes=" + settings.retentionBytes();
    String size = tooMuch ? limit : "";
    return age + (tooOld && tooMuch ? " and " : "") + size;
  }

  private String holdLimit(long endOffset) {
    if (!hold.covers(endOffset)) {
      return "";
    }
    return lacksSpace
        ? ", despite a hold, since the disks are nearly full,"
        : ", beyond the limits of a hold,";
  }

  private boolean goes(Segment segment, long bytesBehind) {
    return segment.nextOffset() <= highWatermark
        && (isTooMuch(bytesBehind) || isTooOld(segment))
        && !isHeld(segment, bytesBehind);
  }

  private boolean isHeld(Segment segment, long bytesBehind) {
    return hold.keeps(segment.nextOffset(), nowMs - segment.newestMs(), bytesBehind);
  }

  private boolean isTooMuch(long bytesBehind) {
    return settings.retentionBytes() >= 0 && bytesBehind >= settings.retentionBytes();
  }

  private boolean isTooOld(Segment segment) {
    return isTooOld(segment.newestMs());
  }

  private boolean isTooOld(long newestMs) {
    return hasExpired(newestMs)
        || (tiered && settings.retentionMs() >= 0 && newestMs - nowMs > AHEAD_MS_MAX);
  }

  private boolean hasExpired(long newestMs) {
    return settings.retentionMs() >= 0
        && newestMs >= 0
        && nowMs - newestMs > settings.retentionMs();
  }
}
