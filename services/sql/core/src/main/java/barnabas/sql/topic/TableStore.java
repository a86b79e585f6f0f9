package barnabas.sql.topic;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The storage of a [TableView]: a map of bytes, sorted by unsigned keys. The view's thread writes,
/// and any thread reads. An operation that fails throws a [barnabas.sql.type.SqlRefusal], or before
/// [#loaded] a [Stale] if the stored data is damaged.
public interface TableStore extends AutoCloseable {
  /// A key and its value.
  ///
  /// @param value null to remove the key
  @SuppressWarnings("ArrayRecordComponent")
  record Entry(byte[] key, byte @Nullable [] value) {
    public long bytes() {
      return (long) key.length + (value == null ? 0 : value.length);
    }
  }

  /// The stored rows may differ from those that the topic gives, and must be built again.
  final class Stale extends RuntimeException {
    public Stale(String reason) {
      super(reason, null, false, false);
    }
  }

  /// Comes before all other operations. The store then has what an earlier view wrote up to some
  /// call of [#write], or nothing.
  void open();

  /// Removes all entries.
  void clear();

  /// Makes changes, in order. After a crash the store has all of them or none.
  void write(List<Entry> changes);

  /// Tells the store that the view has read its topic to the end for the first time.
  void loaded();

  /// Called several times a second, for work that is due.
  void maintain();

  byte @Nullable [] get(byte[] key);

  /// The first entries from a key on, as far as their keys begin with a prefix.
  ///
  /// @return empty only if there is none
  List<Entry> page(byte[] prefix, byte[] from, int countMax);

  /// Whether all operations fail from now on.
  boolean hasEnded();

  /// May be called again.
  @Override
  void close();
}
