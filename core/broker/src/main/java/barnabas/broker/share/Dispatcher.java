package barnabas.broker.share;

import barnabas.record.DueTime;
import barnabas.record.IndexedBatch;
import barnabas.wire.ErrorCode;
import barnabas.world.Invariant;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fills a share partition's deliveries, one after another: with ready records in the order of
/// their offsets, and with records from the log that it admits as they are needed. Owned by that
/// partition.
final class Dispatcher {
  private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

  /// The limits of one delivery's work. A fetch that has got nothing then tries again.
  private static final int READS_MAX = 64;

  private static final int ADMITTED_MAX = 8_192;

  /// The pause after a failed read of remote storage.
  private static final long DOWNLOAD_BACKOFF_MS = 500;

  private final ShareScope scope;
  private final PendingRecords pending;
  private final Locks locks;
  private final ChunkCache cache;
  private final Listener listener;
  private final ArrayDeque<Delivery> deliveries = new ArrayDeque<>();
  private long nextOffset;
  private boolean reading;

  /// Whether the read depends on remote storage. Deliveries don't wait for it, since their fetches
  /// have other partitions and acknowledgements.
  private boolean downloading;

  /// Of the last such read, for the next delivery.
  private ErrorCode downloadError = ErrorCode.NONE;

  private boolean filling;
  private boolean warnedOfTime;
  private boolean warnedOfMemory;
  private boolean warnedOfRetention;
  private boolean warnedOfCompaction;

  /// The dispatcher's partition.
  interface Listener {
    /// The members that wait for records.
    int waiters();

    /// Whether the unfinished records should not become more.
    boolean isFull();

    /// Records were admitted, acquired or dropped.
    void changed();

    /// The records before this offset were deleted, and must be dropped.
    void deleted(long startOffset);

    /// All deliveries are done.
    void idle();
  }

  Dispatcher(
      ShareScope scope, PendingRecords pending, Locks locks, ChunkCache cache, Listener listener) {
    this.scope = scope;
    this.pending = pending;
    this.locks = locks;
    this.cache = cache;
    this.listener = listener;
  }

  /// The first offset that was not looked at.
  long nextOffset() {
    return nextOffset;
  }

  /// Skips the records before an offset.
  void advanceTo(long offset) {
    nextOffset = Math.max(nextOffset, offset);
  }

  boolean isIdle() {
    return deliveries.isEmpty();
  }

  /// Whether a delivery would get records, or make progress in the log.
  boolean hasWork() {
    return !downloading && mayAcquire() && isDeliverable();
  }

  /// The same, once a download has ended and a new leader's high watermark has caught up.
  boolean isDeliverable() {
    return isBelowLockLimit() && (pending.count(RecordState.READY) > 0 || mayAdmit());
  }

  /// Whether it admits no records for lack of memory.
  boolean isFull() {
    return pending.size() >= scope.settings.locksMax() && listener.isFull();
  }

  void serve(Delivery delivery) {
    deliveries.add(delivery);
    resume();
  }

  void refuseAll(ErrorCode error) {
    while (!deliveries.isEmpty()) {
      Delivery delivery = deliveries.remove();
      scope.all.release(delivery);
      delivery.receiver.accept(Delivery.refused(delivery.demand, error));
    }
  }

  /// A read may complete within [#fill], and a receiver may ask for another delivery.
  private void resume() {
    if (filling) {
      return;
    }
    filling = true;
    while ((!reading || downloading) && !deliveries.isEmpty()) {
      ErrorCode error = downloadError;
      downloadError = ErrorCode.NONE;
      if (downloading || error != ErrorCode.NONE || fill(deliveries.getFirst())) {
        finish(error);
      }
    }
    filling = false;
    if (deliveries.isEmpty() && !scope.hasEnded()) {
      listener.idle();
    }
  }

  private void finish(ErrorCode error) {
    Delivery delivery = deliveries.remove();
    if (pending.size() == pending.count(RecordState.ACQUIRED)) {
      cache.dropBefore(nextOffset);
    }
    delivery.finish(error);
    if (delivery.records() > 0
        && !reading
        && !scope.hasEnded()
        && mayAdmit()
        && pending.count(RecordState.READY) == 0
        && cache.hasSpace()
        && cache.forAdmission(nextOffset) == null) {
      // The next acknowledgement and acquisition can then share one write.
      read(nextOffset, Chunk.Kind.AHEAD, null);
    }
  }

