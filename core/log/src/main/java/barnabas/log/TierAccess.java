package barnabas.log;

import barnabas.log.file.BlockTable;
import barnabas.log.file.ReadPlan;
import barnabas.log.producer.AbortedTransaction;
import barnabas.log.readiness.Need;
import barnabas.log.retention.SegmentRetentionInfo;
import barnabas.world.Disk;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The operations that tiered storage and holds need of a log. Used on the log's loop.
public record TierAccess(PartitionLog log) {
  /// Like [PartitionLog#readStable], for a result that is held for long: one slice of a file, or
  /// the memory of a small log. Batches that are in doubt are returned too, apart from earlier
  /// ones.
  ///
  /// @param limitOffset at most the last stable offset
  public void read(
      long offset,
      int maxBytes,
      long limitOffset,
      BiConsumer<ReadResult, List<AbortedTransaction>> result) {
    log.whenReady(
        Need.READ,
        () -> {
          if (log.residency().content() instanceof SegmentedLog files) {
            new StableRead(log, files.reader(), offset, maxBytes, ReadPlan.Purpose.UPLOAD, result)
                .run(limitOffset);
          } else {
            log.readStable(offset, maxBytes, limitOffset, result);
          }
        },
        refusal -> result.accept(new ReadResult.Refused(refusal), List.of()));
  }

  /// The size of the batches from an offset on, as far as it is known without I/O.
  public Size sizeFrom(long offset) {
    if (offset <= log.startOffset()
        || offset >= log.endOffset()
        || !(log.residency().content() instanceof SegmentedLog files)) {
      return Size.of(log.sizeBytes(), log.startOffset(), offset, log.endOffset(), 0);
    }
    Segment segment = files.segments().holding(offset);
    long later = files.segments().retentionInfoOf(offset).bytesBehind();
    long base = segment.baseOffset();
    if (!segment.isOpen() || offset <= base) {
      return Size.of(segment.size(), base, offset, segment.nextOffset(), later);
    }
    BlockTable table = segment.blocks().table();
    int block = table.holding((int) (offset - base));
    return block == table.count()
        ? Size.of(
            segment.size() - table.endPosition(),
            base + table.endDelta(),
            offset,
            segment.nextOffset(),
            later)
        : new Size(
            later + segment.size() - table.end(block),
            later + segment.size() - table.position(block));
  }

  /// Syncs the records that a log with `flush.messages` above 1 has only written.
  public void sync() {
    if (log.acceptsAppends()) {
      log.residency().content().syncFiles();
    }
  }

  /// Lets the next sweep apply local retention.
  public void checkRetentionSoon() {
    log.residency().content().checkRetentionSoon();
  }

  /// Whether the disk is nearly full, and so many bytes are a notable part of its free space.
  public boolean needsSpaceOf(long bytes) {
    Disk disk = log.residency().environment().disk();
    return Retention.isNearlyFull(disk) && bytes > disk.space().freeBytes() / 32;
  }

  /// The first segment of an unloaded log, which knows no other; null for a loaded log.
  public @Nullable SegmentRetentionInfo unloadedFirstSegment() {
    return log.residency().content() instanceof UnloadedLog unloaded
        ? UnloadedLog.firstSegment(unloaded.summary)
        : null;
  }

  /// The free space that is left until the disk is nearly full, as a multiple of the free space at
  /// which it is. Below 0, the replica lacks space for a hold.
  public double spaceMargin() {
    Disk.Space space = log.residency().environment().disk().space();
    long least = Retention.freeBytesMin(space);
    return least <= 0 ? Double.POSITIVE_INFINITY : (double) space.freeBytes() / least - 1;
  }

  /// Whether local compaction has removed tombstones or markers, or may do so.
  public boolean mayPurge() {
    return log.mayBeCompacted() || log.purgedOffset() > 0 || isCompacting();
  }

  /// Whether a compaction pass from before the log was tiered may still replace a segment.
  public boolean isCompacting() {
    return log.residency().content().isCompacting();
  }

  /// A lower bound and an estimate.
  public record Size(long bytesMin, long bytes) {
    private static Size of(
        long bytes, long baseOffset, long offset, long endOffset, long laterBytes) {
      if (offset >= endOffset) {
        return new Size(laterBytes, laterBytes);
      }
      double share = Math.min(1, (endOffset - offset) / (double) (endOffset - baseOffset));
      return new Size(
          laterBytes + (offset <= baseOffset ? bytes : 0),
          laterBytes + (long) Math.ceil(bytes * share));
    }
  }
}
