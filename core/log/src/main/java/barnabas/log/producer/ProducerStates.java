package barnabas.log.producer;

import barnabas.log.file.Damage;
import barnabas.record.BatchHeader;
import barnabas.record.ControlMarker;
import barnabas.record.RecordBatch;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// The producer state of a log, used to reject duplicate and out-of-order batches (KIP-98,
/// KIP-360). Owned by the log's loop.
///
/// [#decide] changes nothing, and [#apply] runs both on append and on replay. Each decision carries
/// the offset that it depends on; the caller responds once the log has reached it.
///
/// As in Kafka, an unknown producer may start at any sequence: it may have been idle for days, or
/// its topic may have been re-created. The exception is a batch that follows a rejected one, since
/// accepting it would break the producer's ordering.
///
/// Clients can obtain any number of producer ids, so the state is bounded, and the least recently
/// used producer is evicted first. A producer with an open transaction is never evicted; its
/// coordinator bounds the number and duration of those.
public final class ProducerStates {

  /// How many producers without an open transaction one log remembers.
  public static final int COUNT_MAX = 100_000;

  /// Beyond this count, a producer is kept only during its retry window.
  static final int IDLE_COUNT_MAX = 10_000;

  /// A producer may retry a batch for this long: twice the default of librdkafka's
  /// `message.timeout.ms`, which is longer than Java's `delivery.timeout.ms`.
  public static final long RETRY_WINDOW_NANOS = 600_000_000_000L;

  /// The producers without an open transaction, least recently used first.
  private final LinkedHashMap<Long, ProducerEntry> entries = new LinkedHashMap<>();

  /// The producers with an open transaction, in the order of their transactions' first offsets.
  private final LinkedHashMap<Long, ProducerEntry> open = new LinkedHashMap<>();

  private final EndedTransactions ended = new EndedTransactions();

  private @Nullable Damage missed;

  /// The states of entries in the order of [#entries].
  static ProducerStates of(Collection<ProducerEntry> used) {
    ProducerStates states = new ProducerStates();
    for (ProducerEntry entry : used) {
      if (entry.hasOpenTransaction()) {
        states.open.put(entry.producerId, entry);
      } else if (!entry.isImported()) {
        states.entries.put(entry.producerId, entry);
      }
    }
    return states;
  }

  /// A copy with the remembered batches and markers before an offset, and the transactions that are
  /// still open from before it.
  public ProducerStates before(long offset) {
    List<ProducerEntry> earlier = new ArrayList<>();
    for (ProducerEntry entry : entries()) {
      if (entry.before(offset) instanceof ProducerEntry copy) {
        earlier.add(copy);
      }
    }
    ProducerStates states = of(earlier);
    // Only the last missed range is known, and others may precede it.
    if (missed != null && offset > 0) {
      states.missed(Math.min(missed.fromOffset(), offset - 1), Math.min(missed.toOffset(), offset));
    }
    return states;
  }

  /// A producer's state; null if it is unknown.
  public @Nullable ProducerEntry find(long producerId) {
    ProducerEntry entry = entries.get(producerId);
    return entry != null ? entry : open.get(producerId);
  }

  /// Whether a batch may be appended. Changes nothing. A batch without a producer id always may.
  ///
  /// @param fromZero whether a producer of which no batch is known must begin with sequence 0:
  ///   after a batch that was refused, and where each transaction has an epoch of its own (KIP-890)
  public ProducerDecision decide(RecordBatch batch, boolean fromZero) {
    if (!batch.hasProducerId()) {
      return ProducerDecision.Accept.ACCEPT;
    }
    ProducerEntry entry = find(batch.producerId());
    if (entry == null) {
      return decideFirst(batch, fromZero, 0);
    }
    Refusal fenced = fenced(entry, batch.producerEpoch());
    if (fenced != null) {
      return new ProducerDecision.Refused(fenced, entry.nextOffset());
    }
    ProducerDecision decision = decideSequence(entry, batch, fromZero);
    Refusal outside = outsideTransaction(entry, batch.producerEpoch(), batch.isTransactional());
    return outside != null && decision instanceof ProducerDecision.Accept
        ? new ProducerDecision.Refused(outside, entry.nextOffset())
        : decision;
  }

  /// Why the broker may not append a transactional batch without a sequence for a producer; null if
  /// it may.
  public @Nullable Refusal decideOwn(long producerId, short epoch) {
    ProducerEntry entry = find(producerId);
    if (entry == null) {
      return null;
    }
    Refusal fenced = fenced(entry, epoch);
    return fenced != null ? fenced : outsideTransaction(entry, epoch, true);
  }

  private static @Nullable Refusal fenced(ProducerEntry entry, short epoch) {
    return epoch >= entry.epoch
        ? null
        : new Refusal(
            ErrorCode.INVALID_PRODUCER_EPOCH,
            "producer %d is at epoch %d, but the request has the older epoch %d"
                .formatted(entry.producerId, entry.epoch, epoch));
  }

