package barnabas.log.compaction;

import java.util.function.LongConsumer;

/// Maps each key to its latest offset in bounded memory: an open-addressing hash table of [KeyHash]
/// and offset. Owned by the current pass, and passed between its loop and its disk tasks.
final class OffsetMap {

  /// Bytes of a slot.
  static final int SLOT_BYTES = 24;

  private static final int SLOT_LONGS = 3;
  private static final int SLOTS_MAX = (Integer.MAX_VALUE - 8) / SLOT_LONGS;
  private static final int SLOTS_MIN = 2;

  /// The table begins small, because a lookup in a large one misses the CPU's caches.
  private static final int FIRST_SLOTS = 1 << 10;

  /// The load at which a table grows, if it may.
  private static final double GROWTH_LOAD = 0.75;

  /// The last growth is by this factor or more, so that the old table adds little to the limit
  /// while it is copied.
  private static final int LAST_GROWTH = 4;

  private final int slotsMax;
  private final int keysMax;

  /// High and low half of a hash, and the offset plus 1, which is 0 in a free slot.
  private long[] slots = {};

  private int slotCount;
  private int keys;

  /// @param bytesMax the memory limit
  /// @param load the share of it that may be used
  /// @param wanted the maximum number of keys
  OffsetMap(long bytesMax, double load, long wanted) {
    long needed = Math.clamp((long) (wanted / load) + 1, SLOTS_MIN, SLOTS_MAX);
    slotsMax = (int) Math.max(SLOTS_MIN, Math.min(needed, bytesMax / SLOT_BYTES));
    keysMax = Math.clamp((long) (slotsMax * load), 1, slotsMax - 1);
    grow(FIRST_SLOTS);
  }

  /// Stores the latest offset of the key with this hash.
  ///
  /// @return false if the key is new and the map is full
  boolean put(long high, long low, long offset) {
    int slot = slotOf(high, low);
    if (slots[slot + 2] == 0) {
      if (keys == keysMax) {
        return false;
      }
      keys++;
      slots[slot] = high;
      slots[slot + 1] = low;
    }
    slots[slot + 2] = offset + 1;
    if (slotCount < slotsMax && keys > slotCount * GROWTH_LOAD) {
      grow(2 * slotCount);
    }
    return true;
  }

  /// The latest offset of the key with this hash; -1 if it was never put.
  long latest(long high, long low) {
    return slots[slotOf(high, low) + 2] - 1;
  }

  /// Passes the latest offset of each key to `action`, in no order.
  void forEachOffset(LongConsumer action) {
    for (int at = 0; at < slots.length; at += SLOT_LONGS) {
      if (slots[at + 2] != 0) {
        action.accept(slots[at + 2] - 1);
      }
    }
  }

  int keys() {
    return keys;
  }

  private void grow(int wantedSlots) {
    long[] old = slots;
    slotCount = wantedSlots > slotsMax / LAST_GROWTH ? slotsMax : wantedSlots;
    slots = new long[slotCount * SLOT_LONGS];
    for (int at = 0; at < old.length; at += SLOT_LONGS) {
      if (old[at + 2] != 0) {
        System.arraycopy(old, at, slots, slotOf(old[at], old[at + 1]), SLOT_LONGS);
      }
    }
  }

  private int slotOf(long high, long low) {
    int slot = (int) Math.unsignedMultiplyHigh(low, slotCount);
    while (true) {
      int at = slot * SLOT_LONGS;
      boolean ends = slots[at + 2] == 0 || slots[at] == high && slots[at + 1] == low;
      if (ends) {
        return at;
      }
      slot = slot + 1 == slotCount ? 0 : slot + 1;
    }
  }
}
