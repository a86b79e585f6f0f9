package barnabas.broker.share;

import static java.util.Objects.requireNonNull;

import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.world.Invariant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Moves records into and out of the acquired state: by deliveries, acknowledgements and timeouts.
/// Owned by a [SharePartition].
final class Locks {
  private final ShareScope scope;
  private final PendingRecords pending;
  private final Runnable expired;
  private final Set<Lock> open = new LinkedHashSet<>();
  long acceptedTotal;
  long failedTotal;
  long archivedTotal;

  /// The latest wall time from which a retry's delay was counted.
  private long delayedAtMs;

  /// @param expired runs after a lock has timed out
  Locks(ShareScope scope, PendingRecords pending, Runnable expired) {
    this.scope = scope;
    this.pending = pending;
    this.expired = expired;
  }

  /// The locks that hold records, oldest first.
  Set<Lock> open() {
    return open;
  }

  /// A lock without records. It needs one before the loop's turn ends.
  Lock begin(Holder holder, long sinceMs) {
    var lock = new Lock(holder, sinceMs, scope.loop.wallMs() + scope.settings.lockMs());
    open.add(lock);
    lock.timer =
        scope.after(
            scope.settings.lockMs(),
            () -> {
              fail(lock, Failure.TIMED_OUT, true);
              expired.run();
            });
    return lock;
  }

  /// Locks a ready record.
  ///
  /// @return the number of this delivery
  int acquire(long offset, long entry, Lock lock) {
    Invariant.check(
        Entry.is(entry, RecordState.READY), "only a ready record may be acquired", scope);
    int deliveries = Entry.deliveries(entry) + 1;
    Invariant.ordered(deliveries, scope.settings.deliveriesMax(), "an attempt must be left", scope);
    hold(offset, deliveries, Entry.failure(entry), lock);
    return deliveries;
  }