  /// @return false if it has begun a read
  private boolean fill(Delivery delivery) {
    while (delivery.records() < delivery.recordsMax
        && mayAcquire()
        && !scope.all.deliveryMemory().isFull()) {
      boolean spreads = scope.settings.ordersKeys() && delivery.records() == 0;
      int wanted = spreads ? listener.waiters() : 0;
      boolean admits =
          pending.count(RecordState.READY) <= wanted
              && delivery.admitted < ADMITTED_MAX
              && mayAdmit();
      long offset = admits ? nextOffset : pending.firstReady();
      if (offset < delivery.endOffset) {
        return true;
      }
      Chunk chunk = admits ? cache.forAdmission(offset) : cache.forRecord(offset);
      if (offset < logStartOffset()) {
        listener.deleted(logStartOffset());
      } else if (chunk == null) {
        if (delivery.reads++ == READS_MAX) {
          return true;
        }
        read(offset, admits ? Chunk.Kind.AHEAD : Chunk.Kind.AGAIN, delivery);
        return false;
      } else if (admits) {
        delivery.admitted += admit(chunk);
      } else if (!acquire(delivery, chunk, offset, spreads)) {
        return true;
      }
    }
    return true;
  }

  /// @param waiting null if it only reads ahead
  private void read(long offset, Chunk.Kind kind, @Nullable Delivery waiting) {
    Invariant.check(!reading, "reads must not overlap", scope);
    reading = true;
    downloading = scope.partition.isOnlyRemote(offset);
    if (downloading) {
      cache.read(
          offset,
          kind,
          error -> {
            if (error == ErrorCode.NONE || offset < logStartOffset()) {
              endDownload(ErrorCode.NONE);
            } else {
              scope.after(DOWNLOAD_BACKOFF_MS, () -> endDownload(forClient(error)));
            }
          });
      return;
    }
    cache.read(
        offset,
        kind,
        error -> {
          reading = false;
          if (error != ErrorCode.NONE && waiting != null && offset >= logStartOffset()) {
            finish(forClient(error));
          }
          resume();
        });
  }

  private void endDownload(ErrorCode error) {
    reading = false;
    downloading = false;
    downloadError = error;
    resume();
  }

  private static ErrorCode forClient(ErrorCode error) {
    return error == ErrorCode.CORRUPT_MESSAGE || error == ErrorCode.KAFKA_STORAGE_ERROR
        ? error
        : ErrorCode.NOT_LEADER_OR_FOLLOWER;
  }

  /// Adds the records of the next batch to the unfinished ones.
  ///
  /// @return their number
  private int admit(Chunk chunk) {
    IndexedBatch batch = chunk.batchFrom(nextOffset);
    listener.changed();
    if (batch == null) {
      passTo(chunk.endOffset());
      return 1;
    }
    long nowMs = scope.loop.wallMs();
    int first = batch.indexOf(nextOffset);
    int end = Math.min(batch.count(), first + ADMITTED_MAX);
    for (int i = first; i < end; i++) {
      long dueMs = batch.dueMs(i);
      if (dueMs != 0) {
        warnOfTime(batch, i, nowMs);
      }
      if (dueMs == DueTime.INVALID && scope.hasDeadLetters()) {
        pending.add(batch.offset(i), Entry.of(RecordState.ARCHIVING, 0, Failure.REJECTED, 0), 0);
        listener.changed();
        continue;
      }
      pending.add(
          batch.offset(i),
          dueMs > nowMs
              ? Entry.of(RecordState.DELAYED, 0, Failure.NONE, dueMs)
              : Entry.of(RecordState.READY, 0, Failure.NONE, 0),
          batch.keyHash(i));
    }
    passTo(end < batch.count() ? batch.offset(end) : batch.endOffset());
    return Math.max(1, end - first);
  }

  private void warnOfTime(IndexedBatch batch, int index, long nowMs) {
    long dueMs = batch.dueMs(index);
    if (dueMs == DueTime.INVALID && !warnedOfTime) {
      warnedOfTime = true;
      LOG.warn(
          "{}: the header {} of offset {} is not a time, so the record {}; give milliseconds since 1970, or ISO 8601",
          scope,
          DueTime.HEADER,
          batch.offset(index),
          scope.hasDeadLetters() ? "is a dead letter" : "is not delayed");
    } else if (!warnedOfRetention
        && dueMs > nowMs
        && dueMs - Math.max(0, batch.batch().maxTimestamp()) > scope.settings.retentionMs()) {
      warnedOfRetention = true;
      LOG.warn(
          "{}: offset {} is due at {}, but retention may delete it after {} ms; raise the topic's retention.hold.max.ms",
          scope,
          batch.offset(index),
          Instant.ofEpochMilli(dueMs),
          scope.settings.retentionMs());
    }
  }

