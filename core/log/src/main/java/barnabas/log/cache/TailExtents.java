package barnabas.log.cache;

import barnabas.log.file.ExtentIndex;
import barnabas.log.file.JournalFiles;
import barnabas.world.Invariant;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.zip.CRC32C;

/// Where a segment's newest appends are, in memory and in the journal. They are kept in an array,
/// since there may be a million. Owned by the [SegmentTail].
final class TailExtents {
  /// In place of the address of a frame that is not durable yet.
  static final long PENDING = -1;

  /// In place of the address of an append that bypasses the journal.
  static final long NOT_JOURNALED = -2;

  private static final int CAPACITY_MIN = 2;

  private static final int FIELDS = 3;
  private static final int DROPPED_SHARE = 8;

  /// For each extent its end in the segment, its position in the [PageChain], and its address. They
  /// are adjacent, so that an append touches one line of the CPU's cache.
  private long[] fields = new long[FIELDS * CAPACITY_MIN];

  private int count;

  /// No extent before this index is pending.
  private int firstPending;

  private int from;

  /// No extent after this position is in the journal. A search must not walk through those, since a
  /// topic without syncs may have a million.
  private int framesEnd;

  TailExtents(int position) {
    this.from = position;
  }

  /// Where the first extent begins.
  int from() {
    return from;
  }

  /// The end of the last extent that goes to the journal.
  int framesEnd() {
    return framesEnd;
  }

  int count() {
    return count;
  }

  boolean isFull() {
    return FIELDS * count == fields.length;
  }

  void add(int length, long chainPosition, long address) {
    if (isFull()) {
      keep(0, 2 * count);
    }
    fields[FIELDS * count] = startOf(count) + length;
    framesEnd = address == NOT_JOURNALED ? framesEnd : endOf(count);
    fields[FIELDS * count + 1] = chainPosition;
    fields[FIELDS * count++ + 2] = address;
  }

  /// Notes the address of the pending extent that ends at a position, unless it was dropped.
  void journaled(int end, long address) {
    for (; firstPending < count && endOf(firstPending) <= end; firstPending++) {
      if (endOf(firstPending) == end) {
        fields[FIELDS * firstPending + 2] = address;
      }
    }
  }

  /// The position from which all bytes are in memory.
  int cachedFrom(PageChain chain) {
    return startOf(search(i -> chainPositionOf(i) >= chain.start()));
  }

  /// Where the first cached extent after a position of the segment is in the chain.
  long chainPositionFrom(int position, PageChain chain) {
    int index = search(i -> endOf(i) > position && chainPositionOf(i) >= chain.start());
    return index < count ? chainPositionOf(index) : Long.MAX_VALUE;
  }

  /// The journal's file that has the first durable extent after a position, or [JournalFiles#NONE].
  long fileFrom(int position) {
    for (int i = indexOf(position); mayBeDurableFrame(i); i++) {
      if (addressOf(i) != NOT_JOURNALED) {
        return JournalFiles.number(addressOf(i));
      }
    }
    return JournalFiles.NONE;
  }

  /// The end of the extents after a position that are in the journal's files before a number; 0 if
  /// there are none.
  int endBefore(long file, int position) {
    int end = 0;
    for (int i = indexOf(position);
        mayBeDurableFrame(i) && JournalFiles.number(addressOf(i)) < file;
        i++) {
      end = addressOf(i) == NOT_JOURNALED ? end : endOf(i);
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
      Invariant.ordered(0, addressOf(i), "an extent must be durable", this);
      new ExtentIndex.Extent(endOf(i), addressOf(i)).write(crc, entries);
    }
    return entries.flip();
  }

  /// Adds the cached bytes from a range's position up to an end to the range.
  void pin(PinnedRange range, int end, PageChain chain) {
    for (int at = range.position(), i = indexOf(at); at < end; at = endOf(i++)) {
      chain.addTo(range, chainPositionOf(i) + at - startOf(i), Math.min(end, endOf(i)) - at);
    }
  }

  /// Drops the extents that end at or before a position, and returns their number. A few are not
  /// worth a copy of all others.
  int dropBefore(int position) {
    int dropped = indexOf(position);
    if (dropped <= count / DROPPED_SHARE) {
      return 0;
    }
    from = startOf(dropped);
    keep(dropped, 2 * (count - dropped));
    return dropped;
  }

  private void keep(int first, int capacity) {
    int end = first + Math.max(CAPACITY_MIN, capacity);
    fields = Arrays.copyOfRange(fields, FIELDS * first, FIELDS * end);
    count -= first;
    firstPending = Math.max(0, firstPending - first);
  }

  private boolean mayBeDurableFrame(int index) {
    return index < count && endOf(index) <= framesEnd && addressOf(index) != PENDING;
  }

  private int startOf(int index) {
    return index == 0 ? from : endOf(index - 1);
  }

  private int endOf(int index) {
    return (int) fields[FIELDS * index];
  }

  private long chainPositionOf(int index) {
    return fields[FIELDS * index + 1];
  }

  private long addressOf(int index) {
    return fields[FIELDS * index + 2];
  }

  /// The index of the first extent that ends after a position.
  private int indexOf(int position) {
    return search(i -> endOf(i) > position);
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