  /// The next marker commits or aborts everything that the producer appended since its transaction
  /// began, so no other batch of that producer may be interleaved. A later transaction is retried:
  /// this may be a deposed leader, which has missed the marker.
  private static @Nullable Refusal outsideTransaction(
      ProducerEntry entry, short epoch, boolean transactional) {
    if (!entry.hasOpenTransaction() || (transactional && epoch == entry.epoch)) {
      return null;
    }
    return new Refusal(
        transactional ? ErrorCode.NOT_ENOUGH_REPLICAS : ErrorCode.INVALID_TXN_STATE,
        "producer %d has an open transaction with epoch %d, starting at offset %d"
            .formatted(entry.producerId, entry.epoch, entry.transactionOffset));
  }

  private static ProducerDecision decideFirst(RecordBatch batch, boolean fromZero, long dependsOn) {
    return batch.baseSequence() == 0 || !fromZero
        ? ProducerDecision.Accept.ACCEPT
        : outOfOrder(batch, dependsOn, "earlier sequences are missing");
  }

  private static ProducerDecision decideSequence(
      ProducerEntry entry, RecordBatch batch, boolean fromZero) {
    if (batch.producerEpoch() > entry.epoch || (entry.count == 0 && entry.epochRaised)) {
      return batch.baseSequence() == 0
          ? ProducerDecision.Accept.ACCEPT
          : outOfOrder(batch, entry.nextOffset(), "a new epoch must start at sequence 0");
    }
    if (entry.count == 0) {
      return decideFirst(batch, fromZero, entry.nextOffset());
    }
    if (batch.baseSequence() == entry.nextSequence()) {
      return ProducerDecision.Accept.ACCEPT;
    }
    ProducerDecision duplicate = entry.duplicate(batch.baseSequence(), batch.lastSequence());
    return duplicate != null
        ? duplicate
        : outOfOrder(batch, entry.nextOffset(), "expected sequence " + entry.nextSequence());
  }

  private static ProducerDecision outOfOrder(RecordBatch batch, long dependsOn, String why) {
    String reason =
        "producer %d sent sequence %d: %s".formatted(batch.producerId(), batch.baseSequence(), why);
    return new ProducerDecision.Refused(
        new Refusal(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, reason), dependsOn);
  }

  /// Notes that a batch of data was appended, with the offsets it carries.
  public void apply(BatchHeader batch, long nowNanos) {
    if (!batch.hasProducerId()) {
      return;
    }
    ProducerEntry entry = take(batch, nowNanos);
    if (entry.hasOpenTransaction()) {
      return;
    }
    // A batch that compaction has emptied opens nothing: its marker may be gone.
    if (batch.isTransactional() && batch.recordCount() > 0) {
      entry.transactionOffset = batch.baseOffset();
      entry.openedNanos = nowNanos;
      open.put(entry.producerId, entry);
    } else {
      keep(entry);
    }
  }

  /// Notes that a control batch was appended.
  public void applyControl(RecordBatch batch, long nowNanos) {
    ControlMarker marker = ControlMarker.in(batch).orElse(null);
    if (marker == null) {
      return;
    }
    ProducerEntry entry = take(batch, nowNanos);
    // The state of deleted producers may have a later transaction than the first segment's marker.
    if (batch.baseOffset() < entry.transactionOffset) {
      return;
    }
    entry.markerOffset = batch.baseOffset();
    entry.coordinatorEpoch = marker.coordinatorEpoch();
    if (entry.hasOpenTransaction()) {
      ended.holdBack(entry.transactionOffset, entry.markerOffset);
      if (!marker.committed()) {
        ended.abort(
            new AbortedTransaction(entry.producerId, entry.transactionOffset, entry.markerOffset));
      }
    }
    close(entry);
  }

  /// Notes that batches from an offset on are lost. They may include the marker of any open
  /// transaction, which would otherwise stay open forever or be completed by another transaction's
  /// marker.
  public void lostFrom(long offset) {
    if (firstOpenOffset() < offset) {
      ended.abort(AbortedTransaction.inDoubt(firstOpenOffset(), offset - 1));
    }
    List.copyOf(open.values()).forEach(this::close);
  }

  /// Closes the transactions without remaining records that began before the purged offset.
  /// Compaction passes no open transaction, so they have ended, and their markers may be gone.
  public void closePurged(long startOffset, long purgedOffset) {
    for (ProducerEntry entry : List.copyOf(open.values())) {
      if (entry.isOpenBefore(purgedOffset) && entry.endOffset <= startOffset) {
        close(entry);
      }
    }
  }

  /// Notes that these states lack the batches from `from` to before `to`.
  public void missed(long from, long to) {
    missed = new Damage(from, to, "they were unreadable during recovery");
  }

  /// The last range of batches that is missing from this state; null if none is.
  public @Nullable Damage missed() {
    return missed;
  }