  private void passTo(long offset) {
    Invariant.ordered(nextOffset + 1, offset, "the next offset must rise", scope);
    nextOffset = offset;
  }

  /// Acquires the ready records of one batch.
  ///
  /// @param spreads whether to leave a part for each waiting member
  /// @return whether the delivery may continue
  private boolean acquire(Delivery delivery, Chunk chunk, long firstOffset, boolean spreads) {
    IndexedBatch batch = chunk.batchOf(firstOffset);
    if (batch == null) {
      dropCompacted(firstOffset);
      listener.changed();
      return true;
    } else if (!delivery.hasSpaceFor(batch.batch().sizeInBytes(), scope.all.deliveryMemory())) {
      delivery.last = true;
      return false;
    }
    if (spreads) {
      delivery.recordsMax = Math.min(delivery.recordsMax, fairShare(delivery.demand));
    }
    boolean strict = delivery.demand.strict() || scope.settings.ordersKeys();
    var indexes = new BitSet();
    boolean goesOn = true;
    for (long offset = firstOffset;
        goesOn
            && offset >= 0
            && offset < batch.endOffset()
            && mayAcquire()
            && (!strict || delivery.records() < delivery.recordsMax);
        offset = pending.firstReady()) {
      // A record that a partial chunk lacks is left to the next delivery, which reads it.
      goesOn =
          (chunk.kind() != Chunk.Kind.PARTIAL || batch.has(offset))
              && acquire(delivery, batch, offset, indexes);
    }
    if (!indexes.isEmpty()) {
      delivery.add(batch.with(indexes), batch.endOffset(), scope.all.deliveryMemory());
    }
    listener.changed();
    // A response must not have two parts of one batch, since each may be the whole batch.
    return goesOn && (indexes.isEmpty() || batch.endOffset() == batch.batch().nextOffset());
  }

  private boolean acquire(Delivery delivery, IndexedBatch batch, long offset, BitSet indexes) {
    long entry = pending.entry(offset);
    int index = batch.indexOf(offset);
    int deliveries = Entry.deliveries(entry);
    if (index == batch.count() || batch.offset(index) != offset) {
      dropCompacted(offset);
      return true;
    } else if (deliveries >= scope.settings.deliveriesMax()) {
      locks.archive(offset, entry, Entry.failure(entry));
      return true;
    }
    // A record that fails its whole poll must not take the others to the dead letters.
    boolean alone = deliveries == scope.settings.deliveriesMax() - 1;
    if (alone && (delivery.records() > 0 || !delivery.demand.first())) {
      return false;
    }
    if (delivery.lock == null) {
      delivery.lock = locks.begin(delivery.demand.holder(), scope.loop.wallMs());
    } else if (delivery.lock.held < delivery.records()) {
      // The lock has ended during a read.
      return false;
    }
    delivery.add(offset, locks.acquire(offset, entry, delivery.lock));
    indexes.set(index);
    delivery.last = alone;
    return !alone;
  }

  /// The keys that one member may take: its part of the ready ones among the waiting members, and
  /// of all keys among all members. The records of one delivery are usually worked on in sequence.
  private int fairShare(Delivery.Demand demand) {
    int ready = pending.count(RecordState.READY);
    int idle = listener.waiters() + 1;
    int ofAll =
        Math.ceilDiv(ready + pending.count(RecordState.ACQUIRED), idle + locks.open().size());
    return Math.min(demand.keysMax(), Math.min(Math.ceilDiv(ready, idle), ofAll));
  }

  private void dropCompacted(long offset) {
    if (!warnedOfCompaction) {
      warnedOfCompaction = true;
      LOG.warn("{}: compaction has removed waiting records, first offset {}", scope, offset);
    }
    locks.abandon(offset);
  }

  /// A new leader's high watermark may be below what its predecessor has delivered.
  private boolean mayAcquire() {
    return isBelowLockLimit() && nextOffset <= scope.partition.highWatermark();
  }

  private boolean isBelowLockLimit() {
    return pending.count(RecordState.ACQUIRED) < scope.settings.locksMax();
  }

  private boolean mayAdmit() {
    long end =
        scope.settings.readsCommitted()
            ? scope.partition.lastStableOffset()
            : scope.partition.highWatermark();
    if (nextOffset >= end) {
      return false;
    }
    boolean full = isFull();
    if (full && !warnedOfMemory) {
      warnedOfMemory = true;
      LOG.warn(
          "{}: the memory for unfinished records is full, with {} here: records from offset {} on wait until some are finished; a larger heap raises the limit",
          scope,
          pending.size(),
          nextOffset);
    }
    return !full;
  }

  private long logStartOffset() {
    return scope.partition.startOffset();
  }
}
