package barnabas.coordinator.transaction;

import barnabas.coordinator.engine.Decision;
import barnabas.replica.model.Marker;
import barnabas.wire.ErrorCode;
import barnabas.world.Backoff;
import barnabas.world.Invariant;
import barnabas.world.Loop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the markers of each prepared transaction to its partitions, then completes the
/// transaction. Owned by the coordinator's loop.
///
/// Markers are sent once the prepare record is committed. They are resent until each partition
/// responds, after a backoff or as soon as its leader changes. The completion record is delayed
/// briefly, so that it shares a sync with the producer's next record.
final class MarkerWrites {
  private static final Logger LOG = LoggerFactory.getLogger(MarkerWrites.class);

  /// How long a request waits for markers at most.
  private static final long WAIT_MS = 500;

  /// How many requests wait for one transaction at most.
  private static final int WAITING_MAX = 64;

  private static final Backoff REPEAT = new Backoff(1_000, 8_000);
  private static final long COMPLETE_MS = 20;

  /// The backoff and retry limit for a marker that arrived before its broker became the leader.
  private static final long EARLY_REPEAT_MS = 10;

  private static final int EARLY_REPEATS_MAX = 20;

  private final TransactionContext context;
  private final MarkerDestination.Finder destinations;
  private final TransactionLink link;
  private final IntSupplier coordinatorEpoch;
  private final Map<String, Write> writes = new LinkedHashMap<>();
  private long committed;
  private long aborted;

  MarkerWrites(
      TransactionContext context,
      MarkerDestination.Finder destinations,
      TransactionLink link,
      IntSupplier coordinatorEpoch) {
    this.context = context;
    this.destinations = destinations;
    this.link = link;
    this.coordinatorEpoch = coordinatorEpoch;
  }

  /// Writes the markers of a prepared transaction, unless that is in progress.
  void begin(String transactionalId, Transaction prepared) {
    if (!writes.containsKey(transactionalId)) {
      Write write = new Write(transactionalId, prepared);
      writes.put(transactionalId, write);
      write.attempt(REPEAT.firstMs());
    }
  }

  /// Sends markers again whose partitions have moved, and drops those of deleted ones.
  void followLeaders() {
    List.copyOf(writes.values()).forEach(Write::followLeaders);
  }

  /// Runs a task once no marker of this id is in flight, or when that takes too long.
  void afterMarkers(String transactionalId, Runnable task) {
    Write write = writes.get(transactionalId);
    if (write == null || write.done || write.waiting.size() >= WAITING_MAX) {
      task.run();
    } else {
      write.await(task);
    }
  }

  /// Completes a transaction now, if all its markers are written.
  void complete(String transactionalId) {
    Write write = writes.get(transactionalId);
    if (write != null && write.done) {
      write.complete();
    }
  }

  /// The ids whose transactions are prepared.
  List<String> ids() {
    return List.copyOf(writes.keySet());
  }

  /// The partitions of a transaction that have no marker yet.
  Collection<PartitionName> unmarked(String transactionalId, Transaction transaction) {
    Write write = writes.get(transactionalId);
    return write == null ? transaction.partitions() : write.unmarked;
  }

  long committedCount() {
    return committed;
  }

  long abortedCount() {
    return aborted;
  }

  /// Abandons all markers because the state is lost, and releases the waiting requests.
  void drop() {
    List<Write> dropped = List.copyOf(writes.values());
    writes.clear();
    for (Write write : dropped) {
      write.timer.cancel();
      write.release();
    }
  }

  /// Whether a partition needs no marker any more: it has one, or has gone on to a later
  /// transaction.
  private static boolean isFinal(ErrorCode answer) {
    return answer == ErrorCode.NONE || answer == ErrorCode.INVALID_PRODUCER_EPOCH;
  }

  /// The markers of one transaction.
  private final class Write {
    private final String id;
    private final Transaction prepared;
    private final Marker marker;
    private final SortedSet<PartitionName> unmarked;

    /// Where each unanswered marker went last.
    private final SortedMap<PartitionName, MarkerDestination> sent = new TreeMap<>();

    private final List<Runnable> waiting = new ArrayList<>();
    private Loop.Timer timer = Loop.Timer.NONE;
    private Loop.Timer waitTimer = Loop.Timer.NONE;
    private ErrorCode lastError = ErrorCode.REQUEST_TIMED_OUT;
    private int earlyRepeats;
    private boolean warned;
    private boolean done;

