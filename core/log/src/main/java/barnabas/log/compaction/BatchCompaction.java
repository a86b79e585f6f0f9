package barnabas.log.compaction;

import barnabas.record.BatchFilter;
import barnabas.record.BatchHeader;
import barnabas.record.RecordReader;
import barnabas.record.RecordSource;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/// What compaction makes of a batch: itself, another one, or nothing. Used inside a task.
///
/// - The latest record of a key stays, older ones go; what lies behind `mappedTo` stays as it is.
/// - The first time that a tombstone is met, its batch gets a delete horizon; it goes in a later
///   pass, once that time has come (KIP-534). Whatever it deletes was gone by the first time.
/// - A record without a key goes.
/// - A batch without records stays if the log remembers it of its producer, so that sequence
///   numbers can be told from the log alone.
/// - Aborted records go; committed ones are like any others.
/// - A marker is like a tombstone once no record of its transaction is left, but the last one of a
///   producer that the log remembers stays, so that its epochs can be told from the log alone.
/// - Tombstones and markers stay until every replica has them.
///
/// Batches are shown in their order, from the log's first one on.
final class BatchCompaction {

  private final Superseded keys;
  private final long mappedTo;
  private final long nowMs;
  private final long horizonMs;
  private final long[] remembered;
  private final long compactedTo;

  /// The producers of which records of a transaction have stayed since their last marker.
  private final Set<Long> awaitingMarker = new HashSet<>();

  private final long everywhereOffset;
  private long heldOffset = Long.MAX_VALUE;
  private long purgedOffset;
  private long recordsSeen;
  private long recordsKept;
  private long tombstonesGoMs = Long.MAX_VALUE;

  /// @param keys what is superseded
  /// @param nowMs the time by which tombstones go
  /// @param deleteRetentionMs how long others stay from now on
  /// @param remembered base offsets of batches that the log remembers of producers, ascending
  /// @param compactedTo no aborted transaction that ends before it is told to consumers any more
  /// @param everywhereOffset all replicas have the log up to there
  BatchCompaction(
      Superseded keys,
      long nowMs,
      long deleteRetentionMs,
      long[] remembered,
      long compactedTo,
      long everywhereOffset) {
    this.everywhereOffset = everywhereOffset;
    this.compactedTo = compactedTo;
    this.keys = keys;
    this.mappedTo = keys.mappedTo();
    this.nowMs = nowMs;
    boolean never = nowMs > Long.MAX_VALUE - deleteRetentionMs;
    this.horizonMs = never ? Long.MAX_VALUE : nowMs + deleteRetentionMs;
    this.remembered = remembered;
  }

  /// Makes ready for a batch.
  void prepare(BatchHeader batch) throws IOException {
    keys.prepare(batch);
  }

  /// @param bytes those of the batch, which must be there until what is left of it was written
  /// @param aborted whether its transaction was
  Remains of(BatchHeader batch, RecordSource bytes, boolean aborted) {
    recordsSeen += batch.recordCount();
    Remains left = left(batch, bytes, aborted);
    int kept =
        switch (left) {
          case Remains.Whole.STAYS -> batch.recordCount();
          case Remains.Whole.GOES -> 0;
          case Remains.Part part -> part.filter().kept();
        };
    recordsKept += kept;
    if (kept > 0 && batch.isTransactional() && !batch.isControl()) {
      awaitingMarker.add(batch.producerId());
    }
    return left;
  }

  private Remains left(BatchHeader batch, RecordSource bytes, boolean aborted) {
    boolean isRemembered = Arrays.binarySearch(remembered, batch.baseOffset()) >= 0;
    if (batch.baseOffset() >= mappedTo) {
      return Remains.Whole.STAYS;
    }
    if (batch.isControl()) {
      return endsRecords(batch) || isRemembered ? Remains.Whole.STAYS : spentMarker(batch, bytes);
    }
    if (batch.recordCount() == 0) {
      return isRemembered ? Remains.Whole.STAYS : Remains.Whole.GOES;
    }
    if (aborted) {
      return isRemembered ? part(BatchFilter.of(batch, bytes, _ -> false)) : Remains.Whole.GOES;
    }
    boolean expired =
        batch.hasDeleteHorizon() && batch.baseTimestamp() <= nowMs && isDecided(batch);
    boolean tombstonesGo = expired && !isHeld(batch);
    BatchFilter filter =
        BatchFilter.of(
            batch, bytes, record -> record.offset() >= mappedTo || keeps(record, tombstonesGo));
    if (filter.kept() == 0) {
      return isRemembered ? part(filter) : Remains.Whole.GOES;
    }
    if (filter.keepsTombstones() && isDecided(batch) && !expired) {
      boolean met = batch.hasDeleteHorizon();
      tombstonesGoMs = Math.min(tombstonesGoMs, met ? batch.baseTimestamp() : horizonMs);
      if (!met) {
        return new Remains.Part(filter, horizonMs);
      }
    }
    return filter.kept() == batch.recordCount() ? Remains.Whole.STAYS : part(filter);
  }

  /// Whether records of a marker's transaction have stayed.
  private boolean endsRecords(BatchHeader marker) {
    return awaitingMarker.remove(marker.producerId());
  }

  /// A consumer that is told of an aborted transaction drops its producer's records until it meets
  /// the marker. So a marker stays as long as the log may tell of it.
  private Remains spentMarker(BatchHeader marker, RecordSource bytes) {
    if (!marker.hasDeleteHorizon()) {
      tombstonesGoMs = Math.min(tombstonesGoMs, horizonMs);
      return new Remains.Part(BatchFilter.of(marker, bytes, _ -> true), horizonMs);
    }
    if (marker.baseTimestamp() <= nowMs && marker.baseOffset() < compactedTo) {
      if (isHeld(marker)) {
        return Remains.Whole.STAYS;
      }
      purgedOffset = marker.nextOffset();
      return Remains.Whole.GOES;
    }
    tombstonesGoMs = Math.min(tombstonesGoMs, marker.baseTimestamp());
    return Remains.Whole.STAYS;
  }

  /// Whether a replica may lack a batch, and have what it deletes or decides.
  private boolean isHeld(BatchHeader batch) {
    boolean held = batch.nextOffset() > everywhereOffset;
    if (held) {
      heldOffset = Math.min(heldOffset, batch.lastOffset());
    }
    return held;
  }

  private static Remains part(BatchFilter filter) {
    return new Remains.Part(filter, Remains.Part.NO_HORIZON);
  }

  /// Whether it is known of all its records that nothing older lives on once this pass is over.
  private boolean isDecided(BatchHeader batch) {
    return batch.nextOffset() <= mappedTo;
  }

  private boolean keeps(RecordReader record, boolean tombstonesGo) {
    if (!record.hasKey() || keys.isSuperseded(record)) {
      return false;
    }
    boolean purged = tombstonesGo && !record.hasValue();
    if (purged) {
      purgedOffset = record.offset() + 1;
    }
    return !purged;
  }

  /// The offset behind the last tombstone or marker whose time was over; 0 if there was none.
  long purgedOffset() {
    return purgedOffset;
  }

  /// The first offset that stayed only for a replica that lacks it; the largest number if none did.
  long heldOffset() {
    return heldOffset;
  }

  /// Records that were looked at.
  long recordsSeen() {
    return recordsSeen;
  }

  /// When the first of the tombstones that stayed may go; the largest time if there are none.
  long tombstonesGoMs() {
    return tombstonesGoMs;
  }

  /// Records that stayed.
  long recordsKept() {
    return recordsKept;
  }
}
