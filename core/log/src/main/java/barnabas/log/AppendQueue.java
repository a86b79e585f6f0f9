package barnabas.log;

import barnabas.log.cache.SegmentTail;
import barnabas.log.cache.SegmentTail.Priority;
import barnabas.log.cache.WriteCache;
import barnabas.log.file.Backlog;
import barnabas.log.file.LogId;
import barnabas.log.file.SegmentExtent;
import barnabas.record.BatchHeader;
import barnabas.record.RecordBatches;
import barnabas.world.Countdown;
import barnabas.world.Invariant;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves a log's appends into the write cache, in order, and reports the *safe offset*, up to which
/// they may be acknowledged. Owned by the log's loop.
///
/// An append is durable once it is in the journal. A large one bypasses the journal and is synced
/// in its segment, unless it follows a backlog that would have to be sorted first.
///
/// With `flush.messages` above 1 it is safe earlier, once it is flushed. Transactional records and
/// markers must always be durable: otherwise a crash could lose this partition's part of a
/// transaction while the other partitions keep theirs.
final class AppendQueue implements SegmentTail.Owner, WriteCache.Waiter {

  private static final Logger LOG = LoggerFactory.getLogger(AppendQueue.class);

  private final LogState state;
  private final LogOffsets offsets;
  private final Segments segments;
  private final LogEnvironment environment;
  private final Loop loop;
  private final DurableEndNotes notes;
  private final Listener listener;

  /// Appends that wait for their segment's file, or for admission to the cache. Only these can be
  /// rolled back.
  private final ArrayDeque<Append> waiting = new ArrayDeque<>(0);

  /// Appends that were handed to the journal, and that the synced offset has not passed by it.
  private final ArrayDeque<Append> journaled = new ArrayDeque<>(0);

  /// Appends of transactions that are not durable yet.
  private final ArrayDeque<Append> transactional = new ArrayDeque<>(0);

  /// The tails that are not synced, oldest first.
  private final List<SegmentTail> unsynced = new ArrayList<>(0);

  private final List<Runnable> idleTasks = new ArrayList<>(0);

  /// Records before this offset are to be synced in their files, as soon as they are in the cache.
  private long syncWanted;

  /// The end of the last append whose sync was put off, and the records since the last sync.
  private long relaxedEnd;

  private long relaxedRecords;
  private Loop.Timer flushTimer = Loop.Timer.NONE;

  private boolean admissionPending;
  private boolean following;
  private boolean journaledLast;

  AppendQueue(
      LogState state,
      Segments segments,
      LogEnvironment environment,
      DurableEndNotes notes,
      Listener listener) {
    this.state = state;
    this.segments = segments;
    this.offsets = state.offsets();
    this.environment = environment;
    this.loop = environment.loop();
    this.notes = notes;
    this.listener = listener;
  }

  /// Receives the append queue's progress.
  interface Listener {
    /// Appends have entered the cache.
    void written();

    /// Bytes were written or synced in a segment's file.
    void flushed();

    /// Bytes cannot be written to their file until the disk has space again.
    void stalled();

    /// Some stored batches between two offsets are damaged.
    void damaged(long fromOffset, long toOffset);

    /// The disk had no space for `append`. It and all later appends are dropped from the queue.
    void diskFull(Append append, IOException cause);
  }

  LogId log() {
    return state.id();
  }

  long syncedOffset() {
    return offsets.synced();
  }

  /// Applies changed settings to the appends that are not safe yet.
  void settingsChanged(LogSettings before) {
    if (state.isClosed() || before.synced() == state.settings().synced()) {
      return;
    }
    if (state.settings().synced()) {
      syncNow();
    } else {
      unsynced.forEach(SegmentTail::flush);
      advance();
    }
  }

  void add(Append append) {
    waiting.addLast(append);
    if (state.isClosed()) {
      dropWaiting();
    }
    pump();
  }

