package barnabas.sql.flink;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The cached slots of one key: a hash table whose entries share one array. A change overwrites its
/// entry, so it gives the garbage collector nothing to copy. Used by one thread at a time.
///
/// An entry is a header, the slot's name, and space for the value. Methods identify an entry by its
/// position, which is valid until the next change.
final class SlotTable {
  static final int MISSING = -1;

  /// The approximate overhead of an entry.
  static final int ENTRY_BYTES = 48;

  // The offsets in the header. A value length of NO_VALUE means that there is no such slot.
  private static final int NAME_LENGTH = 0;
  private static final int CAPACITY = 4;
  private static final int VALUE_LENGTH = 8;
  private static final int FLAGS = 12;
  private static final int HEADER_BYTES = 13;
  private static final int NO_VALUE = -1;

  /// The store lacks the entry's last change.
  private static final int CHANGED = 1;

  /// The store may have the slot.
  private static final int STORED = 2;

  private static final int CACHE_LINE_BYTES = 64;
  private static final int PREFETCH_BYTES_MAX = 4 << 10;
  private static final byte[] NO_ENTRIES = {};
  private static final long[] NO_CELLS = new long[1];

  /// Users choose the names, and must not be able to make them collide.
  private static final long SEED = ThreadLocalRandom.current().nextLong();

  private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

  private byte[] entries = NO_ENTRIES;
  private int end;

  /// With linear probing. A cell has a name's hash above its entry's position plus 1; 0 is free.
  private long[] cells = NO_CELLS;

  private int usedCells;

  /// Receives the changes.
  interface Writer {
    /// @param value null removes the slot
    void write(byte[] name, byte @Nullable [] value);
  }

  static int hash(byte[] name) {
    return hash(name, 0, name.length);
  }

  private static int hash(byte[] bytes, int start, int length) {
    long hash = SEED + length;
    int at = start;
    for (; at + Long.BYTES <= start + length; at += Long.BYTES) {
      hash = mix(hash ^ (long) LONG.get(bytes, at));
    }
    long rest = 0;
    for (; at < start + length; at++) {
      rest = rest << Byte.SIZE | Byte.toUnsignedLong(bytes[at]);
    }
    return (int) mix(hash ^ rest);
  }

  long heapBytes() {
    return entries.length + (long) cells.length * Long.BYTES;
  }

  /// Loads a small table into the CPU's cache.
  ///
  /// @return a sum of what was read, which the caller must keep so that the reads are not elided
  long prefetch() {
    long sum = cells[0] + cells[cells.length - 1];
    for (int at = Math.min(end, PREFETCH_BYTES_MAX) - 1; at >= 0; at -= CACHE_LINE_BYTES) {
      sum += entries[at];
    }
    return sum + entries.length;
  }

  /// @return the position of the slot's entry, or [#MISSING]
  int find(byte[] name) {
    return position(cells[cell(name, hash(name))]);
  }

  /// A copy of an entry's value; null if the slot is known not to exist.
  byte @Nullable [] value(int entry) {
    int length = field(entry, VALUE_LENGTH);
    int start = valueStart(entry);
    return length == NO_VALUE ? null : Arrays.copyOfRange(entries, start, start + length);
  }

  /// Caches what the store has for a slot.
  void load(byte[] name, byte @Nullable [] value) {
    int entry = set(name, value, false);
    entries[entry + FLAGS] = (byte) (value == null ? 0 : STORED);
  }

  /// @param value null removes the slot
  /// @param mayBeStored whether the store may have the slot, if this table has no entry for it
  void change(byte[] name, byte @Nullable [] value, boolean mayBeStored) {
    int entry = set(name, value, mayBeStored);
    boolean differs = value != null || has(entry, STORED);
    entries[entry + FLAGS] = (byte) (differs ? entries[entry + FLAGS] | CHANGED : 0);
  }

  /// Visits the slots that exist.
  void forEach(BiConsumer<byte[], byte[]> visitor) {
    for (int entry = 0; entry < end; entry = after(entry)) {
      byte[] value = value(entry);
      if (value != null) {
        visitor.accept(name(entry), value);
      }
    }
  }

  /// Gives the store each change that it lacks.
  void writeChanges(Writer store) {
    boolean removed = false;
    for (int entry = 0; entry < end; entry = after(entry)) {
      if (has(entry, CHANGED)) {
        byte[] value = value(entry);
        store.write(name(entry), value);
        entries[entry + FLAGS] = (byte) (value == null ? 0 : STORED);
      }
      removed |= !isNeeded(entry);
    }
    if (removed) {
      compact(0);
    }
  }

  /// Drops all entries, including unwritten changes.
  void clear() {
    entries = NO_ENTRIES;
    cells = NO_CELLS;
    end = 0;
    usedCells = 0;
  }

  /// @return the position of the entry, whose flags are as before
  private int set(byte[] name, byte @Nullable [] value, boolean mayBeStored) {
    int hash = hash(name);
    int length = value == null ? 0 : value.length;
    int entry = position(cells[cell(name, hash)]);
    if (entry == MISSING) {
      entry = append(name, hash, length, mayBeStored ? STORED : 0);
    } else if (length > field(entry, CAPACITY)) {
      entry = enlarge(entry, name, hash, length);
    }
    INT.set(entries, entry + VALUE_LENGTH, value == null ? NO_VALUE : length);
    if (value != null) {
      System.arraycopy(value, 0, entries, valueStart(entry), length);
    }
    return entry;
  }

