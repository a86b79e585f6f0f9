package barnabas.log.cache;

import barnabas.log.file.JournalFiles;
import barnabas.log.file.ReserveFile;
import barnabas.world.Disk;
import barnabas.world.Folder;
import barnabas.world.Invariant;
import barnabas.world.Loop;
import barnabas.world.Meter;
import barnabas.world.Outcome;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The newest appends of one loop in one log directory, and the tails of their segments. Owned by
/// that loop.
///
/// An append is admitted if there is memory for it and its disk space is reserved; otherwise it
/// waits, in arrival order. Bytes are *dirty* until they are sorted into their segment's file. The
/// oldest bytes leave the memory when it is needed, dirty or not, as soon as they are durable.
public final class WriteCache {
  private static final long TRIM_MS = 5_000;

  private static final long PINNED_NANOS = 2_000_000_000L;
  private static final long BLOCKED_NANOS = 20_000_000_000L;

  /// The reserve grows by at most this many full tails at a time, unless one append needs more.
  private static final int GROWTH_TAILS_MAX = 4;

  /// The reserve grows ahead of need by at most this part of the cache.
  private static final int AHEAD_SHARE = 8;

  /// The readers of a loop's logs share this multiple of the cache's size in the page cache.
  private static final int SHARED_CACHES = 2;

  /// One read of the journal takes at most this part of the cache, unless that is very small.
  private static final int LOAD_SHARE = 16;

  private static final int LOAD_BYTES_MIN = 256 << 10;

  /// Without readers, bytes beyond this part of the cache stay only to be sorted soon.
  private static final int UNREAD_SHARE = 8;

  /// An extent takes 24 bytes of an array that may be half empty, and some are added during a sync.
  private static final int BYTES_PER_EXTENT = 64;

  /// The free space is known only once a second, so sorting out of turn needs room for two seconds
  /// of the device's bandwidth. That may not be measured yet, so this is the least.
  private static final long OUT_OF_TURN_FREE_BYTES = 1 << 30;

  private final Loop loop;
  private final Disk disk;
  private final CacheSettings settings;
  private final PagePool pool;

  private final SpaceReserve reserve;
  private final Flusher flusher;
  private final Meter.Counter waits;
  private final Meter.Counter flushedBytes;
  private final Consumer<IOException> failed;

  private final PageChain chain;

  /// The tails with dirty bytes.
  private final LinkedHashSet<SegmentTail> dirty = new LinkedHashSet<>();

  /// The logs that wait for admission, with the size of their next append.
  private final LinkedHashMap<Waiter, Integer> waiting = new LinkedHashMap<>();

  private long dirtyBytes;
  private int extents;
  private int loads;
  private boolean isJournalBusy;
  private long journalNanos;

  /// When appends began to wait, or the last of them was admitted.
  private long progressNanos;

  /// The chain's end at the last trim and at the one before, and whether it was read since then.
  private long trimmedEnd;

  private long earlierEnd;
  private boolean wasRead;

  /// Whether it was read since the trim before the last.
  private boolean hasReaders;

  /// When responses were last allowed to pin bytes.
  private long unpinnedNanos;

  private @Nullable Waiter resumed;
  private boolean resumeDue;
  private boolean growing;
  private boolean growthFailed;
  private boolean trimDue;
  private boolean evictionDue;

  /// @param failed takes the directory offline
  public WriteCache(
      Loop loop,
      Disk disk,
      ReserveFile reserveFile,
      CacheSettings settings,
      Meter meter,
      Consumer<IOException> failed) {
    this.loop = loop;
    this.disk = disk;
    this.settings = settings;
    this.pool = new PagePool(loop, disk, settings);
    this.chain = new PageChain(pool, settings.pageBytes());
    this.unpinnedNanos = loop.nanos();

    this.failed = failed;
    this.waits = meter.counter("log_cache_waits", "directory", disk.path());
    this.flushedBytes = meter.counter("log_cache_flushed_bytes", "directory", disk.path());
    this.reserve = new SpaceReserve(loop, disk, reserveFile);
    this.flusher = new Flusher(loop, disk, settings.flushBytes(), reserve, failed);
    pool.onRelease(this::resumeSoon);
  }

