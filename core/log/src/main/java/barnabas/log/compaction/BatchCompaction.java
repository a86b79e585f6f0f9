package barnabas.log.compaction;

import barnabas.log.retention.Hold;
import barnabas.record.BatchFilter;
import barnabas.record.BatchHeader;
import barnabas.record.RecordReader;
import barnabas.record.RecordSource;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decides for each batch whether compaction keeps, rewrites or drops it. For use inside a disk
/// task.
///
/// - Only the latest record of a key is kept. Records at or after `mappedTo` are left unchanged.
/// - The first pass that sees a tombstone removes the records it deletes and sets a delete horizon
///   on its batch. A later pass removes the tombstone once that time has passed (KIP-534).
/// - Records without a key are removed.
/// - An empty batch is kept if the producer state still refers to it, so that sequence numbers can
///   be rebuilt from the log alone.
/// - Aborted records are removed; committed ones are treated like any others.
/// - A marker is treated like a tombstone once no record of its transaction is left. The last
///   marker of a known producer is kept, so that its epochs can be rebuilt from the log alone.
/// - Tombstones and markers are kept until every replica has them.
///
/// Batches must be passed in order, from the start of the log.
public final class BatchCompaction {

  private final Superseded keys;
  private final long mappedTo;
  private final long nowMs;
  private final long horizonMs;
  private final long[] remembered;
  private final long compactedTo;

  /// The producers of which records of a transaction have stayed since their last marker.
  private final Set<Long> awaitingMarker = new HashSet<>();

  private final long fullyReplicatedOffset;
  private final Hold hold;
  private long heldOffset = Long.MAX_VALUE;
  private long purgedOffset;
  private long recordsSeen;
  private long recordsKept;
  private long tombstonesGoMs = Long.MAX_VALUE;
  private long readerCheckMs = Long.MAX_VALUE;

  /// @param keys identifies the superseded records
  /// @param nowMs the time against which delete horizons are checked
  /// @param deleteRetentionMs how long newly seen tombstones are kept
  /// @param remembered base offsets of the batches that the producer state refers to, ascending
  /// @param compactedTo aborted transactions that end before it are no longer reported to consumers
  /// @param fullyReplicatedOffset all replicas have the log up to this offset
  BatchCompaction(
      Superseded keys,
      long nowMs,
      long deleteRetentionMs,
      long[] remembered,
      long compactedTo,
      long fullyReplicatedOffset,
      Hold hold) {
    this.hold = hold;
    this.fullyReplicatedOffset = fullyReplicatedOffset;
    this.compactedTo = compactedTo;
    this.keys = keys;
    this.mappedTo = keys.mappedTo();
    this.nowMs = nowMs;
    boolean never = nowMs > Long.MAX_VALUE - deleteRetentionMs;
    this.horizonMs = never ? Long.MAX_VALUE : nowMs + deleteRetentionMs;
    this.remembered = remembered;
  }

  /// For batches in remote storage, from which no producer state is rebuilt.
  ///
  /// @param compactedTo later tombstones and markers are held
  public static BatchCompaction ofRemote(
      KeyScan keys, long nowMs, long deleteRetentionMs, long compactedTo, Hold hold) {
    return new BatchCompaction(
        keys, nowMs, deleteRetentionMs, new long[0], compactedTo, compactedTo, hold);
  }

  /// A copy that continues at the same batch, for work that may be discarded.
  public BatchCompaction copy() {
    var copy =
        new BatchCompaction(
            keys, nowMs, horizonMs - nowMs, remembered, compactedTo, fullyReplicatedOffset, hold);
    copy.awaitingMarker.addAll(awaitingMarker);
    copy.heldOffset = heldOffset;
    copy.purgedOffset = purgedOffset;
    copy.recordsSeen = recordsSeen;
    copy.recordsKept = recordsKept;
    copy.tombstonesGoMs = tombstonesGoMs;
    copy.readerCheckMs = readerCheckMs;
    return copy;
  }

  /// Whether a later hold needs tombstones or markers that this pass has removed.
  boolean conflictsWith(Hold later) {
    return later.covers(purgedOffset)
        && (later.offset() < hold.offset() || later.tombstoneMsMax() != hold.tombstoneMsMax());
  }

  /// The delete horizon that this pass sets.
  public long horizonMs() {
    return horizonMs;
  }

  /// Drops the batches from the cursor on that need not be read, and moves the cursor past them.
  ///
  /// @return null if the next batch must be read
  BatchRuns.@Nullable Run skip(BatchCursor cursor) {
    BatchRuns.Run run = keys.runAt(cursor);
    if (run == null || hasRemembered(run)) {
      return null;
    }
    recordsSeen += run.recordCount();
    cursor.skip(run);
    return run;
  }

  private boolean hasRemembered(BatchRuns.Run run) {
    int found = Arrays.binarySearch(remembered, run.baseOffset());
    int next = found < 0 ? -found - 1 : found;
    return next < remembered.length && remembered[next] < run.nextOffset();
  }

  /// Prepares for a batch.
  void prepare(BatchHeader batch) throws IOException {
    keys.prepare(batch);
  }

  /// @param bytes the batch's bytes, which must stay valid until the result has been written
  /// @param aborted whether its transaction was aborted
  public RetainedRecords of(BatchHeader batch, RecordSource bytes, boolean aborted) {
    recordsSeen += batch.recordCount();
    RetainedRecords left = left(batch, bytes, aborted);
    int kept =
        switch (left) {
          case RetainedRecords.Whole.STAYS -> batch.recordCount();
          case RetainedRecords.Whole.GOES -> 0;
          case RetainedRecords.Part part -> part.filter().kept();
        };
    recordsKept += kept;
    if (kept > 0 && batch.isTransactional() && !batch.isControl()) {
      awaitingMarker.add(batch.producerId());
    }
    return left;
  }