    Write(String id, Transaction prepared) {
      Invariant.check(prepared.state().isPrepared(), "markers must follow the outcome", prepared);
      this.id = id;
      this.prepared = prepared;
      this.marker =
          new Marker(
              prepared.producer().id(),
              prepared.producer().epoch(),
              prepared.state().isDecided(true),
              coordinatorEpoch.getAsInt(),
              prepared.raisesEpoch(),
              context.engine().endOffset(),
              prepared.updatedMs());
      this.unmarked = new TreeSet<>(prepared.partitions());
    }

    /// Sends the missing markers once the outcome is committed.
    void attempt(long repeatMs) {
      if (repeatMs == REPEAT.maxMs() && !warned) {
        warned = true;
        LOG.warn(
            "{}: transaction markers still unwritten: {}; retrying after {} for {}",
            context.nameOf(id),
            unmarked.size(),
            lastError,
            unmarked.stream().limit(5).toList());
      }
      context.submit(
          _ -> Decision.answer(ErrorCode.NONE),
          error -> error,
          error -> {
            if (isUnderWay()) {
              schedule(repeatMs, () -> attempt(REPEAT.nextMs(repeatMs)));
              if (error == ErrorCode.NONE) {
                send(List.copyOf(unmarked));
              }
            }
          });
    }

    void followLeaders() {
      List<PartitionName> moved =
          sent.keySet().stream().filter(each -> !isNewest(each, destinations.find(each))).toList();
      if (!moved.isEmpty()) {
        send(moved);
      }
    }

    private void send(List<PartitionName> partitions) {
      for (PartitionName partition : partitions) {
        MarkerDestination destination = destinations.find(partition);
        if (destination == null) {
          settle(partition);
        } else {
          sent.put(partition, destination);
          link.mark(destination, marker, answer -> answered(partition, destination, answer));
        }
      }
      finishIfMarked();
    }

    /// A former leader's response is ignored. Otherwise the next transaction could begin there, and
    /// be ended by the copy of the marker that is in flight to the new leader.
    private void answered(PartitionName partition, MarkerDestination from, ErrorCode answer) {
      if (!isFinal(answer)) {
        lastError = answer;
        if (answer == ErrorCode.UNKNOWN_LEADER_EPOCH
            && isUnderWay()
            && earlyRepeats++ < EARLY_REPEATS_MAX) {
          schedule(EARLY_REPEAT_MS, () -> attempt(REPEAT.firstMs()));
        }
      } else if (isNewest(partition, from)) {
        settle(partition);
        finishIfMarked();
      }
    }

    private boolean isNewest(PartitionName partition, @Nullable MarkerDestination destination) {
      return destination != null && destination.equals(sent.get(partition));
    }

    private void settle(PartitionName partition) {
      unmarked.remove(partition);
      sent.remove(partition);
    }

    private boolean isUnderWay() {
      return !done && writes.get(id) == this;
    }

    private void finishIfMarked() {
      if (!unmarked.isEmpty() || !isUnderWay()) {
        return;
      }
      done = true;
      if (prepared.state().isDecided(true)) {
        committed++;
      } else {
        aborted++;
      }
      if (warned) {
        LOG.info("{}: all transaction markers are now written", context.nameOf(id));
      }
      schedule(COMPLETE_MS, this::complete);
      release();
    }

    void complete() {
      Invariant.check(
          prepared.equals(context.stored().find(id)),
          "a prepared transaction must not change",
          prepared);
      if (context.store(
          List.of(new TransactionEvent(id, prepared.completed(context.loop().wallMs()))))) {
        timer.cancel();
        writes.remove(id);
      } else if (writes.get(id) == this) {
        schedule(REPEAT.firstMs(), this::complete);
      }
    }

    private void schedule(long delayMs, Runnable task) {
      timer.cancel();
      timer = context.loop().after(delayMs, task);
    }

    void await(Runnable task) {
      if (waiting.isEmpty()) {
        waitTimer = context.loop().after(WAIT_MS, this::release);
      }
      waiting.add(task);
    }

    /// At the end of the turn, so that no request is decided inside another partition's append.
    void release() {
      waitTimer.cancel();
      waiting.forEach(context.loop()::atTurnEnd);
      waiting.clear();
    }
  }
}
