package barnabas.log.producer;

import barnabas.record.BatchHeader;
import barnabas.wire.UnknownTag;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state of one producer in a log: its epoch, last five batches, open transaction and last
/// marker. Owned by [ProducerStates].
public final class ProducerEntry {

  /// As many as a producer may have in flight on one connection.
  public static final int BATCHES_MAX = 5;

  /// Half of all sequence numbers. After a wrap-around the other half counts as not yet sent.
  private static final int STORED_SEQUENCES_MAX = 1 << 30;

  // The fields of a batch in `batches`.
  private static final int SEQUENCES = 0;
  private static final int FIRST_OFFSET = 1;
  private static final int LAST_OFFSET = 2;
  private static final int TIMESTAMP = 3;
  private static final int FIELDS = 4;

  public final long producerId;
  short epoch;
  int count;

  /// The last `count` batches, the oldest first. Grows with them: many producers send only one.
  private long[] batches = new long[FIELDS];

  /// The number of consecutive sequences before [#nextSequence] that were appended to this log.
  int storedSequences;

  /// Tagged fields written by a later release.
  public List<UnknownTag> tags = List.of();

  /// The time of its last append, on the loop's monotonic clock.
  long usedNanos;

  /// The offset after its last batch or marker, and the largest timestamp in that.
  long endOffset;

  long lastTimestampMs = -1;

  /// Where its open transaction begins, -1 if it has none; and since when this process knows it.
  long transactionOffset = -1;

  long openedNanos;

  /// The offset of its last marker; -1 if it has none.
  long markerOffset = -1;

  int coordinatorEpoch = -1;

  /// Whether the log saw its epoch begin, so that no batch of that epoch can have been forgotten.
  boolean epochRaised;

  ProducerEntry(long producerId, short epoch) {
    this.producerId = producerId;
    this.epoch = epoch;
  }

  public short epoch() {
    return epoch;
  }

  /// Where its open transaction begins, -1 if it has none.
  public long transactionOffset() {
    return transactionOffset;
  }

  public boolean hasOpenTransaction() {
    return transactionOffset >= 0;
  }

  boolean isOpenBefore(long offset) {
    return hasOpenTransaction() && transactionOffset < offset;
  }

  /// Whether its last batch was copied from another cluster. Such a batch has no epoch or, if
  /// release 0.3 copied it, only no sequence.
  boolean isImported() {
    return epoch < 0 || (count == 0 && markerOffset < 0);
  }

  /// Since when this process knows its open transaction, by the loop's clock.
  public long openedNanos() {
    return openedNanos;
  }

  /// Where its last marker is, -1 if it has none.
  public long markerOffset() {
    return markerOffset;
  }

  /// The epoch of the coordinator that sent its last marker, -1 if it has none.
  public int coordinatorEpoch() {
    return coordinatorEpoch;
  }

  /// The sequence number that its next batch begins with.
  public int nextSequence() {
    return count == 0 ? 0 : (lastSequence(count - 1) + 1) & Integer.MAX_VALUE;
  }

  /// The offset after its last record, 0 if none is remembered.
  long nextOffset() {
    return endOffset;
  }

  /// The decision for a batch with these sequences if it is a duplicate, otherwise null. A batch
  /// that only partly overlaps a cached one is not a duplicate.
  @Nullable ProducerDecision duplicate(int first, int last) {
    for (int index = 0; index < count; index++) {
      if (firstSequence(index) == first && lastSequence(index) == last) {
        return new ProducerDecision.Duplicate(
            field(index, FIRST_OFFSET), field(index, LAST_OFFSET), field(index, TIMESTAMP));
      }
    }
    return holdsOlder(first, last)
        ? new ProducerDecision.OlderDuplicate(field(0, FIRST_OFFSET))
        : null;
  }

  private boolean holdsOlder(int first, int last) {
    return age(firstSequence(0)) < age(last)
        && age(last) <= age(first)
        && age(first) <= storedSequences;
  }

  /// Whether the log holds sequences directly before those of the remembered batches.
  boolean hasOlderSequences() {
    return count > 0 && age(firstSequence(0)) < storedSequences;
  }

  ProducerSummary summary() {
    int sequence = count == 0 ? -1 : lastSequence(count - 1);
    return new ProducerSummary(
        producerId, epoch, sequence, lastTimestampMs, coordinatorEpoch, transactionOffset);
  }

