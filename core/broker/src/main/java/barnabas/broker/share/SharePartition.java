package barnabas.broker.share;

import static java.util.Objects.requireNonNull;

import barnabas.broker.peer.SharePartitionsDescribed.PartitionActivity;
import barnabas.coordinator.schema.ShareProgress;
import barnabas.log.PartitionLog;
import barnabas.log.readiness.Need;
import barnabas.metadata.config.ShareConfigs;
import barnabas.metadata.image.PartitionId;
import barnabas.replica.Partition;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.world.Invariant;
import barnabas.world.Loop;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One share group's state in one partition, at that partition's leader and for one leader epoch.
/// Owned by the partition's loop.
///
/// Nothing is answered before it is stored, neither an acknowledgement nor a delivery. So a deposed
/// leader delivers nothing, and its successor knows every lock.
public final class SharePartition {
  private static final Logger LOG = LoggerFactory.getLogger(SharePartition.class);
  private static final long EARLIEST = -2;

  /// The longest time between two checks of the clock and the log's start.
  private static final long CHECK_MS = 1_000;

  private static final long CACHED_NANOS = 2_000_000_000L;
  private static final long IDLE_NANOS = 60_000_000_000L;
  private static final int PAGES_PER_TURN = 64;

  private final ShareScope scope;
  private final PendingRecords pending = new PendingRecords();
  private final ChunkCache cache;
  private final Prefetcher prefetcher;
  private final Locks locks;
  private final StateWriter state;
  private final Dispatcher dispatcher;
  private final DeadLetters deadLetters;
  private final Waiters waiters;

  /// The requests that have arrived during the load. Each gets NONE, or the error.
  private final List<Consumer<ErrorCode>> deferred = new ArrayList<>();

  private ErrorCode endError = ErrorCode.NONE;
  private boolean loaded;
  private int leaderEpoch = -1;
  private long usedNanos;
  private long countedBytes;
  private PositionEpochs epochs = PositionEpochs.UNKNOWN;
  private Loop.Timer timer = Loop.Timer.NONE;
  private long timerMs = Page.NEVER;

  SharePartition(SharePartitions all, String groupId, PartitionId id, Partition partition) {
    scope = new ShareScope(all, groupId, id, partition, this::ended);
    cache = new ChunkCache(scope, pending);
    prefetcher = new Prefetcher(scope, pending, cache);
    locks = new Locks(scope, pending, this::changed);
    state = new StateWriter(scope, pending, this::present);
    dispatcher = new Dispatcher(scope, pending, locks, cache, new DispatcherEvents());
    deadLetters = new DeadLetters(scope, pending, cache, state);
    waiters = new Waiters(scope, () -> loaded && dispatcher.isIdle() && dispatcher.hasWork());
    usedNanos = scope.loop.nanos();
  }

  /// Acquires the records that are available now, perhaps none. They may be sent only after
  /// [#whenStored].
  public void take(Delivery.Demand demand, Consumer<Delivery> receiver) {
    whenLoaded(
        error -> {
          if (error == ErrorCode.NONE) {
            promote();
            dispatcher.serve(new Delivery(demand, receiver));
          } else {
            receiver.accept(Delivery.refused(demand, error));
          }
        });
  }

  /// Reports when a delivery with records may be sent, or the error if it may not.
  public void whenStored(Delivery delivery, Consumer<ErrorCode> stored) {
    if (scope.hasEnded()) {
      stored.accept(endError);
      return;
    }
    state.whenStored(
        error -> {
          // If the write was slow, the lock may have expired, and others may hold the records.
          Lock lock = requireNonNull(delivery.lock);
          lock.stored = true;
          boolean expired = error == ErrorCode.NONE && lock.held < delivery.records();
          if (expired) {
            undo(delivery);
          }
          stored.accept(expired ? ErrorCode.NOT_LEADER_OR_FOLLOWER : error);
        });
  }

  /// Applies valid acknowledgements.
  ///
  /// @param answer gets null once they are stored
  public void acknowledge(
      Holder holder, List<Acknowledgement> acknowledgements, Consumer<@Nullable Refusal> answer) {
    Consumer<ErrorCode> stored =
        error ->
            answer.accept(
                error == ErrorCode.NONE ? null : new Refusal(error, "The leader has changed."));
    whenLoaded(
        error -> {
          Refusal refusal =
              error == ErrorCode.NONE ? locks.acknowledge(holder, acknowledgements) : null;
          if (refusal != null) {
            answer.accept(refusal);
          } else if (error != ErrorCode.NONE) {
            stored.accept(error);
          } else {
            state.whenStored(stored);
            changed();
          }
        });
  }

  /// Ends a session's locks. If it was cut off and the group orders keys, they run out instead: its
  /// member may still be working, and a key's next record must not overtake it.
  ///
  /// @param closed whether the member has closed the session
  public void release(Holder holder, boolean closed) {
    if (loaded && !locks.open().isEmpty() && (closed || !scope.settings.ordersKeys())) {
      scope.run(
          () -> {
            locks.release(holder, closed ? Failure.RELEASED : Failure.TIMED_OUT);
            changed();
          });
    }
  }