  /// Applies all acknowledgements, or none.
  ///
  /// @return null if they were applied
  @Nullable Refusal acknowledge(Holder holder, List<Acknowledgement> acknowledgements) {
    Refusal refusal = refusal(holder, acknowledgements);
    if (refusal != null) {
      return refusal;
    }
    Lock renewed = null;
    long nowMs = scope.loop.wallMs();
    for (Acknowledgement range : acknowledgements) {
      for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
        Lock lock = requireNonNull(pending.lock(offset));
        long entry = pending.entry(offset);
        switch (range.type(offset)) {
          case Acknowledgement.RELEASE -> retry(offset, entry, Failure.RELEASED, nowMs + 1, true);
          case Acknowledgement.REJECT -> archive(offset, entry, Failure.REJECTED);
          case Acknowledgement.RENEW -> {
            renewed = renewed == null ? begin(holder, lock.sinceMs) : renewed;
            renewed.stored = true;
            hold(offset, Entry.deliveries(entry), Entry.failure(entry), renewed);
          }
          default -> {
            pending.set(offset, Entry.NONE, null);
            acceptedTotal++;
          }
        }
        unlock(lock);
      }
    }
    return null;
  }

  /// Makes all records of a session available again, without a backoff.
  void release(Holder holder, Failure failure) {
    for (Lock lock : List.copyOf(open)) {
      if (lock.holder == holder && lock.stored) {
        fail(lock, failure, false);
      } else if (lock.holder == holder) {
        undo(lock);
      }
    }
  }

  /// Undoes a delivery that was never sent.
  void undo(Lock lock) {
    forEachHeld(
        lock,
        offset -> {
          long entry = pending.entry(offset);
          pending.set(
              offset,
              Entry.of(RecordState.READY, Entry.deliveries(entry) - 1, Entry.failure(entry), 0),
              null);
        });
  }

  /// Gives up on a record.
  void archive(long offset, long entry, Failure failure) {
    pending.set(
        offset,
        scope.hasDeadLetters()
            ? Entry.of(RecordState.ARCHIVING, Entry.deliveries(entry), failure, 0)
            : Entry.NONE,
        null);
    archivedTotal++;
  }

  /// Gives up on a waiting record that the log no longer has.
  void abandon(long offset) {
    pending.set(offset, Entry.NONE, null);
    archivedTotal++;
  }

  /// The entry for a stored one. A lock of an earlier leader can't be acknowledged any more, but
  /// its member may still work on the record. So the record waits until the lock would have
  /// expired.
  long restored(long entry) {
    delayedAtMs = Math.max(delayedAtMs, scope.loop.wallMs());
    if (!Entry.is(entry, RecordState.ACQUIRED)) {
      return limited(entry);
    }
    int deliveries = Entry.deliveries(entry);
    long expiresMs = Math.min(Entry.timeMs(entry), scope.loop.wallMs() + scope.settings.lockMs());
    return Entry.of(
        RecordState.DELAYED,
        deliveries,
        Failure.TIMED_OUT,
        expiresMs + 1 + scope.settings.backoffMs(deliveries));
  }

  /// Shortens the delays of retries if the wall clock was set back.
  ///
  /// @return whether it was
  boolean followClock() {
    if (scope.loop.wallMs() >= delayedAtMs) {
      return false;
    }
    delayedAtMs = scope.loop.wallMs();
    pending.visit(
        0,
        (offset, entry) -> {
          long limited = limited(entry);
          if (limited != entry) {
            pending.set(offset, limited, null);
          }
          return true;
        });
    return true;
  }

  void cancelTimers() {
    open.forEach(lock -> lock.timer.cancel());
  }

  /// No retry waits longer than a lock and its backoff, even if a wrong clock has set its time.
  private long limited(long entry) {
    int deliveries = Entry.deliveries(entry);
    if (deliveries == 0 || !Entry.is(entry, RecordState.DELAYED)) {
      return entry;
    }
    long latestMs =
        scope.loop.wallMs() + 1 + scope.settings.lockMs() + scope.settings.backoffMs(deliveries);
    return Entry.of(
        RecordState.DELAYED,
        deliveries,
        Entry.failure(entry),
        Math.min(Entry.timeMs(entry), latestMs));
  }

  private @Nullable Refusal refusal(Holder holder, List<Acknowledgement> acknowledgements) {
    for (Acknowledgement range : acknowledgements) {
      if (!scope.settings.renews() && range.types().contains(Acknowledgement.RENEW)) {
        return new Refusal(
            ErrorCode.INVALID_RECORD_STATE, "The group has share.renew.acknowledge.enable=false.");
      }
      for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
        Lock lock = pending.lock(offset);
        // Before its delivery is stored, an acknowledgement can only be for an expired lock.
        if (lock == null
            || !lock.stored
            || (lock.holder != holder && !lock.holder.memberId().equals(holder.memberId()))) {
          return new Refusal(
              ErrorCode.INVALID_RECORD_STATE,
              "The member does not hold offset %d. Its lock may have expired, or the leader has changed."
                  .formatted(offset));
        }
      }
    }
    return null;
  }

  private void hold(long offset, int deliveries, Failure failure, Lock lock) {
    pending.set(offset, Entry.of(RecordState.ACQUIRED, deliveries, failure, lock.expiresMs), lock);
    lock.add(offset);
  }

  private void fail(Lock lock, Failure failure, boolean backsOff) {
    long nowMs = scope.loop.wallMs();
    forEachHeld(lock, offset -> retry(offset, pending.entry(offset), failure, nowMs + 1, backsOff));
  }

  private void forEachHeld(Lock lock, LongConsumer change) {
    for (long offset : lock.offsets()) {
      if (pending.lock(offset) == lock) {
        change.accept(offset);
        unlock(lock);
      }
    }
  }

  /// @param nowMs rounded up, so that no delay is short
  private void retry(long offset, long entry, Failure failure, long nowMs, boolean backsOff) {
    int deliveries = Entry.deliveries(entry);
    long delayMs = backsOff ? scope.settings.backoffMs(deliveries) : 0;
    failedTotal++;
    if (deliveries >= scope.settings.deliveriesMax()) {
      archive(offset, entry, failure);
    } else if (delayMs == 0) {
      pending.set(offset, Entry.of(RecordState.READY, deliveries, failure, 0), null);
    } else {
      delayedAtMs = Math.max(delayedAtMs, nowMs - 1);
      pending.set(
          offset, Entry.of(RecordState.DELAYED, deliveries, failure, nowMs + delayMs), null);
    }
  }

  private void unlock(Lock lock) {
    Invariant.check(lock.held > 0, "a lock must hold the record that it gives up", scope);
    if (--lock.held == 0) {
      lock.timer.cancel();
      open.remove(lock);
      Invariant.check(
          open.isEmpty() == (pending.count(RecordState.ACQUIRED) == 0),
          "the open locks must hold the acquired records",
          scope);
    }
  }
}
