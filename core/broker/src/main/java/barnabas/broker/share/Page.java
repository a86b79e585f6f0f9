package barnabas.broker.share;

import barnabas.world.Invariant;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Up to 256 unfinished records in the order of their offsets: the unit that is stored. Owned by
/// [PendingRecords].
///
/// A finished record keeps its index until [#compact].
final class Page {
  static final int RECORDS_MAX = 256;
  static final long NEVER = Long.MAX_VALUE;

  private static final int FIRST_CAPACITY = 16;

  /// Its number in the stored state. Slots are reused, so that the state has few keys.
  final int slot;

  /// At most its first offset.
  final long base;

  int size;
  int live;
  int ready;

  /// No record before this index is ready.
  int readyFrom;

  /// No delayed record is due before this time.
  long dueMs = NEVER;

  long[] entries = new long[FIRST_CAPACITY];
  private int[] deltas = new int[FIRST_CAPACITY];

  /// For each record its key's hash, and the offset of the next one with that key or 0.
  private long @Nullable [] keys;

  private @Nullable Lock @Nullable [] locks;

  Page(int slot, long base) {
    this.slot = slot;
    this.base = base;
  }

  boolean hasSpaceFor(long offset) {
    return size < RECORDS_MAX && offset - base <= Integer.MAX_VALUE;
  }

  long offset(int index) {
    return base + deltas[index];
  }

  /// Negative if it has no such offset.
  int indexOf(long offset) {
    long delta = offset - base;
    if (size == 0 || delta > Integer.MAX_VALUE) {
      return -1;
    }
    long guess = delta - deltas[0];
    return guess >= 0 && guess < size && deltas[(int) guess] == delta
        ? (int) guess
        : Arrays.binarySearch(deltas, 0, size, (int) delta);
  }

  /// Adds an index without an entry.
  int append(long offset, long key) {
    if (size > 0) {
      Invariant.ordered(offset(size - 1) + 1, offset, "offsets must rise", "a page");
    }
    if (size == entries.length) {
      resize(Math.clamp(2L * size, FIRST_CAPACITY, RECORDS_MAX));
    }
    deltas[size] = (int) (offset - base);
    entries[size] = Entry.NONE;
    link(size, key, 0);
    lock(size, null);
    return size++;
  }

  /// 0 if the record is not ordered by its key.
  long key(int index) {
    return keys == null ? 0 : keys[2 * index];
  }

  long successor(int index) {
    return keys == null ? 0 : keys[2 * index + 1];
  }

  void link(int index, long key, long successor) {
    if (keys == null && key != 0) {
      keys = new long[2 * entries.length];
    }
    if (keys != null) {
      keys[2 * index] = key;
      keys[2 * index + 1] = successor;
    }
  }

  @Nullable Lock lock(int index) {
    return locks == null ? null : locks[index];
  }

  void lock(int index, @Nullable Lock lock) {
    if (locks == null && lock != null) {
      locks = new Lock[entries.length];
    }
    if (locks != null) {
      locks[index] = lock;
    }
  }

  /// Drops the finished records, and frees unused memory.
  void compact() {
    int kept = 0;
    boolean locked = false;
    for (int i = 0; i < size; i++) {
      if (entries[i] != Entry.NONE) {
        locked |= lock(i) != null;
        if (kept < i) {
          deltas[kept] = deltas[i];
          entries[kept] = entries[i];
          link(kept, key(i), successor(i));
          lock(kept, lock(i));
        }
        kept++;
      }
    }
    Invariant.equal(kept, live, "a page must count its records", "a page");
    size = kept;
    readyFrom = 0;
    locks = locked ? locks : null;
    if (entries.length > FIRST_CAPACITY && size <= entries.length / 3) {
      resize(Math.max(FIRST_CAPACITY, size));
    }
  }

  /// Takes over the records of the next page.
  void absorb(Page next) {
    for (int i = 0; i < next.size; i++) {
      int index = append(next.offset(i), next.key(i));
      entries[index] = next.entries[i];
      link(index, next.key(i), next.successor(i));
      lock(index, next.lock(i));
    }
    live += next.live;
    ready += next.ready;
  }

  private void resize(int capacity) {
    entries = Arrays.copyOf(entries, capacity);
    deltas = Arrays.copyOf(deltas, capacity);
    keys = keys == null ? null : Arrays.copyOf(keys, 2 * capacity);
    locks = locks == null ? null : Arrays.copyOf(locks, capacity);
  }
}