  private int enlarge(int entry, byte[] name, int hash, int length) {
    if (after(entry) == end && length <= entries.length - valueStart(entry)) {
      INT.set(entries, entry + CAPACITY, length);
      end = after(entry);
      return entry;
    }
    int flags = entries[entry + FLAGS];
    // A value that has grown is likely to grow again.
    int spare = field(entry, VALUE_LENGTH) == NO_VALUE ? 0 : length / 4;
    entries[entry + FLAGS] = 0;
    INT.set(entries, entry + VALUE_LENGTH, NO_VALUE);
    return append(name, hash, length + spare, flags);
  }

  private int append(byte[] name, int hash, int capacity, int flags) {
    int bytes = HEADER_BYTES + name.length + capacity;
    if (bytes > entries.length - end || 4 * (usedCells + 1L) > 3L * cells.length) {
      compact(bytes);
    }
    int entry = end;
    INT.set(entries, entry + NAME_LENGTH, name.length);
    INT.set(entries, entry + CAPACITY, capacity);
    entries[entry + FLAGS] = (byte) flags;
    System.arraycopy(name, 0, entries, entry + HEADER_BYTES, name.length);
    end += bytes;
    int cell = cell(name, hash);
    usedCells += cells[cell] == 0 ? 1 : 0;
    cells[cell] = cellOf(hash, entry);
    return entry;
  }

  /// Drops the entries that are not needed, and makes space for one more of a size.
  private void compact(int moreBytes) {
    int count = 0;
    int bytes = moreBytes;
    for (int entry = 0; entry < end; entry = after(entry)) {
      if (isNeeded(entry)) {
        count++;
        bytes += keptBytes(entry);
      }
    }
    // Most keys have one slot. Others keep spare space, so that compactions are rare.
    int leastBytes = count == 0 ? bytes : bytes + bytes / 4;
    boolean reuses = entries.length >= leastBytes && entries.length / 2 <= bytes;
    moveTo(reuses ? entries : new byte[count == 0 ? bytes : bytes + bytes / 2]);
    int cellCount = Integer.highestOneBit(4 * count + 3);
    if (cellCount == cells.length) {
      Arrays.fill(cells, 0);
    } else {
      cells = new long[cellCount];
    }
    usedCells = count;
    for (int entry = 0; entry < end; entry = after(entry)) {
      int hash = hash(entries, entry + HEADER_BYTES, field(entry, NAME_LENGTH));
      int cell = hash & (cellCount - 1);
      while (cells[cell] != 0) {
        cell = (cell + 1) & (cellCount - 1);
      }
      cells[cell] = cellOf(hash, entry);
    }
  }

  /// @param target may be the present array
  private void moveTo(byte[] target) {
    int kept = 0;
    int entry = 0;
    while (entry < end) {
      int next = after(entry);
      if (isNeeded(entry)) {
        int bytes = keptBytes(entry);
        int capacity = bytes - (valueStart(entry) - entry);
        System.arraycopy(entries, entry, target, kept, bytes);
        INT.set(target, kept + CAPACITY, capacity);
        kept += bytes;
      }
      entry = next;
    }
    entries = target;
    end = kept;
  }

  private int keptBytes(int entry) {
    long length = Math.max(0, field(entry, VALUE_LENGTH));
    return valueStart(entry) - entry + (int) Math.min(field(entry, CAPACITY), 2 * length);
  }

  /// The cell of a name, or else the free one where it belongs.
  private int cell(byte[] name, int hash) {
    int mask = cells.length - 1;
    int cell = hash & mask;
    while (cells[cell] != 0
        && !((int) (cells[cell] >> Integer.SIZE) == hash && isNamed(position(cells[cell]), name))) {
      cell = (cell + 1) & mask;
    }
    return cell;
  }

  private boolean isNamed(int entry, byte[] name) {
    return Arrays.equals(entries, entry + HEADER_BYTES, valueStart(entry), name, 0, name.length);
  }

  private boolean isNeeded(int entry) {
    return field(entry, VALUE_LENGTH) != NO_VALUE || has(entry, CHANGED);
  }

  private byte[] name(int entry) {
    return Arrays.copyOfRange(entries, entry + HEADER_BYTES, valueStart(entry));
  }

  private boolean has(int entry, int flag) {
    return (entries[entry + FLAGS] & flag) != 0;
  }

  private int valueStart(int entry) {
    return entry + HEADER_BYTES + field(entry, NAME_LENGTH);
  }

  private int after(int entry) {
    return valueStart(entry) + field(entry, CAPACITY);
  }

  private int field(int entry, int offset) {
    return (int) INT.get(entries, entry + offset);
  }

  private static long cellOf(int hash, int entry) {
    return (long) hash << Integer.SIZE | (entry + 1L);
  }

  private static int position(long cell) {
    return (int) cell - 1;
  }

  private static long mix(long value) {
    return value * MULTIPLIER ^ Math.unsignedMultiplyHigh(value, MULTIPLIER);
  }
}
