package barnabas.replica.leader;

import barnabas.log.PartitionLog;
import barnabas.log.producer.ProducerEntry;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.model.Marker;
import barnabas.replica.model.Verified;
import barnabas.replica.model.Verifier;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Verifies with the transaction coordinator that a partition belongs to a transaction, before its
/// first batch is appended (KIP-890). Meanwhile that producer's batches wait in order, and other
/// producers continue. Owned by the partition's loop.
public final class Verifications {
  /// Per producer, which normally has at most five requests in flight.
  public static final int WAITING_MAX = 100;

  private static final Refusal CROWDED =
      new Refusal(
          ErrorCode.REQUEST_TIMED_OUT,
          "too many batches are waiting for the transaction coordinator");
  private static final Refusal NO_COORDINATOR =
      new Refusal(
          ErrorCode.INVALID_TXN_STATE,
          "the batch is transactional, but the request has no transactional id");

  private final LocalReplica replica;
  private final PartitionLog log;
  private final Map<Long, ProducerQueue> lines = new LinkedHashMap<>();

  /// [Verified#at] of each producer's transaction, until its marker is committed.
  private final Map<Long, Long> verifiedAt = new LinkedHashMap<>();

  Verifications(LocalReplica replica, PartitionLog log) {
    this.replica = replica;
    this.log = log;
  }

  boolean isEmpty() {
    return lines.isEmpty() && verifiedAt.isEmpty();
  }

  boolean holdsAny() {
    return !lines.isEmpty();
  }

  /// Whether a producer has waiting batches.
  boolean holds(long producerId) {
    return !lines.isEmpty() && lines.containsKey(producerId);
  }

  /// Whether a transactional batch would begin a transaction now. False for a fenced epoch and for
  /// a log that accepts no appends, since the batch is rejected then.
  boolean wouldBegin(long producerId, short epoch) {
    ProducerEntry entry = log.producers().find(producerId);
    return log.acceptsAppends()
        && (entry == null
            || epoch > entry.epoch()
            || (epoch == entry.epoch() && !entry.hasOpenTransaction()));
  }

  /// Queues an append after its producer's earlier ones. It may proceed before this call returns.
  void add(long producerId, Waiting append) {
    ProducerQueue line = lines.get(producerId);
    if (line == null) {
      line = new ProducerQueue(producerId);
      lines.put(producerId, line);
      line.waiting.addLast(append);
      advance(line);
    } else if (line.waiting.size() < WAITING_MAX) {
      line.waiting.addLast(append);
    } else {
      append.then.accept(CROWDED);
    }
  }

  /// Invalidates a verification in flight, which may refer to the transaction that a new marker
  /// ends.
  void marked(long producerId) {
    ProducerQueue line = lines.get(producerId);
    if (line != null) {
      line.overtaken = true;
    }
  }

  /// Invalidates all verifications in flight after a rollback, which may have removed markers.
  void undone() {
    lines.values().forEach(line -> line.overtaken = true);
  }

  /// Whether a marker was decided before its producer's transaction here was verified, and so
  /// belongs to an earlier one.
  boolean isLate(Marker marker) {
    Long at = verifiedAt.get(marker.producerId());
    return at != null && marker.decidedAt() <= at;
  }

  /// Whether a marker is known to be decided after its producer's transaction here was verified.
  boolean isCurrent(Marker marker) {
    Long at = verifiedAt.get(marker.producerId());
    return at != null && marker.decidedAt() > at && marker.decidedAt() != Long.MAX_VALUE;
  }

  /// A producer's marker is committed. Its next transaction may have begun meanwhile.
  void ended(long producerId, long highWatermark) {
    ProducerEntry entry = log.producers().find(producerId);
    if (entry == null || (!entry.hasOpenTransaction() && entry.markerOffset() < highWatermark)) {
      verifiedAt.remove(producerId);
    }
  }

  /// Fails all waiting appends.
  void stop(Refusal refusal) {
    List<Waiting> stopped = new ArrayList<>();
    for (ProducerQueue line : lines.values()) {
      stopped.addAll(line.waiting);
      line.waiting.clear();
    }
    lines.clear();
    stopped.forEach(append -> append.then.accept(refusal));
  }

  private void advance(ProducerQueue line) {
    while (!line.waiting.isEmpty()) {
      Waiting first = line.waiting.getFirst();
      boolean begins = first.isNew.getAsBoolean() && wouldBegin(line.producerId, first.epoch);
      if (begins && first.verifier != null) {
        line.overtaken = false;
        first.verifier.verify(
            replica.id(),
            replica.topic(),
            line.producerId,
            first.epoch,
            verified -> answered(line, verified));
        return;
      }
      line.waiting.removeFirst().then.accept(begins ? NO_COORDINATOR : null);
    }
    lines.remove(line.producerId, line);
  }

  /// A response applies to the first append only: the others may have been sent after the
  /// coordinator's check.
  private void answered(ProducerQueue line, Verified verified) {
    try {
      if (!line.overtaken && !line.waiting.isEmpty()) {
        if (verified.refusal() == null) {
          remember(line.producerId, verified.at());
        }
        line.waiting.removeFirst().then.accept(verified.refusal());
      }
      advance(line);
    } catch (RuntimeException bug) {
      replica.failAfterBug(bug);
    }
  }

  /// Not while a transaction of an older epoch is open here, which still needs its own marker.
  private void remember(long producerId, long at) {
    ProducerEntry entry = log.producers().find(producerId);
    if (entry == null || !entry.hasOpenTransaction()) {
      verifiedAt.put(producerId, at);
    }
  }

  /// A waiting append.
  ///
  /// @param isNew whether it is transactional and no duplicate; evaluated when it is first in the
  ///   queue
  /// @param then receives the error, or null if the append may proceed within that call
  record Waiting(
      short epoch,
      @Nullable Verifier verifier,
      BooleanSupplier isNew,
      Consumer<@Nullable Refusal> then) {}

  /// One producer's waiting appends. The first is being verified.
  private static final class ProducerQueue {
    private final long producerId;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>(1);

    /// Whether the verification in flight is invalid.
    private boolean overtaken;

    ProducerQueue(long producerId) {
      this.producerId = producerId;
    }
  }
}