  /// Takes back a delivery that was not sent.
  public void undo(Delivery delivery) {
    scope.run(
        () -> {
          locks.undo(requireNonNull(delivery.lock));
          changed();
        });
  }

  /// Checks that the state was not reset. A new session needs that, since a partition with nothing
  /// to deliver would never find out.
  public void revalidate() {
    if (loaded) {
      scope.run(state::changed);
    }
  }

  public boolean isLoaded() {
    return loaded;
  }

  public Waiters waiters() {
    usedNanos = scope.loop.nanos();
    return waiters;
  }

  /// Loads the state. The first step waits for the partition's log.
  void open() {
    scope.partition.listOffset(
        EARLIEST,
        -1,
        scope.guard(
            listed -> {
              if (listed.error() != ErrorCode.NONE) {
                scope.end();
                return;
              }
              leaderEpoch = scope.partition.leadership().leaderEpoch();
              state.open(leaderEpoch, this::opened);
            }));
  }

  /// Follows a change of the cluster's metadata.
  void follow(boolean configsChanged) {
    if (leaderEpoch >= 0 && !isLeader()) {
      scope.end();
    } else if (configsChanged) {
      scope.settings = scope.all.settings(scope.groupId, scope.partition.topic());
      waiters.check();
    }
  }

  /// Its present state for tools; null while it is not loaded.
  @Nullable PartitionActivity describe(int recordsMax) {
    return loaded
        ? PartitionDescription.of(present(state.progress()), pending, locks.open(), recordsMax)
            .withFull(dispatcher.isFull())
            .withDeliverable(dispatcher.isDeliverable())
        : null;
  }

  private void opened(ShareProgress stored, Map<Integer, ByteBuffer> pages) {
    if (stored.nextOffset() >= 0) {
      PositionEpochs.validateRemotely(
          scope, stored.epochs(), stored.nextOffset(), offset -> restore(stored, offset, pages));
      return;
    }
    long timestampMs =
        requireNonNull(
            ShareConfigs.resetTimestamp(scope.settings.offsetReset(), scope.loop.wallMs()));
    scope.partition.listOffset(
        timestampMs,
        leaderEpoch,
        scope.settings.readsCommitted(),
        scope.guard(
            listed -> {
              if (listed.error() != ErrorCode.NONE) {
                scope.end();
              } else {
                restore(
                    stored,
                    listed.offset() < 0 ? scope.partition.lastStableOffset() : listed.offset(),
                    pages);
              }
            }));
  }

  private void restore(ShareProgress stored, long storedOffset, Map<Integer, ByteBuffer> pages) {
    PartitionLog log = scope.partition.log();
    if (log == null || !isLeader()) {
      scope.end();
      return;
    }
    if (!log.isReady(Need.READ)) {
      log.whenReady(
          Need.READ, () -> scope.run(() -> restore(stored, storedOffset, pages)), _ -> scope.end());
      return;
    }
    epochs = PositionEpochs.of(log, leaderEpoch);
    long nextOffset =
        Math.min(storedOffset - epochs.diverged(storedOffset, stored.epochs()), log.endOffset());
    if (nextOffset < stored.nextOffset()) {
      LOG.warn(
          "{}: goes back to offset {} from {}, since the log has lost the records between them",
          scope,
          nextOffset,
          stored.nextOffset());
    }
    List<Map.Entry<Integer, ByteBuffer>> sorted = new ArrayList<>(pages.entrySet());
    sorted.sort(Comparator.comparingLong(page -> PageCodec.firstOffset(page.getValue())));
    restorePages(sorted.iterator(), stored, nextOffset);
  }

  private void restorePages(
      Iterator<Map.Entry<Integer, ByteBuffer>> left, ShareProgress stored, long nextOffset) {
    for (int i = 0; i < PAGES_PER_TURN && left.hasNext(); i++) {
      Map.Entry<Integer, ByteBuffer> page = left.next();
      pending.load(page.getKey(), page.getValue(), nextOffset, locks::restored);
    }
    if (left.hasNext()) {
      scope.loop.post(() -> scope.run(() -> restorePages(left, stored, nextOffset)));
      return;
    }
    dispatcher.advanceTo(nextOffset);
    deadLetters.restore(stored.deadLetters(), nextOffset);
    locks.acceptedTotal = stored.acceptedTotal();
    locks.failedTotal = stored.failedTotal();
    locks.archivedTotal = stored.archivedTotal();
    loaded = true;
    if (nextOffset < stored.nextOffset()) {
      state.changed();
    }
    check();
    releaseDeferred(ErrorCode.NONE);
    if (stored.nextOffset() < 0) {
      scope.run(state::changed);
    }
  }

  /// @param request gets NONE, or the error with which the share partition has ended
  void whenLoaded(Consumer<ErrorCode> request) {
    usedNanos = scope.loop.nanos();
    if (loaded && !isLeader()) {
      scope.end();
    }
    if (scope.hasEnded()) {
      request.accept(endError);
    } else if (loaded) {
      scope.run(() -> request.accept(ErrorCode.NONE));
    } else {
      deferred.add(request);
    }
  }

