package barnabas.sql.flink;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The keys of a [CachedState] by name. Unlike a `HashMap`, it can load several keys from memory at
/// once. Used by one thread at a time.
final class KeyTable {
  private static final int BUCKETS_MIN = 16;

  private @Nullable CachedKey[] buckets = new CachedKey[BUCKETS_MIN];
  private int size;

  /// Only keeps the compiler from eliding the reads of [#prefetch].
  @SuppressWarnings("UnusedVariable")
  private long prefetched;

  int size() {
    return size;
  }

  @Nullable CachedKey get(byte[] name) {
    int hash = SlotTable.hash(name);
    CachedKey key = buckets[bucket(hash)];
    while (key != null && (key.hash != hash || !Arrays.equals(key.name, name))) {
      key = key.next;
    }
    return key;
  }

  /// @param key one that it does not have
  void add(CachedKey key) {
    if (2 * ++size > buckets.length) {
      @Nullable CachedKey[] before = buckets;
      buckets = new CachedKey[2 * before.length];
      for (CachedKey first : before) {
        for (CachedKey each = first; each != null; ) {
          CachedKey next = each.next;
          link(each);
          each = next;
        }
      }
    }
    link(key);
  }

  /// @param key one that it has
  void remove(CachedKey key) {
    CachedKey before = buckets[bucket(key.hash)];
    if (before == key) {
      buckets[bucket(key.hash)] = key.next;
    } else {
      while (requireNonNull(before).next != key) {
        before = before.next;
      }
      before.next = key.next;
    }
    key.next = null;
    size--;
  }

  void clear() {
    buckets = new CachedKey[BUCKETS_MIN];
    size = 0;
  }

  /// Loads keys and their slots into the CPU's cache. Each loop follows one reference for all keys,
  /// so that the waits for memory overlap.
  void prefetch(List<byte[]> names) {
    int[] hashes = new int[names.size()];
    Arrays.setAll(hashes, at -> SlotTable.hash(names.get(at)));
    @Nullable CachedKey[] found = new CachedKey[hashes.length];
    for (int at = 0; at < found.length; at++) {
      found[at] = buckets[bucket(hashes[at])];
    }
    for (int at = 0; at < found.length; at++) {
      CachedKey key = found[at];
      found[at] = key == null || key.hash == hashes[at] ? key : key.next;
    }
    long sum = 0;
    for (CachedKey key : found) {
      sum += key == null ? 0 : key.name.length + key.slots.heapBytes();
    }
    for (CachedKey key : found) {
      sum += key == null ? 0 : key.slots.prefetch();
    }
    prefetched = sum;
  }

  private void link(CachedKey key) {
    key.next = buckets[bucket(key.hash)];
    buckets[bucket(key.hash)] = key;
  }

  private int bucket(int hash) {
    return hash & (buckets.length - 1);
  }
}
