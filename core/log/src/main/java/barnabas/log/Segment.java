package barnabas.log;

import static java.util.Objects.requireNonNull;

import barnabas.log.cache.SegmentTail;
import barnabas.log.file.BatchMap;
import barnabas.log.file.BlockBuilder;
import barnabas.log.file.BlockCache;
import barnabas.log.file.BlockCheck;
import barnabas.log.file.BlockTable;
import barnabas.log.file.SegmentExtent;
import barnabas.log.file.SegmentIndex;
import barnabas.log.file.SegmentTimes;
import barnabas.log.journal.JournalEntry;
import barnabas.log.journal.JournalWriter;
import barnabas.log.journal.Reclaim;
import barnabas.record.BatchHeader;
import barnabas.world.DiskFile;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One file of a log, holding the batches from its base offset up to the next segment's. Owned by
/// the log's loop.
///
/// An *open* segment has its block index in memory, and takes appends. It may have given up its
/// file descriptor, which only reads of the file need. Of a closed segment, only the size and the
/// offset range stay in memory, and a tail that was not sorted when it closed.
public final class Segment implements JournalEntry.Target, SegmentIndex {

  private final long baseOffset;
  private final BlockCache readBlocks;
  private int size;
  private long nextOffset;
  private @Nullable DiskFile file;
  private @Nullable BlockBuilder blocks;

  private @Nullable SegmentTail tail;
  private boolean isTracked;
  private boolean isRead;
  private long opening;
  private long usedNanos;

  /// See [#writtenNanos()].
  private long writtenNanos;

  /// The block checks in progress, whose results need the index.
  private int checks;

  /// Whether its age has yet to be loaded from its file; see [SegmentTimes].
  private boolean unknownTimes;

  /// Whether its records' timestamps have yet to be read.
  private boolean unreadTimes;

  private long firstMs = -1;
  private long maxTimestamp = -1;
  private long changedMs = -1;

  Segment(SegmentExtent facts, BlockCache readBlocks, long nowNanos) {
    this.writtenNanos = nowNanos;
    this.readBlocks = readBlocks;
    this.baseOffset = facts.baseOffset();
    this.size = facts.size();
    this.nextOffset = facts.nextOffset();
    this.unknownTimes = facts.size() > 0;
    this.unreadTimes = unknownTimes;
  }

  @Override
  public long baseOffset() {
    return baseOffset;
  }

  /// Its size in bytes, including appends that are not in its file yet.
  public int size() {
    return size;
  }

  @Override
  public long nextOffset() {
    return nextOffset;
  }

  public SegmentExtent extent() {
    return new SegmentExtent(baseOffset, size, nextOffset);
  }

  /// Extends the segment by an append.
  ///
  /// @param timestampMax the append's largest timestamp; negative if it has none
  /// @param wallMs the arrival time; used only if there are no timestamps
  void grow(int bytes, long next, long timestampMax, long wallMs) {
    if (size == 0) {
      firstMs = timestampMax >= 0 ? timestampMax : wallMs;
    }
    size += bytes;
    nextOffset = next;
    maxTimestamp = Math.max(maxTimestamp, timestampMax);
    if (timestampMax < 0) {
      changedMs = wallMs;
    }
  }

  public boolean isOpen() {
    return blocks != null;
  }

  /// Whether it is open, and has its file descriptor.
  public boolean hasFile() {
    return file != null;
  }

  public DiskFile file() {
    if (file == null) {
      throw new IllegalStateException("segment " + baseOffset + " is closed");
    }
    return file;
  }

  BlockBuilder blocks() {
    if (blocks == null) {
      throw new IllegalStateException("segment " + baseOffset + " is closed");
    }
    return blocks;
  }

  void open(LoadedSegment loaded, long nowNanos) {
    useFile(loaded.file());
    blocks = loaded.blocks();
    opening = readBlocks.opening();
    learn(loaded.times());
    usedNanos = nowNanos;
  }

  /// Closes the file descriptor, but keeps the index and the tail.
  void dropFile() {
    requireNonNull(tail).dropFile();
    file().close();
    file = null;
  }

  void useFile(DiskFile reopened) {
    if (tail != null) {
      tail.useFile(reopened);
    }
    file = reopened;
  }

  /// See [SegmentTail#isFlushingByName].
  boolean isFlushingByName() {
    return tail != null && tail.isFlushingByName();
  }

  /// Null if it is sorted, and nothing was appended since its file was opened.
  @Nullable SegmentTail tail() {
    return tail;
  }

  void tail(SegmentTail created) {
    tail = created;
    if (file != null) {
      created.useFile(file);
    }
  }

  /// Keeps the journal's files until it is sorted.
  void track(JournalWriter journal) {
    if (!isTracked) {
      isTracked = true;
      journal.track(this);
    }
  }

  /// Whether its file has all its bytes, and is synced.
  public boolean isSorted() {
    return tail == null || tail.isSorted();
  }

  /// Whether its file has the bytes before a position.
  public boolean isInFile(int position) {
    return tail == null || tail.flushedBytes() >= position;
  }