  private void releaseDeferred(ErrorCode error) {
    while (!deferred.isEmpty()) {
      deferred.removeFirst().accept(error);
    }
  }

  private boolean isLeader() {
    return scope.partition.isLeading() && scope.partition.leadership().leaderEpoch() == leaderEpoch;
  }

  /// Stores a change of the records, and does what follows from it.
  private void changed() {
    state.changed();
    deadLetters.resume();
    waiters.check();
    arm();
  }

  private void promote() {
    long nowMs = scope.loop.wallMs();
    int pages = 0;
    while (pages < PAGES_PER_TURN && pending.promote(nowMs)) {
      pages++;
    }
  }

  /// Sets the timer for the next due record. The wall clock may jump, so it never waits long.
  private void arm() {
    long dueMs = pending.nextDueMs();
    if (dueMs < timerMs || timerMs == Page.NEVER) {
      long nowMs = scope.loop.wallMs();
      long delayMs = Math.clamp(dueMs - nowMs, 0, CHECK_MS);
      timer.cancel();
      timerMs = nowMs + delayMs;
      timer = scope.after(delayMs, this::check);
    }
  }

  private void check() {
    timerMs = Page.NEVER;
    long idleNanos = scope.loop.nanos() - usedNanos;
    boolean unused =
        waiters.count() == 0
            && locks.open().isEmpty()
            && pending.count(RecordState.ARCHIVING) == 0
            && !state.isBusy();
    if (!isLeader() || (unused && idleNanos > IDLE_NANOS)) {
      scope.end();
      return;
    }
    if (pending.size() == 0) {
      cache.dropBefore(dispatcher.nextOffset());
    }
    dropDeleted(scope.partition.startOffset());
    if (locks.followClock()) {
      state.changed();
    }
    if (state.isCoordinatorFull() && waiters.count() > 0) {
      // Only the answer to a write says that the coordinator has memory again.
      state.changed();
    }
    if (idleNanos > CACHED_NANOS && waiters.count() == 0) {
      cache.clear();
    } else {
      prefetcher.check();
    }
    promote();
    count();
    deadLetters.resume();
    waiters.check();
    arm();
  }

  /// Forgets the waiting records that were deleted. A held record, and those that it blocks, are
  /// left to a call after its lock has ended.
  private void dropDeleted(long startOffset) {

    int before = pending.size();
    pending.visit(
        0,
        (offset, entry) -> {
          if (offset < startOffset
              && (Entry.is(entry, RecordState.READY) || Entry.is(entry, RecordState.DELAYED))) {
            locks.abandon(offset);
          }
          return offset < startOffset;
        });
    long skipped = Math.max(0, startOffset - dispatcher.nextOffset());
    if (pending.size() < before || skipped > 0) {
      LOG.warn(
          "{}: the records before offset {} were deleted, of which {} were waiting and up to {} unread",
          scope,
          startOffset,
          before - pending.size(),
          skipped);
      dispatcher.advanceTo(startOffset);
      state.changed();
    }
  }

  private void count() {
    scope.all.memory().pend(pending.heapBytes() - countedBytes);
    countedBytes = pending.heapBytes();
  }

  private ShareProgress present(ShareProgress before) {
    Invariant.check(loaded, "a state must be loaded before it is stored", scope);
    long first = pending.first();
    long dueMs = pending.nextDueMs();
    return new ShareProgress(
        before.leaderEpoch(),
        before.stateEpoch(),
        before.resetEpoch(),
        before.sequence(),
        before.partitionCount(),
        first < 0 ? dispatcher.nextOffset() : first,
        dispatcher.nextOffset(),
        pending.count(RecordState.READY),
        pending.count(RecordState.DELAYED),
        pending.count(RecordState.BLOCKED),
        pending.count(RecordState.ACQUIRED),
        pending.count(RecordState.ARCHIVING),
        dueMs == Page.NEVER ? -1 : dueMs,
        locks.acceptedTotal,
        locks.failedTotal,
        locks.archivedTotal,
        deadLetters.producer(),
        epochs.before(dispatcher.nextOffset()));
  }

  private void ended(ErrorCode error) {
    endError = error;
    loaded = false;
    scope.all.forget(scope.groupId, scope.id);
    timer.cancel();
    locks.cancelTimers();
    deadLetters.releaseMemory();
    cache.clear();
    scope.all.memory().pend(-countedBytes);
    releaseDeferred(error);
    dispatcher.refuseAll(error);
    state.refuseAll(error);
    waiters.wakeAll();
  }

  private final class DispatcherEvents implements Dispatcher.Listener {
    @Override
    public int waiters() {
      return waiters.count();
    }

    @Override
    public boolean isFull() {
      count();
      return scope.all.memory().isPendingFull(countedBytes, scope.all.count())
          || state.isCoordinatorFull();
    }

    @Override
    public void changed() {
      state.changed();
    }

    @Override
    public void deleted(long startOffset) {
      dropDeleted(startOffset);
    }

    @Override
    public void idle() {
      deadLetters.resume();
      waiters.check();
      arm();
    }
  }
}
