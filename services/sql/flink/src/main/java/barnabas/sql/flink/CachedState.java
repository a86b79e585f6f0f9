package barnabas.sql.flink;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import barnabas.sql.engine.Stage;
import barnabas.world.Invariant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// A write-back cache for a stage's keyed state. Changes reach the store when their key is evicted,
/// or on [#flush]. A key that outgrows the cache is evicted even while it is in use. Used by one
/// thread at a time.
///
/// Each cache gets [#SHARE_BYTES]. A busy one borrows more from a JVM-wide pool, and returns it
/// when it was idle between two checkpoints.
final class CachedState implements Stage.State {
  static final int SHARE_BYTES = 256 << 10;

  /// An eighth of the heap, and at most 128 MiB.
  static final int POOL_SHARES =
      Math.clamp(Runtime.getRuntime().maxMemory() / 8 / SHARE_BYTES, 1, 512);

  /// The state of this many keys fits into the CPU's cache.
  static final int PREFETCH_KEYS = 32;

  private static final Semaphore SHARES = new Semaphore(POOL_SHARES);

  /// The caches that have outgrown their own share. They divide the pool evenly.
  private static final AtomicInteger BORROWERS = new AtomicInteger();

  /// The approximate heap overhead of a key.
  private static final int KEY_BYTES = 192;

  /// A larger key is evicted, since its table needs twice its size while it grows.
  private static final int KEY_BYTES_MAX = 16 << 20;

  private final Store store;
  private final KeyTable keys = new KeyTable();

  /// The keys in the order of their eviction. A key that was used again gets a second chance.
  private final Queue<CachedKey> queue = new ArrayDeque<>();

  /// The dirty keys, each listed once. A key that was written since is no longer dirty.
  private final List<CachedKey> changed = new ArrayList<>();

  private final PendingTimers timers = new PendingTimers();
  private CachedKey current = new CachedKey(new byte[0]);
  private long bytes;
  private int borrowed;
  private boolean borrows;
  private boolean used;
  private boolean overdue;
  private long watermarkMs = Long.MIN_VALUE;

  /// Whether each key of the store is cached, so that a new key needs no read.
  private boolean hasAllKeys;

  /// @param empty whether the store is known to be empty
  CachedState(Store store, boolean empty) {
    this.store = store;
    hasAllKeys = empty;
  }

  /// Makes a key the current one.
  void turnTo(byte[] keyBytes) {
    used = true;
    CachedKey key = keys.get(keyBytes);
    if (key == null) {
      key = new CachedKey(keyBytes);
      key.complete = hasAllKeys;
      keys.add(key);
      queue.add(key);
      weigh(key);
    } else {
      key.reused = true;
    }
    current = key;
    makeSpace();
  }

  /// Loads the cached state of the next keys into the CPU's cache.
  void prefetch(List<byte[]> names) {
    keys.prefetch(names);
  }

  int changedKeys() {
    return changed.size();
  }

  void raiseWatermark(long timeMs) {
    watermarkMs = Math.max(watermarkMs, timeMs);
  }

  boolean hasTimerUpTo(long timeMs) {
    return timers.hasUpTo(timeMs);
  }

  /// Fires the timers that have not reached the store, up to and including a time, in order.
  void fireUpTo(long timeMs, LongConsumer wake) {
    for (int count = 0; timers.hasUpTo(timeMs); count++) {
      // Most calls fire one timer.
      if (count % PREFETCH_KEYS == 1) {
        List<String> next = timers.firstKeys(timeMs, PREFETCH_KEYS);
        prefetch(next.stream().map(key -> key.getBytes(ISO_8859_1)).toList());
      }
      PendingTimers.Timer timer = requireNonNull(timers.pollUpTo(timeMs));
      fireNow(timer.key(), timer.timeMs(), wake);
    }
  }

  /// Fires a timer of the store, after the earlier ones that have not reached the store.
  void fire(String key, long timeMs, LongConsumer wake) {
    fireUpTo(timeMs - 1, wake);
    timers.remove(key, timeMs);
    fireNow(key, timeMs, wake);
  }

  /// Whether a time that the watermark has passed was given to [#wakeAt] since the last call.
  boolean takeOverdue() {
    boolean was = overdue;
    overdue = false;
    return was;
  }

  /// Brings the store up to date.
  void flush() {
    for (CachedKey key : changed) {
      write(key);
      key.listed = false;
    }
    changed.clear();
    timers.drainAfter(Long.MIN_VALUE, store::wakeAt);
    if (!used) {
      release();
    }
    used = false;
  }

  /// Drops all cached state, including unwritten changes.
  void release() {
    timers.drainAfter(Long.MIN_VALUE, (_, _) -> {});
    hasAllKeys &= keys.size() == 0;
    keys.clear();
    queue.clear();
    changed.clear();
    bytes = 0;
    SHARES.release(borrowed);
    borrowed = 0;
    if (borrows) {
      borrows = false;
      BORROWERS.decrementAndGet();
    }
  }

  @Override
  public byte[] key() {
    return current.name;
  }

