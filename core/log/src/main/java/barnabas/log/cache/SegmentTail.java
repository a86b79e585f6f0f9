package barnabas.log.cache;

import static java.util.Objects.requireNonNull;

import barnabas.log.file.Backlog;
import barnabas.log.file.JournalFiles;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.SegmentExtent;
import barnabas.log.file.UnreadableFrameException;
import barnabas.world.DiskFile;
import barnabas.world.FileSlice;
import barnabas.world.Folder;
import barnabas.world.Invariant;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The bytes of a segment that its file lacks, and its newest ones in the [WriteCache]. Owned by
/// the cache's loop.
///
/// ```
/// 0            flushed               indexed                     end
/// | the file   | stored extents      | extents only in memory    |
/// ```
///
/// Bytes are *synced* once a start finds them without a replay of the journal. There are two ways
/// to that: a flush sorts them into the file, or stores only their extents. The second way is taken
/// while the journal is busy, so that the bytes are written once.
///
/// At most one flush is in progress, so the file never has a hole. A tail [without a file
/// descriptor][#dropFile] is flushed *by name*: the flush opens the file, writes, syncs and closes
/// it.
public final class SegmentTail {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentTail.class);

  private static final long PAUSE_TICK_MS = 500;

  /// A frame is given up after so many attempts, which take ten seconds: an error may pass.
  private static final int FAILED_READS_MAX = 20;

  private final WriteCache cache;
  private final LogId log;
  private final long base;
  private final Owner owner;
  private final TailExtents extents;
  private final List<Waiter> waiters = new ArrayList<>(0);
  private @Nullable DiskFile file;

  /// The positions up to which the file is synced and written, extents are stored, and frames are
  /// durable.
  private int fileSynced;

  private int flushed;
  private int indexed;
  private int journaled;
  private int end;

  /// The offsets after the last appends that lie wholly before those positions.
  private long syncedOffset;

  private long flushedOffset;
  private long journaledOffset;
  private long endOffset;

  /// The end of the last append that did not go to the journal.
  private int bypassEnd;

  /// Keeps the bytes in memory that are neither in the journal nor in the file.
  private PageChain.@Nullable Link held;

  /// The journal's file with the first byte after `flushed`, if that is before [#extents].
  private long storedFile = JournalFiles.NONE;

  /// Whether the segment may have an index, even one that a failed flush has left.
  private boolean hasIndex;

  /// The positions up to which a flush or a sync was requested, and up to which it is urgent.
  private int flushWanted;

  private int syncWanted;
  private int urgentEnd;

  /// The journal wants the bytes before this position sorted, and those in its files before this
  /// number. Such flushes may use the reserved disk space.
  private int reclaimedEnd;

  private long reclaimedFile;

  /// The journal wants these bytes synced, and later frames may wait for that.
  private int replayedEnd;

  /// A reader wants the bytes before this position in the file.
  private int sortWanted;

  private long grownNanos;
  private int droppedAt;
  private boolean next;
  private @Nullable Flush flushing;
  private boolean paused;
  private int pauseTicks;
  private int failedReads;
  private boolean stalled;
  private boolean closed;

  /// @param extent the segment, which is synced
  /// @param backlog null if it is sorted
  public SegmentTail(
      WriteCache cache, LogId log, SegmentExtent extent, @Nullable Backlog backlog, Owner owner) {
    this.cache = cache;
    this.log = log;
    this.base = extent.baseOffset();
    this.owner = owner;
    this.grownNanos = cache.loop().nanos();
    this.end = extent.size();
    this.extents = new TailExtents(end);
    this.flushed = backlog == null ? end : backlog.position();
    this.fileSynced = flushed;
    this.endOffset = extent.nextOffset();
    this.syncedOffset = endOffset;
    this.flushedOffset = backlog == null ? endOffset : base;
    if (backlog != null) {
      hasIndex = true;
      indexed = end;
      storedFile = backlog.firstFile();
      cache.dirtied(this, end - flushed);
    }
  }

  /// The log that a tail belongs to. The defaults are those of a log that is not open.
  public interface Owner {
    /// Whether the log's readers will probably want the file's newest bytes soon.
    default boolean wantsPageCache(boolean areNewest) {
      return false;
    }

    /// Keeps the log's files from being replaced, until [#endUseOfNames].
    ///
    /// @param retry runs later, if this returns false
    default boolean beginUseOfNames(Runnable retry) {
      return true;
    }

    default void endUseOfNames() {}

    /// A flush could open no file. It is retried until it succeeds.
    default void lacksFiles(IOException cause) {}

    /// A flush has completed.
    default void flushed() {}

    /// A flush has written zeros in place of bytes that are damaged in the journal, somewhere
    /// between two positions.
    void missedBytes(long segmentBase, int from, int to);

    /// A flush found the disk full even without its reserve. It is retried until it succeeds.
    default void stalled() {}
  }

  /// The priority of a flush.
  public enum Priority {
    /// A client waits for it.
    URGENT,

    /// The flush overtakes a long queue of background flushes, because a checkpoint or a segment
    /// roll waits for it.
    NEXT,

    /// It takes its turn with the other background flushes.
    BACKGROUND
  }

  /// Extends the segment by an append that the cache has admitted. Its bytes must follow, by
  /// [#addFrame] or [#addBypassing].
  ///
  /// @param nextOffset the offset after its last record
  public void grow(int position, int size, long nextOffset) {
    Invariant.check(!closed, "a closed tail must not grow", this);
    Invariant.equal(position, end, "appends must be contiguous", this);
    Invariant.ordered(endOffset + 1, nextOffset, "an append must raise the offset", this);
    cache.dirtied(this, size);
    end += size;
    endOffset = nextOffset;
  }

  /// Notes bytes that the journal's writer has copied into the chain.
  public void addFrame(int length, long chainPosition) {
    add(length, chainPosition, TailExtents.PENDING);
  }

  /// Copies an append that will not go to the journal. The caller must request its flush.
  public void addBypassing(ByteBuffer batches) {
    PageChain chain = cache.chain();
    int size = batches.remaining();
    // A direct write needs no copy of bytes that are aligned as in the file.
    long at =
        size >= cache.settings().uncachedBytesMin()
            ? chain.align(end - size, Folder.SECTOR_BYTES)
            : chain.end();
    chain.append(batches, batches.position(), size);
    add(size, at, TailExtents.NOT_JOURNALED);
    bypassEnd = end;
    held = held == null ? chain.hold(at) : held;
  }

  private void add(int length, long chainPosition, long address) {
    if (extents.isFull()) {
      dropExtents(start());
    }
    extents.add(length, chainPosition, address);
    if (cache.extentAdded(extents.count()) && syncWanted <= synced()) {
      // The extents of cached bytes stay, so a topic without syncs is not synced for their sake.
      syncWanted = Math.max(journaled, start() > synced() ? flushed : 0);
      schedule();
    }
  }

  /// Notes that the frame which ends at a position is durable.
  ///
  /// @param nextOffset the offset after the last append that is whole with this frame
  public void journaled(int position, long address, long nextOffset) {
    extents.journaled(position, address);
    grownNanos = cache.journalNanos();
    journaled = position;
    journaledOffset = nextOffset;
    schedule();
  }

  /// Whether a flush of the next append would first have to sort much, or to read the journal.
  public boolean hasBacklog() {
    return flushed < end
        && (indexed > flushed
            || extents.framesEnd() - flushed > cache.settings().flushBytes()
            || start() > flushed);
  }

  /// Requests urgently that a task which opens the segment by name finds all bytes so far.
  public void flush() {
    flushWanted = end;
    if (storedBytes() < end) {
      urgentEnd = end;
    }
    schedule();
  }

  /// Requests that all bytes so far are synced.
  public void sync(Priority priority) {
    syncWanted = end;
    next |= priority == Priority.NEXT && synced() < end;
    if (priority == Priority.URGENT) {
      urgentEnd = end;
    }
    schedule();
  }

  /// Flushes urgently, then runs `task`; also if the tail is closed or [stalled][#isStalled] first.
  /// Possibly before this call returns.
  public void flush(Runnable task) {
    int position = end;
    flush();
    await(() -> stalled || storedBytes() >= position, task);
  }

  /// Syncs in the background, then runs `task`; also if the tail is closed first. Possibly before
  /// this call returns.
  public void sync(Runnable task) {
    int position = end;
    sync(Priority.BACKGROUND);
    await(() -> synced() >= position, task);
  }

  /// Sorts the bytes before a position out of turn, then runs `task`; also if the tail is closed or
  /// the disk lacks space first. Possibly before this call returns.
  public void sort(long limit, Runnable task) {
    int position = (int) Math.min(limit, end);
    sortWanted = Math.max(sortWanted, position);
    next |= flushed < position;
    schedule();
    await(() -> stalled || flushed >= position || sortWanted < position, task);
  }

  /// Syncs the bytes in the journal's files before one number, and sorts those before another. Then
  /// runs `task`, like [#sort].
  public void reclaim(long replayedFile, long sortedFile, Runnable task) {
    int position = extents.endBefore(replayedFile, synced());
    syncWanted = Math.max(syncWanted, position);
    replayedEnd = position;
    reclaimedEnd = Math.max(reclaimedEnd, extents.endBefore(sortedFile, fileSynced));
    reclaimedFile = sortedFile;
    dropExtents(start());
    schedule();
    int ticks = pauseTicks;
    await(() -> stalled || pauseTicks != ticks || (synced() >= position && !isReclaimDue()), task);
  }

  /// The journal's oldest file with bytes that are not synced in the segment's file.
  public long oldestFile() {
    return fileSynced < extents.from() ? storedFile : extents.fileFrom(fileSynced);
  }

  /// The journal's oldest file with bytes that a start would find only by a replay.
  public long replayedFile() {
    return extents.fileFrom(synced());
  }

  /// Whether [#dropFile] must wait for a sync. Linux may report a failed write only to a descriptor
  /// that was open at the time.
  public boolean needsFile() {
    return fileSynced < flushed || bypassEnd > flushed || (flushing != null && !flushing.syncs());
  }

  /// Stops using the file's descriptor.
  public void dropFile() {
    Invariant.check(!needsFile(), "written bytes must be synced through their descriptor", this);
    file = null;
    droppedAt = end;
  }

  /// Whether the tail has grown by a full flush since [#dropFile]. Such a log is busy enough to
  /// take the descriptor of another.
  public boolean deservesFile() {
    return end - droppedAt >= cache.settings().flushBytes();
  }

  /// Continues with a descriptor of the segment's file.
  public void useFile(DiskFile opened) {
    file = opened;
  }

  /// Whether a flush may still open files by their names, even if the tail is closed.
  public boolean isFlushingByName() {
    return flushing != null && flushing.usesNames();
  }

  /// The position from which all bytes are in memory.
  public int start() {
    return extents.cachedFrom(cache.chain());
  }

  /// The number of the segment's bytes that are in its file.
  public int flushedBytes() {
    return flushed;
  }

  /// The number of bytes that a task finds by the segment's name.
  public int storedBytes() {
    return Math.max(flushed, indexed);
  }

  /// When its last frame was written.
  public long writtenNanos() {
    return journaled < extents.framesEnd() ? cache.loop().nanos() : grownNanos;
  }

  public int unsortedBytes() {
    return end - flushed;
  }

  /// Records before this offset are in the file. It may lag behind [#flushedBytes].
  public long flushedOffset() {
    return flushedOffset;
  }

  /// Records before this offset are synced.
  public long syncedOffset() {
    return syncedOffset;
  }

  public boolean isFlushed() {
    return flushed == end;
  }

  /// Whether its flush waits for free disk space.
  public boolean isStalled() {
    return stalled;
  }

  public boolean isSynced() {
    return synced() == end;
  }

  /// Whether all bytes are synced in the file, so that the journal is not needed for them.
  public boolean isSorted() {
    return fileSynced == end && !hasIndex;
  }

  /// The backlog of a tail that has had no append; null if it is sorted.
  public @Nullable Backlog backlog() {
    return isSorted() ? null : new Backlog(base, flushed, storedFile);
  }

  /// Pins the cached bytes from one position to a later one.
  public PinnedRange pin(int from, int to, boolean ofFollower) {
    cache.wasRead();
    return pin(from, to, PinnedRange.User.of(ofFollower));
  }

  private PinnedRange pin(int from, int to, PinnedRange.User user) {
    Invariant.check(from == to || start() <= from, "pinned bytes must be cached", this);
    Invariant.ordered(to, end, "pinned bytes must have been appended", this);
    var range = new PinnedRange(cache.pool(), from, user);
    extents.pin(range, to, cache.chain());
    return range;
  }

  /// For [SegmentFile#of]: the entries of the extents in a range that may not be stored.
  public ByteBuffer entries(int from, int to) {
    return extents.entries(Math.max(from, storedBytes()), to);
  }

  /// Forgets the segment. A flush that is in progress continues.
  public void close() {
    Invariant.check(!closed, "a tail must be closed once", this);
    closed = true;
    cache.cleaned(this, end - flushed, false);
    cache.extentsDropped(extents.dropBefore(end));
    holdUnflushed();
    notifyWaiters();
  }

  /// Where its first unsorted byte is in the chain, as far as it is cached.
  long chainPosition() {
    return extents.chainPositionFrom(flushed, cache.chain());
  }

  /// Whether a client waits for the next flush.
  boolean isUrgent() {
    return isStoreDue() && (syncWanted > synced() ? synced() : storedBytes()) < urgentEnd;
  }

  /// See [Priority#NEXT].
  boolean goesNext() {
    return next;
  }

  /// Whether a flush should begin.
  boolean isDue() {
    return flushing == null
        && !paused
        && !closed
        && (isStoreDue() || isReclaimDue() || sortWanted > flushed);
  }

  /// Extents can be stored only once their frames are durable.
  private boolean isStoreDue() {
    int wanted =
        Math.max(
            syncWanted > synced() ? syncWanted : 0, flushWanted > storedBytes() ? flushWanted : 0);
    return replayedEnd > synced()
        || (wanted > 0 && (wanted <= Math.max(journaled, flushed) || sortsAll()));
  }

  private boolean isReclaimDue() {
    return (hasIndex && indexed <= flushed)
        || fileSynced < reclaimedEnd
        || (fileSynced < extents.from() && storedFile < reclaimedFile);
  }

  /// Whether the next flush should write all bytes to the file, rather than store their extents.
  private boolean sortsAll() {
    boolean isCheap = end - flushed <= cache.settings().cheapBytesMax() || !cache.isJournalBusy();
    return bypassEnd > flushed || (isCheap && indexed <= flushed && start() <= flushed);
  }

  /// Begins a flush; null if that must wait until the log's files are replaced, or is given up.
  @Nullable Flush beginFlush() {
    Invariant.check(isDue(), "a flush must be due", this);
    boolean isOptional = !isStoreDue() && !isReclaimDue() && !sortsAll();
    if (isOptional && !cache.maySortOutOfTurn()) {
      sortWanted = 0;
      next = false;
      cache.loop().post(this::notifyWaiters);
      return null;
    }
    boolean usesNames = file == null || hasIndex || !sortsAll() || start() > flushed;
    if (usesNames && !owner.beginUseOfNames(this::resume)) {
      paused = true;
      tickWhilePaused();
      return null;
    }
    next = false;
    boolean syncs = usesNames || syncWanted > synced() || isReclaimDue();
    Flush.Step step = nextStep();
    // Storing extents leaves a synced file alone.
    boolean usesFile = step instanceof Flush.Sort || fileSynced < flushed;
    FileSlice lease = file != null && usesFile ? file.slice(0, 0) : null;
    flushing = new Flush(this, log, base, lease, step, usesNames, syncs, isOptional);
    hasIndex |= step instanceof Flush.Index index && index.size() > 0;
    return flushing;
  }

  /// Ends the wait of reclaims. A truncation that has paused the flushes may need the disk space
  /// that a reclaim frees.
  private void tickWhilePaused() {
    cache
        .loop()
        .after(
            PAUSE_TICK_MS,
            () -> {
              if (paused && !closed) {
                pauseTicks++;
                notifyWaiters();
                tickWhilePaused();
              }
            });
  }

  private Flush.Step nextStep() {
    if (isStoreDue() && !sortsAll()) {
      int to = Math.max(journaled, storedBytes());
      long offset = journaled > flushed ? journaledOffset : flushedOffset;
      return new Flush.Index(
          storedBytes(), to, offset, extents.entries(storedBytes(), to), indexed <= flushed);
    }
    int limit =
        (int)
            Math.min(
                flushed < extents.from() ? extents.from() : end,
                (long) flushed + cache.settings().sortedBytesMax());
    // Only a reclaim's bytes may use the reserve, so a reader's get a flush of their own.
    int to =
        sortsAll() ? end : Math.clamp(isReclaimDue() ? reclaimedEnd : sortWanted, flushed, limit);
    int cachedFrom = Math.clamp(start(), flushed, to);
    boolean isUncached =
        to - flushed >= cache.settings().uncachedBytesMin() || flushed < extents.from();
    return new Flush.Sort(
        flushed,
        to,
        flushed < extents.from() && storedFile < reclaimedFile ? Math.max(limit, to) : to,
        reclaimedFile,
        to == end ? endOffset : flushedOffset,
        entries(flushed, cachedFrom),
        pin(cachedFrom, to, PinnedRange.User.FLUSH),
        hasIndex ? indexed : -1,
        isUncached && !owner.wantsPageCache(cachedFrom == flushed && to == end),
        failedReads >= FAILED_READS_MAX);
  }

  /// Ends a flush that has succeeded.
  void flushed(Flush.Result result) {
    Flush flush = endFlush();
    stalled = false;
    if (closed) {
      return;
    }
    if (flush.step() instanceof Flush.Sort) {
      sorted(result);
      hasIndex &= !result.endsBacklog();
      flushedOffset = flushed == end ? endOffset : flush.step().endOffset();
    } else {
      indexed = result.end();
    }
    if (flush.syncs()) {
      fileSynced = flushed;
      syncedOffset = Math.max(syncedOffset, Math.max(flushedOffset, flush.step().endOffset()));
    }
    Invariant.ordered(storedBytes(), end, "only appended bytes can be flushed", this);
    dropExtents(start());
    schedule();
    owner.flushed();
    notifyWaiters();
  }

  private void sorted(Flush.Result result) {
    Invariant.equal(
        result.flush().step().position(), flushed, "a flush must continue the file", this);
    failedReads = 0;
    int size = result.end() - flushed;
    flushed = result.end();
    storedFile = result.nextFile() == JournalFiles.NONE ? storedFile : result.nextFile();
    cache.cleaned(this, size, true);
    holdUnflushed();
    if (result.hasMissedBytes()) {
      owner.missedBytes(base, flushed - size, flushed);
    }
  }

  /// Ends a flush that has lacked disk space, file descriptors or a frame. [#resume] must follow.
  void notFlushed(Flush.Result result, IOException lack) {
    endFlush();
    paused = true;
    if (closed) {
      return;
    }
    if (result.end() > result.flush().step().position()) {
      // Only the deletion of the index has failed.
      sorted(result);
      fileSynced = flushed;
    }
    if (lack instanceof UnreadableFrameException) {
      if (failedReads++ == 0) {
        LOG.warn("{}: sorting is retried: {}", log, lack.getMessage());
      }
      return;
    } else if (ResourceExhaustion.ofFiles(lack)) {
      owner.lacksFiles(lack);
      return;
    }
    // Those who want bytes sorted learn of the failure, and ask again.
    sortWanted = 0;
    reclaimedEnd = 0;
    reclaimedFile = 0;
    stalled = true;
    if (isStoreDue()) {
      owner.stalled();
    }
    notifyWaiters();
  }

  void resume() {
    paused = false;
    stalled &= isStoreDue();
    schedule();
  }

  /// Ends a flush, whatever its result.
  Flush endFlush() {
    Flush flush = requireNonNull(flushing);
    flushing = null;
    flush.release();
    if (flush.usesNames()) {
      cache.loop().post(owner::endUseOfNames);
    }
    return flush;
  }

  boolean isClosed() {
    return closed;
  }

  private int synced() {
    return Math.max(fileSynced, indexed);
  }

  private void holdUnflushed() {
    PageChain.Link before = held;
    held = bypassEnd > flushed && !closed ? cache.chain().hold(chainPosition()) : null;
    if (before != null) {
      cache.chain().release(before);
    }
  }

  /// Drops the synced extents before a position.
  private void dropExtents(int position) {
    storedFile = oldestFile();
    cache.extentsDropped(extents.dropBefore(Math.min(position, synced())));
  }

  private void schedule() {
    if (isDue()) {
      cache.flusher().schedule(this);
    }
  }

  private void await(BooleanSupplier isOver, Runnable task) {
    if (closed || isOver.getAsBoolean()) {
      task.run();
    } else {
      waiters.add(new Waiter(isOver, task));
    }
  }

  private void notifyWaiters() {
    for (int i = 0; i < waiters.size(); i++) {
      if (closed || waiters.get(i).isOver.getAsBoolean()) {
        waiters.remove(i).task.run();
        // The task may have changed the list.
        i = -1;
      }
    }
  }

  @Override
  public String toString() {
    return "%s: file synced %d, flushed %d, indexed %d, end %d"
        .formatted(LogFiles.segment(log, base), fileSynced, flushed, indexed, end);
  }

  private record Waiter(BooleanSupplier isOver, Runnable task) {}
}
