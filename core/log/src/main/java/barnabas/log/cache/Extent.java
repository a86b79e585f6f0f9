package barnabas.log.cache;

/// A range of a page that holds consecutive bytes of one segment. Owned by the cache's loop.
final class Extent {
  final SegmentTail tail;
  final Page page;

  /// Where the range begins in the page, and its size.
  final int index;

  final int capacity;

  /// The position of its first byte in the segment.
  final int position;

  /// The number of bytes that it holds.
  int length;

  /// When it entered the cache's eviction queue.
  long evictableNanos;

  Extent(SegmentTail tail, Page page, int index, int capacity, int position) {
    this.tail = tail;
    this.page = page;
    this.index = index;
    this.capacity = capacity;
    this.position = position;
  }

  /// The position in the segment after its last byte.
  int end() {
    return position + length;
  }
}
