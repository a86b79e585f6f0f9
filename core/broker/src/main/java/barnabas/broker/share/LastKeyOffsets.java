package barnabas.broker.share;

import barnabas.world.Invariant;

/// The offset of the last unfinished record of each key: a hash table with linear probing, which
/// needs no object for a key. Owned by [PendingRecords].
final class LastKeyOffsets {
  static final long NONE = -1;

  private static final int SLOTS_MIN = 16;
  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

  /// 0 marks a free slot.
  private long[] keys = new long[SLOTS_MIN];

  private long[] offsets = new long[SLOTS_MIN];
  private int size;

  /// @return the key's previous offset, or [#NONE]
  long put(long key, long offset) {
    int slot = find(key);
    long previous = keys[slot] == 0 ? NONE : offsets[slot];
    keys[slot] = key;
    offsets[slot] = offset;
    if (previous == NONE && ++size > keys.length / 4 * 3) {
      resize(2 * keys.length);
    }
    return previous;
  }

  void remove(long key) {
    int mask = keys.length - 1;
    int free = find(key);
    Invariant.check(keys[free] == key, "a key must have a last offset", "the keys");
    for (int slot = (free + 1) & mask; keys[slot] != 0; slot = (slot + 1) & mask) {
      if (((slot - home(keys[slot])) & mask) >= ((slot - free) & mask)) {
        keys[free] = keys[slot];
        offsets[free] = offsets[slot];
        free = slot;
      }
    }
    keys[free] = 0;
    if (--size < keys.length / 16 && keys.length > SLOTS_MIN) {
      resize(keys.length / 2);
    }
  }

  long heapBytes() {
    return 2L * Long.BYTES * keys.length;
  }

  private int find(long key) {
    int slot = home(key);
    while (keys[slot] != 0 && keys[slot] != key) {
      slot = (slot + 1) & (keys.length - 1);
    }
    return slot;
  }

  private int home(long key) {
    return (int) ((key * GOLDEN_RATIO) >>> 32) & (keys.length - 1);
  }

  private void resize(int slots) {
    long[] oldKeys = keys;
    long[] oldOffsets = offsets;
    keys = new long[slots];
    offsets = new long[slots];
    for (int i = 0; i < oldKeys.length; i++) {
      if (oldKeys[i] != 0) {
        int slot = find(oldKeys[i]);
        keys[slot] = oldKeys[i];
        offsets[slot] = oldOffsets[i];
      }
    }
  }
}
