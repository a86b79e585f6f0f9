package barnabas.replica.tier;

import barnabas.log.CompactionConfig;
import barnabas.log.TierAccess;
import barnabas.log.retention.Hold;
import barnabas.log.retention.SegmentRetentionInfo;
import barnabas.metadata.image.RemotePointer;
import barnabas.replica.common.Tiers;
import barnabas.replica.model.TierSettings;
import barnabas.replica.remote.RemoteRetention;

/// Decides the next change of a leader's remote log, without I/O. Used on the partition's loop.
record TierPolicy(Tiers tiers, long nowMs) {
  private static final long HOUR_MS = 3_600_000;
  private static final long DAY_MS = 24 * HOUR_MS;

  /// Less is uploaded only daily, since each request costs money.
  private static final long HOURLY_BYTES_MIN = 1 << 20;

  /// For one check, since each takes a scan of all segments.
  private static final int EXPIRED_SEGMENTS_MAX = 500;

  enum Step {
    NONE,
    /// Continues from the newest manifest in the store.
    ADOPT,
    /// Stores a placeholder for the objects that the store has lost.
    FILL,
    /// Restarts the log of an elected replica at the remote end.
    RESTART,
    /// Drops all objects of a topic that is no longer tiered.
    CLEAR,
    UPLOAD,
    /// Drops the objects before the start offset, or beyond the retention.
    TRIM,
    /// The same if only retention may be due, so that nothing is stored if a hold keeps the
    /// objects.
    EXPIRE
  }

  /// @param leading false while an elected replica may not lead
  /// @param periodic whether steps count that only time makes due
  Step next(boolean leading, boolean periodic) {
    if (tiers.mustAdopt()) {
      return Step.ADOPT;
    } else if (tiers.followsGap()) {
      return Step.FILL;
    } else if (!leading) {
      return tiers.mayLead() ? Step.NONE : Step.RESTART;
    } else if (!tiers.settings().enabled()) {
      return tiers.pointer().manifest().bytes() > 0 ? Step.CLEAR : Step.NONE;
    } else if (tiers.settings().copying() && isUploadDue(periodic)) {
      return Step.UPLOAD;
    }
    return periodic ? deletion() : Step.NONE;
  }

  /// The step that drops objects, if one is due.
  Step deletion() {
    RemotePointer.Summary manifest = tiers.pointer().manifest();
    if (manifest.bytes() > 0 && tiers.startOffset() > manifest.startOffset()) {
      return Step.TRIM;
    }
    return retention(tiers.pendingOffset()).mayBeDue(manifest) ? Step.EXPIRE : Step.NONE;
  }

  /// The end of the segments that have passed the total retention before their upload, as have all
  /// earlier records; -1 if there are none.
  long expiredOffset() {
    RemoteRetention total = retention(tiers.log().endOffset(), tiers.hold().onDisk(0));
    RemotePointer.Summary manifest = tiers.pointer().manifest();
    // An object without timestamps is as old as its upload.
    long newestMs =
        tiers.hasRemoteRecords() ? Math.max(manifest.maxTimestamp(), manifest.uploadedMs()) : 0;
    long offset = tiers.pendingOffset();
    for (int i = 0; i < EXPIRED_SEGMENTS_MAX && offset < stableOffset(); i++) {
      SegmentRetentionInfo segment = tiers.log().retentionInfoOf(offset);
      newestMs = Math.max(newestMs, segment.newestMs() < 0 ? nowMs : segment.newestMs());
      if (segment.nextOffset() <= offset
          || segment.nextOffset() > stableOffset()
          || !total.deletes(segment.nextOffset(), newestMs, segment.bytesBehind())) {
        break;
      }
      offset = segment.nextOffset();
    }
    return offset > tiers.pendingOffset() ? offset : -1;
  }

  /// The remote end if all objects have passed the total retention; else 0.
  long expiredRemoteEnd() {
    RemotePointer.Summary manifest = tiers.pointer().manifest();
    long end = tiers.pointer().endOffset();
    long newestMs = Math.max(manifest.maxTimestamp(), manifest.uploadedMs());
    return retention(end).deletes(end, newestMs, 0) ? end : 0;
  }

  /// The records before it are committed, and their transactions have ended.
  long stableOffset() {
    return tiers.log().lastStableOffset(tiers.log().committedHint());
  }

  /// The retention of objects that end at an offset. While uploads are switched off, a held object
  /// keeps all later records on the disk. So it gives way with them, if that frees space.
  RemoteRetention retention(long endOffset) {
    Hold hold = tiers.hold();
    boolean blocks = !tiers.settings().copying() && hold.covers(endOffset) && hasExpiredBacklog();
    return retention(endOffset, blocks ? hold.onDisk(0) : hold);
  }

  private boolean hasExpiredBacklog() {
    if (!(local().unloadedFirstSegment() instanceof SegmentRetentionInfo first)) {
      return expiredOffset() >= 0;
    }
    return tiers.log().startOffset() >= tiers.pendingOffset()
        && first.newestMs() >= 0
        && retention(tiers.log().endOffset(), Hold.NONE)
            .deletes(first.nextOffset(), first.newestMs(), first.bytesBehind());
  }

  private RemoteRetention retention(long endOffset, Hold hold) {
    return new RemoteRetention(
        tiers.settings().retentionMs(),
        tiers.settings().retentionBytes(),
        nowMs,
        local().sizeFrom(endOffset).bytesMin(),
        hold);
  }

  /// The size of the stable records that are not uploaded.
  long pendingBytes() {
    return local().sizeFrom(tiers.pendingOffset()).bytes()
        - local().sizeFrom(stableOffset()).bytes();
  }

  private boolean isUploadDue(boolean periodic) {
    long from = tiers.pendingOffset();
    if (from >= stableOffset()) {
      return false;
    }
    long bytes = pendingBytes();
    if (bytes >= HOURLY_BYTES_MIN && local().needsSpaceOf(bytes)) {
      return true;
    }
    if ((periodic && delaysCompaction()) || from < tiers.pointer().takeOver().formerEndOffset()) {
      return true;
    }
    SegmentRetentionInfo segment = tiers.log().retentionInfoOf(from);
    return !isDelayed(segment, bytes)
        && (bytes >= tiers.settings().objectBytes()
            || (periodic && (!segment.active() || hasWaited(bytes))));
  }

  /// Only uploaded records are compacted.
  private boolean delaysCompaction() {
    CompactionConfig compaction = tiers.log().settings().compaction();
    return compaction.enabled()
        && nowMs - tiers.pointer().manifest().uploadedMs() >= compaction.lagMaxMs();
  }

  private boolean isDelayed(SegmentRetentionInfo segment, long bytes) {
    TierSettings settings = tiers.settings();
    return (settings.lagMs() > 0 || settings.lagBytes() > 0)
        && !reaches(Math.abs(nowMs - segment.newestMs()), settings.lagMs())
        && !reaches(Math.max(0, bytes - settings.objectBytes()), settings.lagBytes());
  }

  private boolean hasWaited(long bytes) {
    long waitedMs = Math.abs(nowMs - tiers.pointer().manifest().uploadedMs());
    return waitedMs >= (bytes >= HOURLY_BYTES_MIN ? HOUR_MS : DAY_MS)
        || reaches(waitedMs, tiers.log().settings().retentionMs())
        || reaches(bytes, tiers.log().settings().retentionBytes());
  }

  private static boolean reaches(long value, long limit) {
    return limit >= 0 && value >= limit;
  }

  private TierAccess local() {
    return new TierAccess(tiers.log());
  }
}