  @Override
  public byte @Nullable [] get(byte[] slot) {
    int known = current.slots.find(slot);
    if (known != SlotTable.MISSING) {
      return current.slots.value(known);
    }
    if (current.complete) {
      return null;
    }
    String name = StageOperator.text(slot);
    byte[] value = stored(() -> Optional.ofNullable(store.get(current.text(), name))).orElse(null);
    current.slots.load(slot, value);
    // A key that keeps getting new slots, such as windows, is worth a search of the store.
    if (value == null && ++current.misses > 1 && Integer.bitCount(current.misses) == 1) {
      current.complete = stored(() -> store.isEmpty(current.text()));
    }
    weigh(current);
    makeSpace();
    return value;
  }

  @Override
  public void put(byte[] slot, byte[] value) {
    change(slot, value);
  }

  @Override
  public void remove(byte[] slot) {
    change(slot, null);
  }

  /// Caches the slots only if they are few.
  @Override
  public void forEach(BiConsumer<byte[], byte[]> visitor) {
    if (current.complete) {
      current.slots.forEach(visitor);
      return;
    }
    write(current);
    long readBytes = 0;
    for (var all = stored(() -> store.all(current.text())); all.hasNext(); ) {
      Map.Entry<String, byte[]> entry = all.next();
      byte[] slot = entry.getKey().getBytes(ISO_8859_1);
      readBytes += SlotTable.ENTRY_BYTES + slot.length + entry.getValue().length;
      if (readBytes <= SHARE_BYTES) {
        current.slots.load(slot, entry.getValue());
      }
      visitor.accept(slot, entry.getValue());
    }
    current.complete = readBytes <= SHARE_BYTES;
    weigh(current);
    makeSpace();
  }

  @Override
  public void wakeAt(long timeMs) {
    if (!current.wakes || current.wakeMs != timeMs) {
      current.wakes = true;
      current.wakeMs = timeMs;
      timers.add(current.text(), timeMs);
      if (timers.bytes() > bytesMax() / 2) {
        // Due timers stay, since the store may have fired its own already.
        timers.drainAfter(watermarkMs, store::wakeAt);
      }
    }
    overdue |= timeMs <= watermarkMs;
  }

  @Override
  public long watermarkMs() {
    return watermarkMs;
  }

  private void fireNow(String key, long timeMs, LongConsumer wake) {
    turnTo(key.getBytes(ISO_8859_1));
    current.wakes = false;
    wake.accept(timeMs);
  }

  private void change(byte[] slot, byte @Nullable [] value) {
    current.slots.change(slot, value, !current.complete);
    weigh(current);
    current.changed = true;
    if (!current.listed) {
      current.listed = true;
      changed.add(current);
    }
    makeSpace();
  }

  /// Counts the present size of a key. Its name may be held as bytes and as text.
  private void weigh(CachedKey key) {
    long now = KEY_BYTES + 2L * key.name.length + key.slots.heapBytes();
    bytes += now - key.bytes;
    key.bytes = now;
  }

  /// Pending timers may take half as much again.
  private long bytesMax() {
    return (1L + borrowed) * SHARE_BYTES;
  }

  private void makeSpace() {
    if (current.slots.heapBytes() > KEY_BYTES_MAX) {
      evictSlots(current);
    }
    while (borrowed * BORROWERS.get() > POOL_SHARES) {
      borrowed--;
      SHARES.release();
    }
    while (bytes > bytesMax()) {
      if (!borrows) {
        borrows = true;
        BORROWERS.incrementAndGet();
      }
      if ((borrowed + 1) * BORROWERS.get() <= POOL_SHARES && SHARES.tryAcquire()) {
        borrowed++;
      } else if (keys.size() > 1) {
        evictEldest();
      } else {
        evictSlots(current);
        return;
      }
    }
  }

  private void evictEldest() {
    CachedKey eldest = queue.remove();
    while (eldest.reused || eldest == current) {
      eldest.reused = false;
      queue.add(eldest);
      eldest = queue.remove();
    }
    hasAllKeys = false;
    keys.remove(eldest);
    evictSlots(eldest);
    bytes -= eldest.bytes;
    eldest.evicted = true;
    // A push query has no checkpoints that would empty the list.
    if (changed.size() > 2 * keys.size()) {
      changed.removeIf(key -> key.evicted);
    }
  }

  private void evictSlots(CachedKey key) {
    write(key);
    key.slots.clear();
    key.complete = false;
    weigh(key);
    Invariant.ordered(0, bytes, "a cache's size is never negative", "CachedState");
  }

  private void write(CachedKey key) {
    if (!key.changed) {
      return;
    }
    key.changed = false;
    key.slots.writeChanges((slot, value) -> stored(() -> set(key, slot, value)));
    weigh(key);
  }

  private CachedKey set(CachedKey key, byte[] slot, byte @Nullable [] value) throws Exception {
    store.set(key.text(), StageOperator.text(slot), value);
    return key;
  }

  /// Flink's state declares that it throws anything.
  private static <T> T stored(Callable<T> access) {
    try {
      return access.call();
    } catch (Exception e) {
      throw new IllegalStateException("its state can't be read or written", e);
    }
  }

  /// The checkpointed state behind the cache.
  interface Store {
    byte @Nullable [] get(String key, String slot) throws Exception;

    Iterator<Map.Entry<String, byte[]>> all(String key) throws Exception;

    boolean isEmpty(String key) throws Exception;

    /// @param value null removes the slot
    void set(String key, String slot, byte @Nullable [] value) throws Exception;

    void wakeAt(String key, long timeMs);
  }
}