  private RetainedRecords left(BatchHeader batch, RecordSource bytes, boolean aborted) {
    boolean isRemembered = Arrays.binarySearch(remembered, batch.baseOffset()) >= 0;
    if (batch.baseOffset() >= mappedTo) {
      return RetainedRecords.Whole.STAYS;
    }
    if (batch.isControl()) {
      return endsRecords(batch) || isRemembered
          ? RetainedRecords.Whole.STAYS
          : spentMarker(batch, bytes);
    }
    if (batch.recordCount() == 0) {
      return isRemembered ? RetainedRecords.Whole.STAYS : RetainedRecords.Whole.GOES;
    }
    if (aborted) {
      return isRemembered
          ? part(BatchFilter.of(batch, bytes, _ -> false))
          : RetainedRecords.Whole.GOES;
    }
    boolean expired =
        batch.hasDeleteHorizon() && batch.baseTimestamp() <= nowMs && isDecided(batch);
    long tombstonesGoBefore =
        !expired || isHeld(batch) ? 0 : awaitsReader(batch) ? hold.purgedOffset() : Long.MAX_VALUE;
    BatchFilter filter =
        BatchFilter.of(
            batch,
            bytes,
            record -> record.offset() >= mappedTo || keeps(record, tombstonesGoBefore));
    if (filter.kept() == 0) {
      return isRemembered ? part(filter) : RetainedRecords.Whole.GOES;
    }
    if (filter.keepsTombstones() && isDecided(batch) && !expired) {
      boolean met = batch.hasDeleteHorizon();
      tombstonesGoMs = Math.min(tombstonesGoMs, met ? batch.baseTimestamp() : horizonMs);
      if (!met) {
        return new RetainedRecords.Part(filter, horizonMs);
      }
    }
    return filter.kept() == batch.recordCount() ? RetainedRecords.Whole.STAYS : part(filter);
  }

  /// Whether records of a marker's transaction have stayed.
  private boolean endsRecords(BatchHeader marker) {
    return awaitingMarker.remove(marker.producerId());
  }

  /// A consumer that is given an aborted transaction drops that producer's records until it sees
  /// the marker. So a marker is kept as long as the log may report its transaction.
  private RetainedRecords spentMarker(BatchHeader marker, RecordSource bytes) {
    if (!marker.hasDeleteHorizon()) {
      tombstonesGoMs = Math.min(tombstonesGoMs, horizonMs);
      return new RetainedRecords.Part(BatchFilter.of(marker, bytes, _ -> true), horizonMs);
    }
    if (marker.baseTimestamp() <= nowMs && marker.baseOffset() < compactedTo) {
      if (isHeld(marker) || awaitsReader(marker)) {
        return RetainedRecords.Whole.STAYS;
      }
      purgedOffset = marker.nextOffset();
      return RetainedRecords.Whole.GOES;
    }
    tombstonesGoMs = Math.min(tombstonesGoMs, marker.baseTimestamp());
    return RetainedRecords.Whole.STAYS;
  }

  /// Whether a replica may lack this batch while still having the records that it deletes or
  /// aborts.
  private boolean isHeld(BatchHeader batch) {
    boolean held = batch.nextOffset() > fullyReplicatedOffset;
    if (held) {
      heldOffset = Math.min(heldOffset, batch.lastOffset());
    }
    return held;
  }

  /// Whether the [Hold] keeps a batch's expired tombstones, or a spent marker: a reader can't tell
  /// which of the two has raised the purged offset. The reader's progress starts no pass, so the
  /// pass is repeated: after `delete.retention.ms`, and the less often, the longer the reader has
  /// been behind.
  private boolean awaitsReader(BatchHeader batch) {
    long latestMs = hold.tombstonesGoMs(batch.nextOffset(), batch.baseTimestamp());
    if (latestMs <= nowMs) {
      return false;
    }
    long retryMs = Math.max(horizonMs, nowMs + 1 + (nowMs - batch.baseTimestamp()) / 4);
    readerCheckMs = Math.min(readerCheckMs, retryMs);
    tombstonesGoMs = Math.min(tombstonesGoMs, latestMs);
    return true;
  }

  private static RetainedRecords part(BatchFilter filter) {
    return new RetainedRecords.Part(filter, RetainedRecords.Part.NO_HORIZON);
  }

  /// Whether this pass removes every record that the batch's records supersede.
  private boolean isDecided(BatchHeader batch) {
    return batch.nextOffset() <= mappedTo;
  }

  private boolean keeps(RecordReader record, long tombstonesGoBefore) {
    if (!record.hasKey() || keys.isSuperseded(record)) {
      return false;
    }
    boolean purged = record.offset() < tombstonesGoBefore && !record.hasValue();
    if (purged) {
      purgedOffset = record.offset() + 1;
    }
    return !purged;
  }

  /// The offset after the last tombstone or marker whose time was over; 0 if there was none.
  public long purgedOffset() {
    return purgedOffset;
  }

  /// The first offset that was kept only because a replica lacks it; Long.MAX_VALUE if none was.
  public long heldOffset() {
    return heldOffset;
  }

  /// The number of records examined.
  long recordsSeen() {
    return recordsSeen;
  }

  /// When the first retained tombstone may be removed; Long.MAX_VALUE if there are none.
  public long tombstonesGoMs() {
    return Math.min(tombstonesGoMs, readerCheckMs);
  }

  /// The same if the hold stays as it is.
  public long tombstonesGoWithSameHoldMs() {
    return tombstonesGoMs;
  }

  /// Records that stayed.
  long recordsKept() {
    return recordsKept;
  }
}