  /// Starts the waiting appends, as far as their segments are open and the cache admits them.
  void pump() {
    long before = offsets.written();
    while (!state.isClosed() && !waiting.isEmpty() && isAdmitted(waiting.getFirst())) {
      start(waiting.removeFirst());
    }
    if (offsets.written() > before && !state.isClosed()) {
      listener.written();
    }
  }

  @Override
  public void resume() {
    admissionPending = false;
    pump();
  }

  @Override
  public void refuse(IOException cause) {
    admissionPending = false;
    failWaiting(cause);
    lacksFiles(cause);
  }

  @Override
  public void lacksFiles(IOException cause) {
    environment.segmentFiles().failed(cause);
    environment.segmentFiles().advance();
  }

  /// Whether all appends have entered the cache.
  boolean settled() {
    return waiting.isEmpty();
  }

  /// Whether no append or task waits.
  boolean isQuiet() {
    return waiting.isEmpty() && journaled.isEmpty() && idleTasks.isEmpty();
  }

  /// Whether a segment has or will get bytes that its tail has not synced.
  boolean isUnsynced(Segment segment) {
    SegmentTail tail = segment.tail();
    return (tail != null && !tail.isSynced()) || firstWaiting(segment) != null;
  }

  /// The number of a segment's bytes that a task finds by its name.
  int storedBytes(Segment segment) {
    SegmentTail tail = segment.tail();
    Append first = firstWaiting(segment);
    return tail != null ? tail.storedBytes() : first != null ? first.position : segment.size();
  }

  /// Gives the recovered segments that are not sorted their tails.
  void adopt(List<Backlog> backlogs) {
    for (Backlog each : backlogs) {
      Segment segment = segments.holding(each.segmentBase());
      segment.tail(new SegmentTail(environment.cache(), log(), segment.extent(), each, this));
      segment.track(environment.journal());
      if (each.isDoubted()) {
        listener.damaged(segment.baseOffset(), segment.nextOffset());
      }
    }
  }

  /// Records before this offset are synced in their files, or have stored extents.
  long fileSyncedOffset() {
    return unsynced.isEmpty() ? offsets.written() : unsynced.getFirst().syncedOffset();
  }

  /// Syncs all appends so far in the background, so that a start needs no replay for them.
  void syncFiles() {
    syncWanted = offsets.end();
    unsynced.forEach(tail -> tail.sync(Priority.NEXT));
  }

  /// Runs `task` once a task finds the readable records by name, or fails `outcome` if the disk has
  /// no space for them; possibly before this call returns.
  void flush(Runnable task, Outcome<?> outcome) {
    Countdown left =
        new Countdown(
            unsynced.size(),
            () -> {
              if (!state.isClosed() && unsynced.stream().anyMatch(SegmentTail::isStalled)) {
                outcome.failed(new ResourceExhaustion.DiskFull(environment.disk().path()));
              } else {
                task.run();
              }
            });
    List.copyOf(unsynced).forEach(tail -> tail.flush(left::arrived));
  }

  /// Stops tracking a segment that is about to be deleted.
  void forget(Segment segment) {
    if (unsynced.remove(segment.tail())) {
      loop.post(this::flushed);
    }
  }

  DurableEndNotes notes() {
    return notes;
  }

  /// Stops all activity, because the log is closed.
  void stop() {
    notes.stop();
    dropWaiting();
    flushTimer.cancel();
  }

  /// Fails the waiting appends.
  void failWaiting(IOException cause) {
    if (waiting.isEmpty() || state.isClosed()) {
      return;
    }
    Append first = waiting.getFirst();
    dropWaiting();
    if (ResourceExhaustion.causedBy(cause)) {
      listener.diskFull(first, cause);
      notifyIfIdle();
    } else {
      environment.failed(cause);
    }
  }