  /// A log whose next append was not admitted.
  public interface Waiter {
    /// The append would be admitted now.
    void resume();

    /// The disk has no space for the append.
    void refuse(IOException cause);
  }

  /// The limits on the memory that responses hold. They differ, so that replays can't delay the
  /// consumers of new records, and no consumer can make the followers drop out of the ISR.
  public enum PinLimit {
    /// For a read from the journal's files: all responses hold less than 3/8 of the cache's size.
    REPLAY,
    /// For a read of cached bytes: they hold less than half. One read can exceed that by far, since
    /// it pins a whole page for each of its batches.
    CACHED,
    /// The same, or the responses to followers hold less than a quarter.
    FOLLOWER
  }

  /// Whether an append of this size may be added to a tail now. If not, the waiter is notified
  /// later, once.
  public boolean admit(int bytes, Waiter waiter) {
    boolean next = waiting.isEmpty() || waiter == resumed;
    resumed = null;
    if (next && hasMemory(bytes) && neededBytes(bytes) <= reserve.usableBytes()) {
      long needed = neededBytes(bytes);
      if (needed + Math.min(needed, settings.bytesMax() / AHEAD_SHARE) > reserve.usableBytes()
          && !growthFailed) {
        growReserve(0);
      }
      return true;
    }
    if (waiting.isEmpty()) {
      progressNanos = loop.nanos();
    }
    waiting.put(waiter, bytes);
    waits.add(1);
    resumeSoon();
    return false;
  }

  /// Frees reserved space for a file of this size on a full disk, unless flushes need that space.
  public void releaseReserve(int fileBytes, Outcome<Boolean> released) {
    reserve.release(fileBytes, dirty.isEmpty() ? 0 : neededBytes(0), released);
  }

  /// Whether appends have waited long without progress. Further ones must be refused: a request
  /// that times out leaves its bytes in the queue, where no limit counts them.
  public boolean isBlocked() {
    return !waiting.isEmpty() && loop.nanos() - progressNanos >= BLOCKED_NANOS;
  }

  /// Removes a waiter that has nothing to append any more.
  public void cancel(Waiter waiter) {
    if (waiting.remove(waiter) != null) {
      resumeSoon();
    }
  }

  /// Whether a response may pin more bytes. Clients that do not read their responses could
  /// otherwise hold any amount of memory.
  public boolean mayPin(PinLimit limit) {
    if (isBelow(PinLimit.REPLAY)) {
      unpinnedNanos = loop.nanos();
    }
    return isBelow(limit);
  }

  private boolean isBelow(PinLimit limit) {
    long eighth = settings.bytesMax() / 8;
    return switch (limit) {
      case REPLAY -> pool.pinnedBytes() < 3 * eighth;
      case CACHED -> pool.pinnedBytes() < 4 * eighth;
      case FOLLOWER -> isBelow(PinLimit.CACHED) || pool.followersBytes() < 2 * eighth;
    };
  }

  /// Whether [#mayPin] has been false for replays for long, so that they should not wait. Responses
  /// that wait for the disk are no slow clients.
  public boolean isPinnedForLong() {
    return loads == 0 && loop.nanos() - unpinnedNanos >= PINNED_NANOS;
  }

  /// The limit on one read of a tail's unsorted bytes: its share of the part of the journal that
  /// the readers have in the page cache.
  public int loadBytesMax(SegmentTail tail) {
    double share = (double) tail.unsortedBytes() / Math.max(1, dirtyBytes);
    double caches = Math.min(share * SHARED_CACHES, 1.0 / LOAD_SHARE);
    return (int) Math.max(caches * settings.bytesMax(), LOAD_BYTES_MIN);
  }

