package barnabas.log.file;

import java.util.List;

/// The plan for a segment read, computed from in-memory state: a byte range to send, or a range
/// that an I/O thread must read first.
public sealed interface ReadPlan {

  /// The read-ahead size.
  int AHEAD_BYTES = 1 << 20;

  /// Whole batches of the file; none if `size` is 0.
  record Range(int position, int size, long nextOffset, boolean hasRecords) implements ReadPlan {}

  /// A range of closed blocks, both ends inclusive, that must be read and verified first.
  record Check(int fromBlock, int toBlock) implements ReadPlan {}

  /// The requested offset is corrupt.
  record Damaged(Damage damage) implements ReadPlan {}

  /// The purposes of reads whose results differ.
  enum Purpose {
    OTHER,
    /// The result is held for long, so it must not hold memory of the write cache.
    UPLOAD,
    /// The result is empty if reads hold too many file descriptors, or too much memory.
    FETCH,
    /// The same for a fetch that has waited for a descriptor, and now gets one.
    REPEATED_FETCH,
    /// The read of a follower, which must not wait for the memory that consumers hold.
    REPLICATION;

    /// Whether a consumer asks, who repeats the read after an empty result.
    public boolean isFetch() {
      return this == FETCH || this == REPEATED_FETCH;
    }
  }

  /// A read request for a segment.
  ///
  /// @param offset an offset within the segment
  /// @param maxBytes the maximum size of the result
  /// @param limitOffset records at or after this offset are excluded
  /// @param firstWhole whether to return the first batch even if it exceeds `maxBytes`
  record Request(long offset, int maxBytes, long limitOffset, boolean firstWhole, Purpose purpose) {
    public Request before(long endOffset) {
      return new Request(offset, maxBytes, Math.min(limitOffset, endOffset), firstWhole, purpose);
    }

    public boolean fromFile() {
      return purpose == Purpose.UPLOAD;
    }

    public boolean isOfFollower() {
      return purpose == Purpose.REPLICATION;
    }
  }

  /// Plans a read of an open segment. The start is found in the open block's map, at a block
  /// boundary, or in a cached block map. The end is the last batch that fits or, without a map, the
  /// last block that fits.
  static ReadPlan of(SegmentIndex segment, Request wanted) {
    BlockTable table = segment.table();
    int delta = (int) (wanted.offset() - segment.baseOffset());
    int block = table.holding(delta);
    boolean closed = block < table.count();
    if (closed && !table.verified(block) && segment.check(block) == null) {
      return new Check(block, ahead(table, block, wanted));
    }
    BatchMap map = segment.map(block);
    return map == null
        ? fromBlock(segment, table, block, delta, wanted)
        : fromMap(segment, table, block, map, delta, wanted);
  }

  private static ReadPlan fromBlock(
      SegmentIndex segment, BlockTable table, int block, int delta, Request wanted) {
    int start = table.position(block);
    boolean fits =
        table.offsetDelta(block) == delta
            && table.end(block) - start <= wanted.maxBytes()
            && table.nextDelta(block) <= limitDelta(segment, wanted);
    return fits && !table.mayLackRecords(block)
        ? onward(segment, table, block + 1, start, wanted)
        : new Check(block, block);
  }

  private static ReadPlan fromMap(
      SegmentIndex segment, BlockTable table, int block, BatchMap map, int delta, Request wanted) {
    int first = map.at(delta);
    if (first == map.count() || map.offsetDelta(first) > delta) {
      return damaged(segment, block, map, first, wanted.offset());
    }
    int start = map.position(first);
    long limitDelta = limitDelta(segment, wanted);
    int last = map.lastWithin(first, (long) start + wanted.maxBytes(), limitDelta);
    if (last < first) {
      boolean given = wanted.firstWhole() && map.nextDelta(first) <= limitDelta;
      return given
          ? range(segment, map, first, start, map.hasRecords(first, first))
          : new Range(start, 0, wanted.offset(), false);
    }
    boolean hasRecords = map.hasRecords(first, last);
    boolean toTheEnd = block < table.count() && map.end(last) == table.end(block);
    return toTheEnd && hasRecords
        ? onward(segment, table, block + 1, start, wanted)
        : range(segment, map, last, start, hasRecords);
  }

  /// Extends a range that has records by whole blocks from `block` on, and by part of the next one
  /// if its map is in memory.
  private static Range onward(
      SegmentIndex segment, BlockTable table, int block, int start, Request wanted) {
    long endMax = (long) start + wanted.maxBytes();
    long limitDelta = limitDelta(segment, wanted);
    int next = block;
    while (next < table.count()
        && table.verified(next)
        && table.end(next) <= endMax
        && table.nextDelta(next) <= limitDelta) {
      next++;
    }
    int end = table.position(next);
    BatchMap map = segment.map(next);
    if (map != null && map.count() > 0 && map.position(0) == end) {
      int last = map.lastWithin(0, endMax, limitDelta);
      if (last >= 0) {
        return range(segment, map, last, start, true);
      }
    }
    return new Range(start, end - start, segment.baseOffset() + table.offsetDelta(next), true);
  }

  private static Range range(
      SegmentIndex segment, BatchMap map, int last, int start, boolean hasRecords) {
    return new Range(
        start, map.end(last) - start, segment.baseOffset() + map.nextDelta(last), hasRecords);
  }

  private static Damaged damaged(
      SegmentIndex segment, int block, BatchMap map, int next, long offset) {
    BlockCheck.Found check = segment.check(block);
    for (Damage damage : check == null ? List.<Damage>of() : check.damages()) {
      if (offset >= damage.fromOffset() && offset < damage.toOffset()) {
        return new Damaged(damage);
      }
    }
    BlockTable table = segment.table();
    long end = segment.nextOffset();
    if (next < map.count()) {
      end = segment.baseOffset() + map.offsetDelta(next);
    } else if (block < table.count()) {
      end = segment.baseOffset() + table.nextDelta(block);
    }
    return new Damaged(new Damage(offset, end, "no valid batch"));
  }

  private static int ahead(BlockTable table, int block, Request wanted) {
    long endMax = table.position(block) + (long) Math.min(wanted.maxBytes(), AHEAD_BYTES);
    int last = block;
    while (last + 1 < table.count() && !table.verified(last + 1) && table.end(last + 1) <= endMax) {
      last++;
    }
    return last;
  }

  private static long limitDelta(SegmentIndex segment, Request wanted) {
    return wanted.limitOffset() - segment.baseOffset();
  }
}