  /// See [SegmentTail#sort].
  public void sort(Runnable done) {
    if (tail == null) {
      done.run();
    } else {
      tail.sort(size, done);
    }
  }

  @Override
  public void reclaim(Reclaim wanted, Runnable done) {
    if (tail == null) {
      done.run();
    } else {
      tail.reclaim(wanted.replayedFile(), wanted.sortedFile(), done);
    }
  }

  @Override
  public Reclaim.Usage usage() {
    if (tail == null || tail.isSorted()) {
      isTracked = false;
      return Reclaim.Usage.NONE;
    }
    return new Reclaim.Usage(
        tail.oldestFile(), tail.replayedFile(), tail.unsortedBytes(), 1, tail.isStalled());
  }

  /// See [SegmentTail#sync(Runnable)].
  public void sync(Runnable done) {
    if (tail == null) {
      done.run();
    } else {
      tail.sync(done);
    }
  }

  /// Closes the file. Outstanding slices remain valid.
  ///
  /// @param keepsTail false to drop the bytes that are not sorted
  void close(boolean keepsTail) {
    SegmentTail dropped = keepsTail ? null : tail;
    if (keepsTail && tail != null) {
      tail.dropFile();
    }
    if (file != null) {
      file.close();
    }
    file = null;
    blocks = null;
    if (dropped != null) {
      writtenNanos = dropped.writtenNanos();
      tail = null;
      isTracked = false;
      dropped.close();
    }
  }

  void used(long nowNanos) {
    usedNanos = nowNanos;
  }

  long usedNanos() {
    return usedNanos;
  }

  /// The journal has written none of its bytes after this time.
  long writtenNanos() {
    return tail != null ? tail.writtenNanos() : writtenNanos;
  }

  /// Whether its age is known, at least from the file's times.
  public boolean knowsTimes() {
    return !unknownTimes;
  }

  /// Merges the times read from the file with those of later appends.
  public void learn(SegmentTimes read) {
    if (unreadTimes) {
      unknownTimes = false;
      unreadTimes = read.guessed();
      firstMs = read.firstMs();
      maxTimestamp = Math.max(maxTimestamp, read.maxTimestamp());
      changedMs = Math.max(changedMs, read.changedMs());
    }
  }

  /// Whether it may contain a record with this timestamp or a later one.
  boolean mayReach(long timestampMs) {
    return unreadTimes || maxTimestamp >= timestampMs;
  }

  /// The largest timestamp that is known of its records, below 0 if there is none.
  long maxTimestamp() {
    return maxTimestamp;
  }

  /// The time of its first record; -1 if it is empty or its times are not loaded.
  public long firstMs() {
    return firstMs;
  }

  /// The time of its newest record: the largest timestamp or, without one, the file's modification
  /// time. -1 if it is empty or its times are not loaded.
  public long newestMs() {
    return maxTimestamp >= 0 ? maxTimestamp : changedMs;
  }

  /// Marks the blocks from an offset on as unverified, so that they are checked before they are
  /// served.
  ///
  /// @param writtenOffset the batches before this offset are readable
  void markUnverified(long offset, long writtenOffset) {
    if (!isOpen()) {
      return;
    }
    blocks().close();
    BlockTable table = table();
    int block = table.holding(Math.clamp(offset - baseOffset, 0, Integer.MAX_VALUE));
    while (block < table.count() && baseOffset + table.nextDelta(block) <= writtenOffset) {
      table.doubt(block++);
    }
    opening = readBlocks.opening();
  }

  void checkBegun() {
    checks++;
  }

  void checkEnded() {
    checks--;
  }

  boolean isBeingChecked() {
    return checks > 0;
  }

  /// Records the result of a block check.
  void found(BlockCheck.Found check) {
    if (check.damages().isEmpty()) {
      table().verify(check.block().index());
    } else {
      table().doubt(check.block().index());
    }
    readBlocks.put(opening, check);
  }

  /// The first offset of the block that has a position. A closed segment counts as one block.
  long blockOffsetAt(int position) {
    int block = 0;
    while (isOpen() && block < table().count() && table().end(block) <= position) {
      block++;
    }
    return block == 0 ? baseOffset : baseOffset + table().nextDelta(block - 1);
  }

  /// Indexes a batch. A reader that has fallen behind may continue in the middle of any block, so a
  /// segment with readers caches the positions of the blocks that it closes.
  void index(BatchHeader batch) {
    BatchMap open = blocks().open();
    blocks().add(batch);
    int last = table().count() - 1;
    if (isRead && blocks().open() != open && table().verified(last)) {
      readBlocks.put(
          opening, new BlockCheck.Found(BlockCheck.Block.of(table(), last), open, List.of()));
    }
  }

  @Override
  public BlockTable table() {
    return blocks().table();
  }

  @Override
  public @Nullable BatchMap map(int block) {
    isRead = true;
    if (block == table().count()) {
      return blocks().open();
    }
    BlockCheck.Found check = check(block);
    return check == null ? null : check.batches();
  }

  @Override
  public BlockCheck.@Nullable Found check(int block) {
    return readBlocks.find(opening, block);
  }
}
