package barnabas.log.cache;

import barnabas.log.file.ExtentIndex;
import barnabas.log.file.JournalFiles;
import barnabas.world.Invariant;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.zip.CRC32C;

/// Where a segment's newest appends are, in memory and in the journal. They are kept in arrays,
/// since there may be a million. Owned by the [SegmentTail].
final class TailExtents {
  /// In place of the address of a frame that is not durable yet.
  static final long PENDING = -1;

  /// In place of the address of an append that bypasses the journal.
  static final long NOT_JOURNALED = -2;

  private static final int CAPACITY_MIN = 2;

  /// For each extent its end in the segment, its position in the [PageChain], and its address.
  private int[] ends = new int[CAPACITY_MIN];

  private long[] cached = new long[CAPACITY_MIN];
  private long[] addresses = new long[CAPACITY_MIN];
  private int count;

  /// No extent before this index is pending.
  private int firstPending;

  private int from;

  TailExtents(int position) {
    this.from = position;
  }

  /// Where the first extent begins.
  int from() {
    return from;
  }

  int count() {
    return count;
  }

  boolean isFull() {
    return count == ends.length;
  }

  void add(int length, long chainPosition, long address) {
    if (isFull()) {
      keep(0, 2 * count);
    }
    ends[count] = startOf(count) + length;
    cached[count] = chainPosition;
    addresses[count++] = address;
  }

  /// Notes the address of the pending extent that ends at a position, unless it was dropped.
  void journaled(int end, long address) {
    while (firstPending < count && ends[firstPending] <= end) {
      if (ends[firstPending++] == end) {
        addresses[firstPending - 1] = address;
      }
    }
  }

  /// The position from which all bytes are in memory.
  int cachedFrom(PageChain chain) {
    return startOf(search(i -> cached[i] >= chain.start()));
  }

  /// Where the first cached extent after a position of the segment is in the chain.
  long chainPositionFrom(int position, PageChain chain) {
    int index = search(i -> ends[i] > position && cached[i] >= chain.start());
    return index < count ? cached[index] : Long.MAX_VALUE;
  }

  /// The journal's file that has the first durable extent after a position, or [JournalFiles#NONE].
  long fileFrom(int position) {
    for (int i = indexOf(position); i < count && addresses[i] != PENDING; i++) {
      if (addresses[i] != NOT_JOURNALED) {
        return JournalFiles.number(addresses[i]);
      }
    }
    return JournalFiles.NONE;
  }

  /// The end of the extents after a position that are in the journal's files before a number; 0 if
  /// there are none.
  int endBefore(long file, int position) {
    int end = 0;
    for (int i = indexOf(position);
        i < count && addresses[i] != PENDING && JournalFiles.number(addresses[i]) < file;
        i++) {
      end = addresses[i] == NOT_JOURNALED ? end : ends[i];
    }
    return end;
  }

  /// The entries of an [ExtentIndex] for the durable extents that overlap a range.
  ByteBuffer entries(int position, int end) {
    int first = indexOf(position);
    int last = position < end ? search(i -> startOf(i) >= end) : first;
    var entries = ByteBuffer.allocate(Math.max(0, last - first) * ExtentIndex.ENTRY_BYTES);
    var crc = new CRC32C();
    for (int i = first; i < last; i++) {
      Invariant.ordered(0, addresses[i], "an extent must be durable", this);
      new ExtentIndex.Extent(ends[i], addresses[i]).write(crc, entries);
    }
    return entries.flip();
  }

  /// Adds the cached bytes from a range's position up to an end to the range.
  void pin(PinnedRange range, int end, PageChain chain) {
    for (int at = range.position(), i = indexOf(at); at < end; at = ends[i++]) {
      chain.addTo(range, cached[i] + at - startOf(i), Math.min(end, ends[i]) - at);
    }
  }

  /// Drops the extents that end at or before a position, and returns their number.
  int dropBefore(int position) {
    int dropped = indexOf(position);
    if (dropped > 0) {
      from = startOf(dropped);
      keep(dropped, 2 * (count - dropped));
    }
    return dropped;
  }

  private void keep(int first, int capacity) {
    int end = first + Math.max(CAPACITY_MIN, capacity);
    ends = Arrays.copyOfRange(ends, first, end);
    cached = Arrays.copyOfRange(cached, first, end);
    addresses = Arrays.copyOfRange(addresses, first, end);
    count -= first;
    firstPending = Math.max(0, firstPending - first);
  }

  private int startOf(int index) {
    return index == 0 ? from : ends[index - 1];
  }

  /// The index of the first extent that ends after a position.
  private int indexOf(int position) {
    return search(i -> ends[i] > position);
  }

  private int search(IntPredicate isReached) {
    int low = 0;
    int high = count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (isReached.test(middle)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }
}
