package barnabas.log.file;

import barnabas.record.BatchHeader;
import java.util.Arrays;

/// A dense offset-to-position index of the batches in about 64 KiB of a segment. Owned by the log's
/// loop, or by the task that builds it until it is handed over.
///
/// Batches are contiguous, except where the bytes between them are corrupt.
public final class BatchMap {

  /// Each open segment has a map, which in a quiet partition is empty or nearly so.
  private static final int[] NONE = {};

  private static final int FIRST_CAPACITY = 2;
  private static final int FIELDS = 4;

  /// The fields of a batch are adjacent, so that an append touches one line of the CPU's cache.
  private int[] batches = NONE;

  private int count;

  /// @param delta the batch's base offset less the segment's
  /// @param next the offset after its last record less the segment's base offset
  void add(int delta, int next, int from, int size) {
    int at = FIELDS * count++;
    if (at == batches.length) {
      batches = Arrays.copyOf(batches, Math.max(FIELDS * FIRST_CAPACITY, 2 * at));
    }
    batches[at] = from;
    batches[at + 1] = from + size;
    batches[at + 2] = next;
    batches[at + 3] = delta;
  }

  public int count() {
    return count;
  }

  public int position(int index) {
    return batches[FIELDS * index];
  }

  public int end(int index) {
    return batches[FIELDS * index + 1];
  }

  public int nextDelta(int index) {
    return batches[FIELDS * index + 2];
  }

  public int offsetDelta(int index) {
    return batches[FIELDS * index + 3];
  }

  /// Whether any of the adjacent batches from `first` to `last` is more than a header.
  public boolean hasRecords(int first, int last) {
    return end(last) - position(first) > (last - first + 1) * BatchHeader.HEADER_BYTES;
  }

  /// The first batch with an offset at or after `delta`, or [#count] if there is none.
  public int at(int delta) {
    int low = 0;
    int high = count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (nextDelta(middle) <= delta) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /// The last batch, not before `from`, that is reached from there without a gap, ends at or before
  /// `endMax` and holds offsets below `deltaMax` only; `from - 1` if there is none.
  public int lastWithin(int from, long endMax, long deltaMax) {
    int last = from - 1;
    for (int i = from; i < count; i++) {
      boolean joined = i == from || position(i) == end(i - 1);
      if (!joined || end(i) > endMax || nextDelta(i) > deltaMax) {
        return last;
      }
      last = i;
    }
    return last;
  }
}
