package barnabas.sql.topic;

import barnabas.sql.type.SqlRefusal;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// A [TableStore] in the heap. All such stores of a process share half of it.
final class HeapTableStore implements TableStore {
  private static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 2;
  private static final AtomicLong ALL_BYTES = new AtomicLong();

  /// A node of the map, and the heads of two arrays.
  private static final int ENTRY_OVERHEAD_BYTES = 86;

  private final String topic;
  private final ConcurrentNavigableMap<byte[], byte[]> entries =
      new ConcurrentSkipListMap<>(Arrays::compareUnsigned);
  private long bytes;
  private boolean loaded;

  HeapTableStore(String topic) {
    this.topic = topic;
  }

  /// The total size of all such stores in this process.
  static long allBytes() {
    return ALL_BYTES.get();
  }

  @Override
  public void open() {}

  @Override
  public void clear() {
    entries.clear();
    ALL_BYTES.addAndGet(-bytes);
    bytes = 0;
  }

  @Override
  public void write(List<Entry> changes) {
    changes.forEach(change -> replace(change.key(), change.value()));
  }

  @Override
  public void loaded() {
    loaded = true;
  }

  @Override
  public void maintain() {}

  @Override
  public byte @Nullable [] get(byte[] key) {
    return entries.get(key);
  }

  @Override
  public List<Entry> page(byte[] prefix, byte[] from, int countMax) {
    return entries.tailMap(from).entrySet().stream()
        .map(each -> new Entry(each.getKey(), each.getValue()))
        .takeWhile(each -> startsWith(each.key(), prefix))
        .limit(countMax)
        .toList();
  }

  @Override
  public boolean hasEnded() {
    return false;
  }

  @Override
  public void close() {
    clear();
  }

  private void replace(byte[] key, byte @Nullable [] value) {
    byte[] before = value == null ? entries.remove(key) : entries.put(key, value);
    long growth = size(key, value) - size(key, before);
    bytes += growth;
    // A small view must not end because a large one has taken all.
    if (ALL_BYTES.addAndGet(growth) > BYTES_MAX
        && growth > 0
        && (!loaded || bytes > BYTES_MAX / 16)) {
      throw SqlRefusal.limit(
          ("The table of the topic '%s' does not fit in memory: it has over %d MiB, and all views share %d MiB."
                  + " Raise -Xmx in sql.jvm.options, or for persistent queries in sql.flink.jvm.options.")
              .formatted(topic, bytes >> 20, BYTES_MAX >> 20));
    }
  }

  private static boolean startsWith(byte[] key, byte[] prefix) {
    return key.length >= prefix.length
        && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
  }

  private static long size(byte[] key, byte @Nullable [] value) {
    return value == null ? 0 : ENTRY_OVERHEAD_BYTES + (long) key.length + value.length;
  }
}
