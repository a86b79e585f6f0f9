package barnabas.log;

import barnabas.log.file.BatchMap;
import barnabas.log.file.BlockBuilder;
import barnabas.log.file.BlockCheck;
import barnabas.log.file.BlockTable;
import barnabas.log.file.Damage;
import barnabas.log.file.SegmentFacts;
import barnabas.log.file.SegmentTimes;
import barnabas.world.DiskFile;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One file of a log, with the batches from its base offset up to the next segment's. Owned by the
/// log's loop.
///
/// A segment that nobody used for a while is closed: only its size and its ends are kept.
public final class Segment {

  private final long baseOffset;
  private final ReadBlocks readBlocks;
  private int size;
  private long nextOffset;
  private @Nullable DiskFile file;
  private @Nullable BlockBuilder blocks;

  private long opening;
  private long usedNanos;

  /// Whether its file has to tell how old it is, and what is known of that, see [SegmentTimes].
  private boolean unknownTimes;

  /// Whether its records have still to tell their timestamps.
  private boolean unreadTimes;

  private long firstMs = -1;
  private long maxTimestamp = -1;
  private long changedMs = -1;

  Segment(SegmentFacts facts, ReadBlocks readBlocks) {
    this.readBlocks = readBlocks;
    this.baseOffset = facts.baseOffset();
    this.size = facts.size();
    this.nextOffset = facts.nextOffset();
    this.unknownTimes = facts.size() > 0;
    this.unreadTimes = unknownTimes;
  }

  public long baseOffset() {
    return baseOffset;
  }

  /// Bytes that belong to it, some of which may still be on their way to the file.
  public int size() {
    return size;
  }

  /// The offset behind its last record.
  public long nextOffset() {
    return nextOffset;
  }

  public SegmentFacts facts() {
    return new SegmentFacts(baseOffset, size, nextOffset);
  }

  /// Gives the next bytes their place.
  ///
  /// @param timestampMax their largest timestamp, below 0 if they have none
  /// @param wallMs when they came; needed for bytes without timestamps only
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
    file = loaded.file();
    blocks = loaded.blocks();
    opening = readBlocks.opening();
    learn(loaded.times());
    usedNanos = nowNanos;
  }

  /// Closes the file; slices of it that are still under way stay good.
  void close() {
    if (file != null) {
      file.close();
    }
    file = null;
    blocks = null;
  }

  void used(long nowNanos) {
    usedNanos = nowNanos;
  }

  long usedNanos() {
    return usedNanos;
  }

  /// Whether it is known how old it is, if only from its file.
  public boolean knowsTimes() {
    return !unknownTimes;
  }

  /// Takes in what its file tells, besides what was appended meanwhile.
  public void learn(SegmentTimes read) {
    if (unreadTimes) {
      unknownTimes = false;
      unreadTimes = read.guessed();
      firstMs = read.firstMs();
      maxTimestamp = Math.max(maxTimestamp, read.maxTimestamp());
      changedMs = Math.max(changedMs, read.changedMs());
    }
  }

  /// Whether it can hold a record of that time or later.
  boolean mayReach(long timestampMs) {
    return unreadTimes || maxTimestamp >= timestampMs;
  }

  /// The largest timestamp that is known of its records, below 0 if there is none.
  long maxTimestamp() {
    return maxTimestamp;
  }

  /// When its first record was written, -1 if there is none or nobody has looked yet.
  public long firstMs() {
    return firstMs;
  }

  /// When its newest record was: by the largest timestamp or, where there is none, by the time of
  /// its file. -1 if it has no record or nobody has looked yet.
  public long newestMs() {
    return maxTimestamp >= 0 ? maxTimestamp : changedMs;
  }

  /// Has the blocks from an offset on checked again before they are served.
  ///
  /// @param writtenOffset up to where the batches are in the file
  void doubt(long offset, long writtenOffset) {
    if (!isOpen()) {
      return;
    }
    blocks().close();
    BlockTable table = blocks().table();
    int block = table.holding(Math.clamp(offset - baseOffset, 0, Integer.MAX_VALUE));
    while (block < table.count() && baseOffset + table.nextDelta(block) <= writtenOffset) {
      table.doubt(block++);
    }
    opening = readBlocks.opening();
  }

  /// Takes in what a check of a block found.
  void found(BlockCheck.Found check) {
    if (check.damages().isEmpty()) {
      blocks().table().verify(check.block().index());
    } else {
      blocks().table().doubt(check.block().index());
    }
    readBlocks.put(opening, check);
  }

  /// What is known of the batches of a block: its map, if it is the open one, was closed or read
  /// lately.
  @Nullable BatchMap map(int block) {
    int closed = blocks().table().count();
    if (block == closed) {
      return blocks().open();
    }
    if (block == closed - 1
        && blocks().table().verified(block)
        && blocks().previous().count() > 0) {
      return blocks().previous();
    }
    BlockCheck.Found check = check(block);
    return check == null ? null : check.batches();
  }

  /// The damages of a block that was read lately.
  List<Damage> damages(int block) {
    BlockCheck.Found check = check(block);
    return check == null ? List.of() : check.damages();
  }

  BlockCheck.@Nullable Found check(int block) {
    return readBlocks.find(opening, block);
  }
}