  /// Memory for a response that a disk task reads. [#loaded] must follow.
  public PinnedRange allocate(int position, int size, boolean ofFollower) {
    loads++;
    wasRead();
    trimSoon();
    return PinnedRange.allocate(pool, position, size, PinnedRange.User.of(ofFollower));
  }

  public void loaded() {
    Invariant.ordered(1, loads--, "a load must end once", loop);
    unpinnedNanos = loop.nanos();
  }

  public PageChain chain() {
    trimSoon();
    return chain;
  }

  /// Notes whether the journal leaves the device time for sorting.
  public void journalIsBusy(boolean isBusy) {
    isJournalBusy = isBusy;
    journalNanos = loop.nanos();
  }

  /// Frees reserved space until a write succeeds, because the journal has no file for bytes that
  /// were admitted.
  ///
  /// @param write returns false if the disk is full
  public void spendReserve(int bytes, Disk.Task<Boolean> write, Outcome<Boolean> written) {
    reserve.spend(bytes, write, written);
  }

  /// Whether the disk was found full since the reserve was last whole.
  public boolean lacksSpace() {
    return growthFailed || reserve.isSpent();
  }

  /// Takes disk space that has become free for the reserve, and evicts what was sorted.
  public void reclaimed() {
    // After a start, there may be a backlog before the first append.
    if (lacksSpace() || (dirtyBytes > 0 && neededBytes(0) > reserve.usableBytes())) {
      growReserve(neededBytes(0));
    }
    evictSorted();
  }

  /// The time of the journal's last message, which saves a look at the clock for each frame.
  long journalNanos() {
    return journalNanos;
  }

  boolean isJournalBusy() {
    return isJournalBusy;
  }

  /// Whether a log may be sorted before its turn. That frees no file of the journal, so its bytes
  /// take their space twice meanwhile, and thousands of logs could fill the disk.
  boolean maySortOutOfTurn() {
    Disk.Space space = disk.space();
    long freeBytesMin = Math.max(OUT_OF_TURN_FREE_BYTES, 2 * disk.device().bytesPerSecond());
    return !lacksSpace()
        && (dirtyBytes <= reserve.ownBytes()
            || space.freeBytes() >= Math.min(space.totalBytes() / 4, freeBytesMin));
  }

  Loop loop() {
    return loop;
  }

  public CacheSettings settings() {
    return settings;
  }

  PagePool pool() {
    return pool;
  }

  Flusher flusher() {
    return flusher;
  }

  void wasRead() {
    wasRead = true;
    hasReaders = true;
  }

  /// Counts an extent, and returns whether its tail should be synced to bound their number.
  boolean extentAdded(int ofTail) {
    return ++extents > settings.heapBytes() / BYTES_PER_EXTENT
        && ofTail >= extents / Math.max(1, dirty.size());
  }

  void extentsDropped(int count) {
    extents -= count;
  }

  /// Counts bytes that are about to become part of a tail.
  void dirtied(SegmentTail tail, int bytes) {
    if (tail.unsortedBytes() == 0 || tail.unsortedBytes() == bytes) {
      dirty.add(tail);
    }
    dirtyBytes += bytes;
  }

  /// Stops counting bytes of a tail that are sorted, or dropped with it.
  void cleaned(SegmentTail tail, int bytes, boolean areSorted) {
    if (!areSorted || tail.isFlushed()) {
      dirty.remove(tail);
    }
    flushedBytes.add(areSorted ? bytes : 0);
    dirtyBytes -= bytes;
    Invariant.ordered(0, dirtyBytes, "dirty bytes must be counted once", tail);
    if (areSorted && !evictionDue && exceedsUnreadShare()) {
      evictionDue = true;
      loop.atTurnEnd(this::evictSorted);
    }
    resumeSoon();
  }

  /// The disk space that the dirty bytes and one more append may need. Beyond the bytes in memory,
  /// that is one file of the journal, which is freed before the next is sorted. Each segment counts
  /// one extra sector, since its bytes may extend into a sector that is not allocated yet.
  private long neededBytes(int appendBytes) {
    return Math.min(dirtyBytes, settings.bytesMax())
        + backlogBytes()
        + appendBytes
        + (dirty.size() + 1L) * Folder.SECTOR_BYTES;
  }