  /// Makes up for the missed batches with the producers of a later committed offset of the same
  /// log. A transaction that is open only there is not taken over: all its records so far are
  /// deleted, so no consumer can read one, and its next batch opens it again.
  public void restoreMissed(ProducerStates complete, long nowNanos) {
    for (ProducerEntry entry : complete.entries()) {
      ProducerEntry own = find(entry.producerId);
      if (own == null || (own.endOffset <= entry.endOffset && !own.hasOpenTransaction())) {
        entry.usedNanos = nowNanos;
        entries.remove(entry.producerId);
        close(entry);
      } else {
        own.mergeEarlier(entry);
      }
    }
    missed = null;
  }

  /// Takes over the producers of a later offset, directly after [#lostFrom].
  public void restoreDeleted(ProducerStates deleted) {
    deleted.entries().forEach(entry -> entries.remove(entry.producerId));
    deleted.entries.values().forEach(this::keep);
    open.putAll(deleted.open);
  }

  /// Updates a producer's entry with a batch, and removes it from the evictable entries.
  private ProducerEntry take(BatchHeader batch, long nowNanos) {
    Long id = batch.producerId();
    ProducerEntry entry = entries.remove(id);
    if (entry == null) {
      entry = open.get(id);
    }
    if (entry == null) {
      entry = new ProducerEntry(id, batch.producerEpoch());
    }
    entry.add(batch);
    entry.usedNanos = nowNanos;
    return entry;
  }

  private void close(ProducerEntry entry) {
    entry.transactionOffset = -1;
    open.remove(entry.producerId);
    keep(entry);
  }

  /// Another cluster's producer is forgotten, since a producer of this cluster may have its id.
  private void keep(ProducerEntry entry) {
    if (entry.isImported()) {
      return;
    }
    entries.put(entry.producerId, entry);
    forgetIdle(entries.size() - IDLE_COUNT_MAX, entry.usedNanos);
    forgetOldest(entries.size() - COUNT_MAX);
  }

  /// The offset before which every transaction has a marker below the high watermark.
  public long stableOffset(long highWatermark) {
    return Math.min(firstOpenOffset(), ended.stableOffset(highWatermark));
  }

  private long firstOpenOffset() {
    return open.isEmpty() ? Long.MAX_VALUE : open.values().iterator().next().transactionOffset;
  }

  /// The producers with an open transaction, that of the oldest one first.
  public Collection<ProducerEntry> open() {
    return open.values();
  }

  /// The transactions that have their marker.
  public EndedTransactions ended() {
    return ended;
  }

  /// Evicts the `count` least recently used producers.
  public void forgetOldest(int count) {
    Iterator<ProducerEntry> oldestFirst = entries.values().iterator();
    for (int i = 0; i < count; i++) {
      oldestFirst.next();
      oldestFirst.remove();
    }
  }

  /// Forgets up to `countMax` producers whose retry window is over, and returns their number.
  public int forgetIdle(int countMax, long nowNanos) {
    return forgetUnused(countMax, nowNanos, RETRY_WINDOW_NANOS / 1_000_000);
  }

  /// Expires the producers that have not appended for `expirationMs`. Uses a monotonic clock and
  /// counts from process start at the earliest, so that a wall-clock jump cannot expire them all.
  public void expire(long nowNanos, long expirationMs) {
    forgetUnused(Integer.MAX_VALUE, nowNanos, expirationMs);
  }

  private int forgetUnused(int countMax, long nowNanos, long unusedMs) {
    int forgotten = 0;
    while (forgotten < countMax
        && !entries.isEmpty()
        && (nowNanos - entries.firstEntry().getValue().usedNanos) / 1_000_000 >= unusedMs) {
      entries.pollFirstEntry();
      forgotten++;
    }
    return forgotten;
  }

  /// Counts all producers as used at `nowNanos`: the first moment of a process.
  public void usedAt(long nowNanos) {
    usedAt(_ -> nowNanos);
  }

  /// Like [#usedAt(long)], with a time for the offset after each producer's last batch.
  public void usedAt(LongUnaryOperator nanosByOffset) {
    entries.values().forEach(entry -> entry.usedNanos = nanosByOffset.applyAsLong(entry.endOffset));
    open.values().forEach(entry -> entry.openedNanos = nanosByOffset.applyAsLong(entry.endOffset));
  }

  /// Takes over the ages of open transactions from the states before a truncation.
  public void keepAges(ProducerStates before) {
    for (ProducerEntry entry : open.values()) {
      ProducerEntry known = before.find(entry.producerId);
      if (known != null && known.transactionOffset == entry.transactionOffset) {
        entry.openedNanos = known.openedNanos;
      }
    }
  }

  /// How many producers are remembered that may be forgotten: those without an open transaction.
  public int count() {
    return entries.size();
  }

  /// The state of each producer, in the order of [#entries].
  public List<ProducerSummary> summaries() {
    return entries().stream().map(ProducerEntry::summary).toList();
  }

  /// Whether the state is empty.
  public boolean isBlank() {
    return entries.isEmpty() && open.isEmpty() && ended.isBlank() && missed == null;
  }

  /// The producer entries: least recently used first, then those of [#open].
  public Collection<ProducerEntry> entries() {
    List<ProducerEntry> all = new ArrayList<>(entries.values());
    all.addAll(open.values());
    return all;
  }
}