  /// Runs `task` once the tails have synced all appends, and no journal write is pending; never
  /// before this call returns. The log must refuse further appends.
  ///
  /// The task can't sync those bytes itself: Linux reports a failed write to the first sync, and
  /// not to a descriptor that is opened later.
  void whenIdle(Runnable task) {
    idleTasks.add(task);
    notifyIfIdle();
  }

  /// Resumes at the log's end after a cut. Everything before it is written and synced.
  void restart() {
    Invariant.equal(offsets.synced(), offsets.end(), "a truncated log must be synced", log());
    dropWaiting();
    unsynced.clear();
    journaled.clear();
    transactional.clear();
    notes.truncated();
    syncWanted = 0;
    relaxedEnd = 0;
    relaxedRecords = 0;
    advance();
  }

  /// Advances the synced and the safe offset. A journal entry counts only once all earlier records
  /// are durable.
  void advance() {
    if (state.isClosed()) {
      return;
    }
    while (!journaled.isEmpty()
        && journaled.getFirst().inJournal
        && followsSynced(journaled.getFirst())) {
      offsets.synced(Math.max(offsets.synced(), journaled.removeFirst().endOffset));
    }
    while (!transactional.isEmpty() && transactional.getFirst().endOffset <= offsets.synced()) {
      transactional.removeFirst();
    }
    notifyIfIdle();
    long safe = state.settings().synced() ? offsets.synced() : relaxedSafeOffset();
    if (offsets.safe(safe)) {
      state.listener().safe(safe);
    }
  }

  /// Takes the directory offline.
  void fail(IOException cause) {
    environment.failed(state, cause);
  }

  /// Consumers rarely read a follower.
  @Override
  public boolean wantsPageCache(boolean areNewest) {
    return state.reads().areLagging(loop.nanos())
        || (areNewest && !following && state.settings().synced() && journaledLast);
  }

  @Override
  public boolean beginUseOfNames(Runnable retry) {
    SwapGate gate = segments.gate();
    boolean isOpen = !gate.hasSwap();
    gate.enter(
        () -> {
          if (!isOpen) {
            loop.post(retry);
            gate.leave();
          }
        });
    return isOpen;
  }

  @Override
  public void endUseOfNames() {
    segments.gate().leave();
  }

  @Override
  public void missedBytes(long segmentBase, int from, int to) {
    LOG.error("{}: batches of segment {} are damaged in the journal", state.name(), segmentBase);
    environment.journal().foundDamage();
    Segment segment = segments.holding(segmentBase);
    segment.markUnverified(segmentBase, offsets.written());
    listener.damaged(
        segment.blockOffsetAt(from),
        segment.isOpen() ? segment.blockOffsetAt(to - 1) + 1 : segment.nextOffset());
  }

  @Override
  public void flushed() {
    if (state.isClosed()) {
      return;
    }
    unsynced.removeIf(SegmentTail::isSynced);
    advanceByFiles();
    listener.flushed();
  }

  private void advanceByFiles() {
    long durable = fileSyncedOffset();
    if (durable > offsets.synced() && !state.isClosed()) {
      offsets.synced(durable);
      environment.noteSoon(notes);
    }
    advance();
  }

  @Override
  public void stalled() {
    listener.stalled();
  }

  private boolean followsSynced(Append append) {
    return append.baseOffset <= offsets.synced();
  }

  private boolean isAdmitted(Append append) {
    if (admissionPending || !append.segment.isOpen()) {
      return false;
    }
    admissionPending = !environment.cache().admit(append.bytes.remaining(), this);
    return !admissionPending;
  }