  private long backlogBytes() {
    return Math.clamp(dirtyBytes - settings.bytesMax(), 0, JournalFiles.BYTES_MAX);
  }

  /// An append that is too large for the cache is admitted once the cache is half empty.
  private boolean hasMemory(int bytes) {
    // Nobody needs these bytes again, and a few pages stay in the processor's caches.
    while (isJournalBusy && exceedsUnreadShare() && chain.evictBefore(Long.MAX_VALUE)) {}
    long limit = Math.max(settings.bytesMax() - bytes, settings.bytesMax() / 2);
    while (pool.ownedBytes() > limit) {
      if (!chain.evictBefore(Long.MAX_VALUE)) {
        return false;
      }
    }
    return !pool.awaitsSlab(bytes);
  }

  private boolean exceedsUnreadShare() {
    return !hasReaders && pool.ownedBytes() > settings.bytesMax() / UNREAD_SHARE;
  }

  /// Sorted bytes stay for a few seconds if there are readers.
  private void evictSorted() {
    evictionDue = false;
    long position = hasReaders ? earlierEnd : chain.end();
    for (Iterator<SegmentTail> all = dirty.iterator();
        all.hasNext() && position > chain.start(); ) {
      position = Math.min(position, all.next().chainPosition());
    }
    while (chain.evictBefore(position)) {}
  }

  private void resumeSoon() {
    if (!waiting.isEmpty() && !resumeDue) {
      resumeDue = true;
      loop.post(this::resume);
    }
  }

  private void resume() {
    resumeDue = false;
    for (int left = waiting.size(); left > 0 && !waiting.isEmpty(); left--) {
      Map.Entry<Waiter, Integer> first = waiting.firstEntry();
      if (neededBytes(first.getValue()) > reserve.usableBytes()) {
        growReserve(neededBytes(first.getValue()));
        return;
      }
      if (!hasMemory(first.getValue())) {
        return;
      }
      waiting.remove(first.getKey());
      progressNanos = loop.nanos();
      resumed = first.getKey();
      first.getKey().resume();
      resumed = null;
    }
  }

  /// @param totalBytes what a waiting append needs; 0 to grow ahead of need
  private void growReserve(long totalBytes) {
    if (growing) {
      return;
    }
    growing = true;
    long stepMax =
        Math.min((long) GROWTH_TAILS_MAX * settings.flushBytes(), settings.bytesMax() / 2);
    long step = totalBytes > 0 ? settings.pageBytes() : Math.min(reserve.usableBytes(), stepMax);
    reserve.grow(
        step,
        totalBytes,
        backlogBytes(),
        Outcome.of(
            _ -> {
              growing = false;
              growthFailed = false;
              resumeSoon();
            },
            cause -> notGrown(cause, totalBytes > 0)));
  }

  private void notGrown(IOException cause, boolean needed) {
    growing = false;
    growthFailed = !ResourceExhaustion.ofFiles(cause);
    if (!ResourceExhaustion.causedBy(cause)) {
      failed.accept(cause);
    } else if (needed) {
      for (Waiter waiter : List.copyOf(waiting.keySet())) {
        Integer bytes = waiting.get(waiter);
        if (bytes != null && neededBytes(bytes) > reserve.usableBytes()) {
          waiting.remove(waiter);
          waiter.refuse(cause);
        }
      }
    }
    resumeSoon();
  }

  private void trimSoon() {
    if (!trimDue) {
      trimDue = true;
      loop.after(TRIM_MS, this::trim);
    }
  }

  private void trim() {
    trimDue = false;
    earlierEnd = trimmedEnd;
    trimmedEnd = chain.end();
    evictSorted();
    hasReaders = wasRead;
    wasRead = false;
    if (pool.trim() || chain.start() < chain.end()) {
      trimSoon();
    }
  }
}
