package barnabas.client;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The queued and in-flight batches of one partition, with their sequence numbers (KIP-98). Owned
/// by its producer.
///
/// A batch keeps its sequence number until it is known whether it was appended. A failed batch is
/// resent only when no other is in flight, so that the broker sees the numbers in order. If a gap
/// can never be filled, the epoch is bumped for this partition and the numbers restart at 0
/// (KIP-360).
final class ProducerPartition {

  private static final long NO_PRODUCER = -1;

  final TopicPartition name;
  private final List<ProducerBatch> waiting = new ArrayList<>();
  private final List<ProducerBatch> inFlight = new ArrayList<>();
  private long producerId = NO_PRODUCER;
  private boolean idSpent;
  private short producerEpoch;
  private int nextSequence;
  private boolean renewalDue;
  private int leader;

  ProducerPartition(TopicPartition name) {
    this.name = name;
  }

  /// The earliest round of an incomplete batch, or `latest` if that is earlier.
  long oldestRound(long latest) {
    long oldest = latest;
    for (List<ProducerBatch> batches : List.of(inFlight, waiting)) {
      for (ProducerBatch batch : batches) {
        oldest = batch.givenUp() ? oldest : Math.min(oldest, batch.round());
      }
    }
    return oldest;
  }

  boolean hasWaiting() {
    return !waiting.isEmpty();
  }

  boolean needsProducerId() {
    return producerId == NO_PRODUCER || idSpent;
  }

  /// Whether it has used that id up.
  boolean had(long id) {
    return producerId == id;
  }

  void producerId(long id, short epoch) {
    producerId = id;
    producerEpoch = epoch;
    idSpent = false;
    nextSequence = 0;
  }

  /// Switches to this id and epoch. If they are new, sequence numbers restart at 0.
  void writeAs(long id, short epoch) {
    if (producerId != id || producerEpoch != epoch) {
      producerId(id, epoch);
    }
  }

  /// The batch that a record of this size can still join, or null.
  @Nullable ProducerBatch open(int bytes, int batchBytes) {
    boolean any = !waiting.isEmpty();
    return any && waiting.getLast().takes(bytes, batchBytes) ? waiting.getLast() : null;
  }

  /// The size of its last batch while that is open, or else 0.
  int openBatchBytes() {
    return waiting.isEmpty() || waiting.getLast().closed() ? 0 : waiting.getLast().plainBytes();
  }

  /// Whether its last batch waits and is not full.
  boolean lacksRecords(int batchBytes) {
    return !waiting.isEmpty() && waiting.getLast().lacksRecords(batchBytes);
  }

  void add(ProducerBatch batch) {
    waiting.add(batch);
  }

  /// The batch that may go to `toLeader` now, or null.
  ///
  /// @param lingered whether an open batch has waited long enough for company
  @Nullable ProducerBatch next(
      long nowNanos, int toLeader, int inFlightMax, Predicate<ProducerBatch> lingered) {
    if (waiting.isEmpty() || renewalDue || inFlight.size() >= inFlightMax) {
      return null;
    }
    ProducerBatch head = waiting.getFirst();
    boolean alone = inFlight.isEmpty();
    boolean ordered = alone || (!head.numbered() && leader == toLeader && head.attempts() == 0);
    boolean full = head.closed() || waiting.size() > 1;
    return ordered && !head.restsAt(nowNanos) && (full || lingered.test(head)) ? head : null;
  }

  /// The next deadline of this partition, given the linger time and the delivery timeout; `latest`
  /// if that is sooner.
  long nextNanos(long nowNanos, long lingerNanos, long deliveryNanos, long latest) {
    long next = latest;
    for (List<ProducerBatch> batches : List.of(inFlight, waiting)) {
      for (ProducerBatch batch : batches) {
        if (!batch.givenUp()) {
          next = earlier(next, batch.createdNanos + deliveryNanos);
          break;
        }
      }
    }
    if (!waiting.isEmpty()) {
      ProducerBatch head = waiting.getFirst();
      long due = head.closed() ? head.notBeforeNanos() : head.createdNanos + lingerNanos;
      next = due - nowNanos > 0 ? earlier(next, due) : next;
    }
    return next;
  }

  /// Puts the first waiting batch in flight, with a number if it has none and numbers are used.
  void send(ProducerBatch batch, int toLeader, boolean idempotent) {
    waiting.remove(batch);
    batch.close();
    if (idempotent && !batch.numbered()) {
      batch.number(producerId, producerEpoch, nextSequence);
      nextSequence = (nextSequence + batch.count()) & Integer.MAX_VALUE;
    }
    batch.attempted();
    inFlight.add(batch);
    leader = toLeader;
  }

  /// Removes a batch that has succeeded or failed permanently.
  void settle(ProducerBatch batch) {
    inFlight.remove(batch);
    renewIfDue();
  }

  /// Requeues a batch for a retry, or its parts after a split.
  void takeBack(ProducerBatch batch, List<ProducerBatch> parts) {
    inFlight.remove(batch);
    int at = 0;
    while (at < waiting.size() && waiting.get(at).numbered() && precedes(waiting.get(at), batch)) {
      at++;
    }
    waiting.addAll(batch.numbered() ? at : returned(), parts);
    renewIfDue();
  }

  /// Whether nothing that was numbered before it is unsettled.
  boolean first(ProducerBatch batch) {
    boolean returnedFirst = waiting.stream().noneMatch(b -> b.numbered() && precedes(b, batch));
    return returnedFirst && !inFlight.isEmpty() && inFlight.getFirst() == batch;
  }

  /// A sequence gap is permanent: once nothing is in flight, all queued batches are renumbered.
  void renew() {
    renewalDue = true;
    renewIfDue();
  }

  /// The broker knows a later epoch for this id: once nothing is in flight, the queued batches get
  /// a new producer id.
  void replaceProducerId() {
    idSpent = true;
    renew();
  }

  /// Expires the batches created before a time.
  ///
  /// @param givenUp called once for each
  void expire(long createdBeforeNanos, Consumer<ProducerBatch> givenUp) {
    for (ProducerBatch batch : List.copyOf(inFlight)) {
      if (batch.createdNanos - createdBeforeNanos < 0 && !batch.givenUp()) {
        givenUp.accept(batch);
      }
    }
    while (!waiting.isEmpty() && waiting.getFirst().createdNanos - createdBeforeNanos < 0) {
      givenUp.accept(waiting.removeFirst());
    }
  }

  private int returned() {
    return (int) waiting.stream().takeWhile(b -> b.attempts() > 0).count();
  }

  private static long earlier(long one, long other) {
    return one - other < 0 ? one : other;
  }

  /// By sequence number, which may have passed 2^31 - 1 in between.
  private static boolean precedes(ProducerBatch one, ProducerBatch other) {
    int distance = (other.baseSequence() - one.baseSequence()) & Integer.MAX_VALUE;
    return distance != 0 && distance < 1 << 30;
  }

  private void renewIfDue() {
    if (!renewalDue || !inFlight.isEmpty()) {
      return;
    }
    renewalDue = false;
    waiting.forEach(ProducerBatch::unnumber);
    if (producerEpoch == Short.MAX_VALUE) {
      idSpent = true;
    }
    if (!idSpent) {
      producerId(producerId, (short) (producerEpoch + 1));
    }
  }
}
