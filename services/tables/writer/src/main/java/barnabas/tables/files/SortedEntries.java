package barnabas.tables.files;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Sorts more entries than fit the heap, in a folder that it deletes. Owned by one thread.
public final class SortedEntries implements AutoCloseable {
  private final KeyIndex store;

  /// Takes an entry.
  public interface Visitor {
    void visit(byte[] key, int kind, long value, long micros);
  }

  public SortedEntries(Path folder) {
    store = new KeyIndex(folder);
    store.delete();
  }

  public void put(byte[] key, int kind, long value) {
    put(key, kind, value, 0);
  }

  public void put(byte[] key, int kind, long value, long micros) {
    store.put(ByteBuffer.wrap(key), new KeyIndex.Place(value, kind, 0, micros));
  }

  /// Makes the entries so far visible to [#contains].
  public void flush() {
    store.writeChanges();
  }

  public boolean contains(byte[] key) {
    List<KeyIndex.Place> found = new ArrayList<>();
    store.find(List.of(ByteBuffer.wrap(key)), (_, place) -> found.add(place));
    return !found.isEmpty();
  }

  /// In the order of their keys' unsigned bytes.
  public void forEach(Visitor visitor) {
    store.forEach(
        (key, place) -> visitor.visit(key, place.position(), place.fileId(), place.micros()));
  }

  @Override
  public void close() {
    store.delete();
  }
}
