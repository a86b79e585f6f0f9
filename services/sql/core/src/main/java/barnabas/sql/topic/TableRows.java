package barnabas.sql.topic;

import static java.util.Objects.requireNonNull;

import barnabas.client.TopicPartition;
import barnabas.sql.topic.TableStore.Entry;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The rows in a [TableStore], each with the partition and offset of its record. Hides the rows
/// whose records were deleted, and later removes them. The layout is in docs/format/sql.md. Any
/// thread reads; all else belongs to the view's thread.
final class TableRows {
  private static final byte[] ALL = {1};
  private static final int PLACE_BYTES = Integer.BYTES + Long.BYTES;

  /// Pages grow from the least to the most, since many scans want only a few rows.
  private static final int PAGE_ROWS_MIN = 16;

  private static final int PAGE_ROWS_MAX = 1_024;

  private final TableStore store;

  /// The log start offsets, by partition.
  private volatile Map<Integer, Long> starts = Map.of();

  /// The key at which the removal of hidden rows continues, if it is in progress.
  private byte @Nullable [] purgeFrom;

  TableRows(TableStore store) {
    this.store = store;
  }

  static Entry entry(TableView.Put put) {
    byte[] value = put.value();
    return new Entry(
        stored(put.key()),
        value == null
            ? null
            : ByteBuffer.allocate(PLACE_BYTES + value.length)
                .putInt(put.record().partition().partition())
                .putLong(put.record().offset())
                .put(value)
                .array());
  }

  byte @Nullable [] get(byte[] key) {
    byte[] value = store.get(stored(key));
    return value == null || isHidden(value) ? null : row(value);
  }

  /// It sees some of the changes that are made meanwhile, and each key at most once.
  Iterator<byte[]> scan(byte[] prefix) {
    return new Scan(stored(prefix));
  }

  void hideBefore(Map<TopicPartition, Long> logStarts) {
    starts =
        logStarts.entrySet().stream()
            .collect(Collectors.toMap(each -> each.getKey().partition(), Map.Entry::getValue));
  }

  boolean isPurging() {
    return purgeFrom != null;
  }

  /// Removes the hidden rows of one page, and starts over after the last.
  void purgeSome() {
    List<Entry> page = store.page(ALL, purgeFrom == null ? ALL : purgeFrom, PAGE_ROWS_MAX);
    store.write(
        page.stream()
            .filter(each -> isHidden(requireNonNull(each.value())))
            .map(each -> new Entry(each.key(), null))
            .toList());
    purgeFrom = after(page);
  }

  private boolean isHidden(byte[] value) {
    ByteBuffer place = ByteBuffer.wrap(value);
    return starts.getOrDefault(place.getInt(), 0L) > place.getLong();
  }

  private static byte[] stored(byte[] key) {
    return ByteBuffer.allocate(ALL.length + key.length).put(ALL).put(key).array();
  }

  private static byte[] row(byte[] value) {
    return Arrays.copyOfRange(value, PLACE_BYTES, value.length);
  }

  /// The least key above those of a page; null if the page is empty.
  private static byte @Nullable [] after(List<Entry> page) {
    return page.isEmpty()
        ? null
        : Arrays.copyOf(page.getLast().key(), page.getLast().key().length + 1);
  }

  /// Reads page by page, so it holds nothing of the store and needs no closing.
  private final class Scan implements Iterator<byte[]> {
    private final byte[] prefix;
    private final ArrayDeque<byte[]> ready = new ArrayDeque<>();
    private byte @Nullable [] from;
    private int pageRows = PAGE_ROWS_MIN;

    Scan(byte[] prefix) {
      this.prefix = prefix;
      from = prefix;
    }

    @Override
    public boolean hasNext() {
      while (ready.isEmpty() && from != null) {
        List<Entry> page = store.page(prefix, from, pageRows);
        for (Entry entry : page) {
          byte[] value = requireNonNull(entry.value());
          if (!isHidden(value)) {
            ready.add(row(value));
          }
        }
        from = after(page);
        pageRows = Math.min(PAGE_ROWS_MAX, 4 * pageRows);
      }
      return !ready.isEmpty();
    }

    @Override
    public byte[] next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return ready.remove();
    }
  }
}