  private void start(Append append) {
    boolean ofTransaction = false;
    for (var batch : RecordBatches.in(append.bytes)) {
      append.segment.index(batch);
      ofTransaction |= isOfTransaction(batch);
    }
    following = append.released != null;
    SegmentTail tail = tailOf(append);
    boolean mustSync = ofTransaction || state.settings().synced();
    // The journal can't make a record durable that follows one whose sync was put off.
    journaledLast =
        relaxedEnd <= offsets.synced()
            && ((mustSync && environment.journal().accepts(append.size)) || tail.hasBacklog());
    tail.grow(append.position, append.size, append.endOffset);
    offsets.written(append.endOffset);
    if (ofTransaction) {
      transactional.addLast(append);
    }
    if (journaledLast) {
      notes.notedByAppend();
      journaled.addLast(append);
      append.segment.track(environment.journal());
      environment.journal().append(append);
    } else {
      tail.addBypassing(append.bytes);
      if (mustSync) {
        syncSegment(append);
      } else {
        flushRelaxed(append);
      }
    }
    if (append.baseOffset < syncWanted) {
      tail.sync(Priority.NEXT);
    }
    if (!idleTasks.isEmpty()) {
      tail.sync(Priority.URGENT);
    }
    release(append);
  }

  private static boolean isOfTransaction(BatchHeader batch) {
    return batch.isTransactional();
  }

  private SegmentTail tailOf(Append append) {
    Invariant.ordered(
        append.baseOffset, offsets.written(), "appends must be written without gaps", log());
    Segment segment = append.segment;
    SegmentTail tail = segment.tail();
    if (tail == null) {
      var before = new SegmentExtent(segment.baseOffset(), append.position, append.baseOffset);
      tail = new SegmentTail(environment.cache(), log(), before, null, this);
      segment.tail(tail);
    }
    if (tail.isSynced()) {
      unsynced.add(tail);
      notes.renewAtReclaim();
    }
    return tail;
  }

  /// A replica that catches up must not take the device from the producers.
  private void syncSegment(Append append) {
    if (append.awaited) {
      syncNow();
    } else {
      relaxedEnd = append.endOffset;
      unsynced.forEach(tail -> tail.sync(Priority.BACKGROUND));
    }
  }

  private void flushRelaxed(Append append) {
    LogSettings settings = state.settings();
    relaxedEnd = append.endOffset;
    relaxedRecords += append.endOffset - append.baseOffset;
    unsynced.forEach(SegmentTail::flush);
    if (relaxedRecords >= settings.flushMessages()) {
      syncNow();
    } else if (flushTimer == Loop.Timer.NONE && settings.flushMs() < Long.MAX_VALUE) {
      flushTimer = loop.after(settings.flushMs(), this::syncNow);
    }
  }

  private void syncNow() {
    flushTimer.cancel();
    flushTimer = Loop.Timer.NONE;
    relaxedRecords = 0;
    unsynced.forEach(tail -> tail.sync(Priority.URGENT));
  }

  private long relaxedSafeOffset() {
    long flushed = offsets.written();
    for (SegmentTail tail : unsynced) {
      if (!tail.isFlushed()) {
        flushed = tail.flushedOffset();
        break;
      }
    }
    long limit = transactional.isEmpty() ? flushed : transactional.getFirst().baseOffset;
    return Math.max(offsets.synced(), Math.min(flushed, limit));
  }

  private @Nullable Append firstWaiting(Segment segment) {
    for (Append append : waiting) {
      if (append.segment == segment) {
        return append;
      }
    }
    return null;
  }

  private void dropWaiting() {
    if (admissionPending) {
      admissionPending = false;
      environment.cache().cancel(this);
    }
    waiting.forEach(this::release);
    waiting.clear();
  }

  /// Posted as a message, because the callback may append again.
  private void release(Append append) {
    if (append.released != null) {
      loop.post(append.released);
    }
  }

  private void notifyIfIdle() {
    if (idleTasks.isEmpty() || state.isClosed()) {
      return;
    }
    unsynced.forEach(tail -> tail.sync(Priority.URGENT));
    if (waiting.isEmpty()
        && journaled.stream().allMatch(append -> append.inJournal)
        && unsynced.stream().allMatch(SegmentTail::isSynced)) {
      idleTasks.forEach(loop::post);
      idleTasks.clear();
    }
  }
}