  /// See [ProducerStates#before]; null if nothing before the offset is remembered.
  @Nullable ProducerEntry before(long offset) {
    if ((count == 0 ? endOffset - 1 : field(0, LAST_OFFSET)) >= offset) {
      return null;
    }
    var copy = new ProducerEntry(producerId, epoch);
    forEach(
        (first, last, firstAt, lastAt, timestampMs) -> {
          if (lastAt < offset) {
            copy.add(first, last, firstAt, lastAt, timestampMs);
          }
        });
    copy.storedSequences =
        Math.max(copy.storedSequences, storedSequences - age(copy.nextSequence()));
    copy.epochRaised = epochRaised;
    copy.usedNanos = usedNanos;
    copy.transactionOffset = isOpenBefore(offset) ? transactionOffset : -1;
    if (markerOffset < offset) {
      copy.markerOffset = markerOffset;
      copy.coordinatorEpoch = coordinatorEpoch;
    }
    if (endOffset <= offset) {
      copy.endOffset = endOffset;
      copy.lastTimestampMs = lastTimestampMs;
    }
    return copy;
  }

  /// Takes over the marker and batches of an earlier state, which this state may have missed.
  /// Consumes that state.
  void mergeEarlier(ProducerEntry earlier) {
    if (earlier.markerOffset > markerOffset) {
      markerOffset = earlier.markerOffset;
      coordinatorEpoch = earlier.coordinatorEpoch;
    }
    if (earlier.epoch != epoch) {
      return;
    }
    forEach(
        (first, last, firstAt, lastAt, timestampMs) -> {
          if (firstAt >= earlier.endOffset) {
            earlier.add(first, last, firstAt, lastAt, timestampMs);
          }
        });
    batches = earlier.batches;
    count = earlier.count;
    storedSequences = Math.max(storedSequences, earlier.storedSequences);
  }

  void add(BatchHeader batch) {
    // The first segment may repeat batches that came from the state of deleted producers.
    if (batch.nextOffset() <= endOffset) {
      return;
    }
    if (batch.producerEpoch() != epoch) {
      epoch = batch.producerEpoch();
      count = 0;
      epochRaised = true;
    }
    endOffset = batch.nextOffset();
    lastTimestampMs = batch.maxTimestamp();
    if (batch.baseSequence() >= 0) {
      add(
          batch.baseSequence(),
          batch.lastSequence(),
          batch.baseOffset(),
          batch.lastOffset(),
          batch.maxTimestamp());
    }
  }

  void add(int first, int last, long firstAt, long lastAt, long timestamp) {
    long consecutive = count > 0 && first == nextSequence() ? storedSequences : 0;
    long added = ((last - first) & Integer.MAX_VALUE) + 1L;
    storedSequences = (int) Math.min(consecutive + added, STORED_SEQUENCES_MAX);
    if (count == BATCHES_MAX) {
      System.arraycopy(batches, FIELDS, batches, 0, --count * FIELDS);
    } else if (count * FIELDS == batches.length) {
      batches = Arrays.copyOf(batches, BATCHES_MAX * FIELDS);
    }
    int at = count++ * FIELDS;
    batches[at + SEQUENCES] = (long) first << Integer.SIZE | Integer.toUnsignedLong(last);
    batches[at + FIRST_OFFSET] = firstAt;
    batches[at + LAST_OFFSET] = lastAt;
    batches[at + TIMESTAMP] = timestamp;
    endOffset = lastAt + 1;
    lastTimestampMs = timestamp;
  }

  /// Passes the cached batches to `visitor`, oldest first.
  public void forEach(Visitor visitor) {
    for (int index = 0; index < count; index++) {
      visitor.batch(
          firstSequence(index),
          lastSequence(index),
          field(index, FIRST_OFFSET),
          field(index, LAST_OFFSET),
          field(index, TIMESTAMP));
    }
  }

  /// The distance from a sequence to [#nextSequence], modulo 2^31.
  private int age(int sequence) {
    return (nextSequence() - sequence) & Integer.MAX_VALUE;
  }

  private int firstSequence(int index) {
    return (int) (field(index, SEQUENCES) >>> Integer.SIZE);
  }

  private int lastSequence(int index) {
    return (int) field(index, SEQUENCES);
  }

  private long field(int index, int field) {
    return batches[index * FIELDS + field];
  }

  /// Receives a cached batch.
  public interface Visitor {
    void batch(int firstSequence, int lastSequence, long first, long last, long timestampMs);
  }
}
