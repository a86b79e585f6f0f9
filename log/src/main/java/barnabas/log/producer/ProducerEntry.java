package barnabas.log.producer;

import barnabas.record.BatchHeader;
import barnabas.wire.UnknownTag;
import java.util.List;

/// What a log remembers of one producer: its epoch, its last five batches, its open transaction and
/// its last marker. Owned by [ProducerStates].
public final class ProducerEntry {

  /// As many as a producer may have in flight, so that each can be answered again.
  public static final int BATCHES_MAX = 5;

  public final long producerId;
  short epoch;
  int count;
  private int newest = -1;
  private final int[] firstSequence = new int[BATCHES_MAX];
  private final int[] lastSequence = new int[BATCHES_MAX];
  private final long[] firstOffset = new long[BATCHES_MAX];
  private final long[] lastOffset = new long[BATCHES_MAX];
  private final long[] timestampMs = new long[BATCHES_MAX];

  /// What a later release has stored of it besides.
  public List<UnknownTag> tags = List.of();

  /// When it last appended, by the loop's clock that never goes back.
  long usedNanos;

  /// The offset behind its last batch or marker, and the largest timestamp in that.
  long endOffset;

  long lastTimestampMs = -1;

  /// Where its open transaction begins, -1 if it has none; and since when this process knows it.
  long transactionOffset = -1;

  long openedNanos;

  /// Of its last marker; -1 if it has none.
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
    return count == 0 ? 0 : (lastSequence[newest] + 1) & Integer.MAX_VALUE;
  }

  /// The offset behind its last record, 0 if none is remembered.
  long nextOffset() {
    return endOffset;
  }

  /// The remembered batch with exactly these sequence numbers: how many batches ago it was, or -1.
  int find(int first, int last) {
    for (int ago = 0; ago < count; ago++) {
      int at = slot(ago);
      if (firstSequence[at] == first && lastSequence[at] == last) {
        return ago;
      }
    }
    return -1;
  }

  ProducerSummary summary() {
    int sequence = count == 0 ? -1 : lastSequence[newest];
    return new ProducerSummary(
        producerId, epoch, sequence, lastTimestampMs, coordinatorEpoch, transactionOffset);
  }

  ProducerDecision.Duplicate duplicate(int ago) {
    int at = slot(ago);
    return new ProducerDecision.Duplicate(firstOffset[at], lastOffset[at], timestampMs[at]);
  }

  void add(BatchHeader batch) {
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
    newest = (newest + 1) % BATCHES_MAX;
    count = Math.min(count + 1, BATCHES_MAX);
    firstSequence[newest] = first;
    lastSequence[newest] = last;
    firstOffset[newest] = firstAt;
    lastOffset[newest] = lastAt;
    timestampMs[newest] = timestamp;
    endOffset = lastAt + 1;
    lastTimestampMs = timestamp;
  }

  /// Gives the remembered batches to `visitor`, oldest first.
  public void forEach(Visitor visitor) {
    for (int ago = count - 1; ago >= 0; ago--) {
      int at = slot(ago);
      visitor.batch(
          firstSequence[at], lastSequence[at], firstOffset[at], lastOffset[at], timestampMs[at]);
    }
  }

  private int slot(int ago) {
    return Math.floorMod(newest - ago, BATCHES_MAX);
  }

  /// Takes a remembered batch.
  public interface Visitor {
    void batch(int firstSequence, int lastSequence, long first, long last, long timestampMs);
  }
}
