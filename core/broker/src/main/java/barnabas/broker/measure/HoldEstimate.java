package barnabas.broker.measure;

import barnabas.log.CompactionConfig;
import barnabas.log.LogSettings;
import barnabas.log.PartitionLog;
import barnabas.log.TierAccess;
import barnabas.log.retention.Hold;
import barnabas.log.retention.SegmentRetentionInfo;
import barnabas.replica.Partition;
import barnabas.replica.common.Tiers;
import org.jspecify.annotations.Nullable;

/// Estimates when a hold gives way, and an unread record is deleted: once the record has passed
/// both the topic's retention and the limits of the hold. Immutable.
///
/// @param usual the estimate without the hold
/// @param held the estimate with the hold's limits in place of the retention
record HoldEstimate(RetentionEstimate usual, RetentionEstimate held) implements DeletionEstimate {
  /// The estimate for a record that a hold keeps. If it lacks space, the hold keeps nothing beyond
  /// the retention.
  static DeletionEstimate of(
      Partition partition, PartitionLog log, OldestUnread oldest, long nowMs) {
    HoldEstimate estimate = ofLimits(partition, log, RetentionEstimate.of(partition, log, oldest));
    boolean givesWay =
        partition.hold().lacksSpace()
            && ofFirstOnDisk(partition, log) instanceof HoldEstimate onDisk
            && onDisk.usual.isSoon(nowMs);
    return givesWay ? estimate.usual : estimate;
  }

  /// The estimate for the first held record that only the brokers' disks have; null if there is
  /// none.
  static @Nullable HoldEstimate ofFirstOnDisk(Partition partition, PartitionLog log) {
    long from = partition.tiers() instanceof Tiers tiers ? tiers.pendingOffset() : 0;
    return ofFirstHeld(partition, log, from);
  }

  /// In a compacted topic, the record may be a tombstone, which `delete.retention.ms` removes.
  private static HoldEstimate ofLimits(
      Partition partition, PartitionLog log, RetentionEstimate retention) {
    Hold hold = partition.hold();
    LogSettings settings = retention.settings();
    CompactionConfig compaction = settings.compaction();
    SegmentRetentionInfo segment = retention.outcome();
    long usualMs = settings.retentionMs();
    long heldMs = hold.ageMsMax();
    if (compaction.enabled() && (usualMs < 0 || compaction.deleteRetentionMs() < usualMs)) {
      usualMs = compaction.deleteRetentionMs();
      heldMs = Hold.extend(usualMs, hold.tombstoneMsMax());
      // A tombstone's time does not depend on the newer records of its segment.
      long newestMs = retention.oldestMs() < 0 ? segment.newestMs() : retention.oldestMs();
      segment =
          new SegmentRetentionInfo(
              newestMs, segment.nextOffset(), segment.bytesBehind(), segment.active());
    }
    var usual =
        new RetentionEstimate(
            segment,
            settings.withRetention(usualMs, settings.retentionBytes()),
            retention.oldestMs());
    if (compaction.enabled()) {
      // The size limit of tombstones counts the whole log: see Hold#ofSize.
      long bytes = Math.max(log.sizeBytes(), partition.leadership().remote().manifest().bytes());
      segment = new SegmentRetentionInfo(segment.newestMs(), segment.nextOffset(), bytes, false);
    }
    return new HoldEstimate(
        usual,
        new RetentionEstimate(
            segment, settings.withRetention(heldMs, hold.bytesMax()), retention.oldestMs()));
  }

  /// The estimate for the first held record from an offset on; null if there is none.
  static @Nullable HoldEstimate ofFirstHeld(
      Partition partition, PartitionLog log, long fromOffset) {
    long offset =
        Math.max(fromOffset, Math.max(partition.hold().offset(), partition.startOffset()));
    if (offset >= log.endOffset()) {
      return null;
    }
    long oldestMs =
        partition.tiers() instanceof Tiers tiers && tiers.isUploaded(offset)
            ? tiers.pointer().manifest().oldestMs()
            : -1;
    var retention = RetentionEstimate.of(partition, log, new OldestUnread(offset, oldestMs, false));
    if (oldestMs < 0
        && new TierAccess(log).unloadedFirstSegment() instanceof SegmentRetentionInfo first) {
      // If the first segment of an unloaded log has expired and is still there, the hold keeps it.
      retention = new RetentionEstimate(first, retention.settings(), -1);
    }
    return ofLimits(partition, log, retention);
  }

  /// Whether the record has passed the topic's retention.
  boolean hasExpired(long nowMs) {
    long atMs = usual.end(nowMs, 0).atMs();
    return atMs != RetentionEstimate.NEVER && atMs <= nowMs;
  }

  /// The same, or the record is in a closed segment of a compacted log whose times are not loaded.
  boolean mayHaveExpired(long nowMs) {
    SegmentRetentionInfo segment = usual.outcome();
    return hasExpired(nowMs)
        || (usual.settings().compaction().enabled() && segment.newestMs() < 0 && !segment.active());
  }

  @Override
  public RetentionEstimate.End end(long nowMs, double bytesPerSecond) {
    RetentionEstimate.End retention = usual.end(nowMs, bytesPerSecond);
    RetentionEstimate.End limit = held.end(nowMs, bytesPerSecond);
    if (retention.atMs() == RetentionEstimate.NEVER
        || (limit.atMs() != RetentionEstimate.NEVER && limit.atMs() < retention.atMs())) {
      return retention;
    }
    return new RetentionEstimate.End(limit.atMs(), "the hold's limit, like " + limit.reason());
  }

  @Override
  public boolean isSoon(long nowMs) {
    return usual.isSoon(nowMs) && held.isSoon(nowMs);
  }
}
