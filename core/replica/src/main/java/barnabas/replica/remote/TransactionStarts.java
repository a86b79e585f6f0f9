package barnabas.replica.remote;

import barnabas.replica.schema.Manifest;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Finds where the transactions without a stored marker begin, by reading a manifest's objects from
/// the last one back. Owned by its store task.
final class TransactionStarts {
  private static final int REQUEST_BYTES = 4 * ObjectContent.BLOCK_BYTES;

  /// By producer id, the first offset as far as the objects are read.
  private final Map<Long, Long> starts = new TreeMap<>();

  /// The producers whose transaction may begin in an earlier object.
  private final Set<Long> open = new TreeSet<>();

  private TransactionStarts() {}

  /// By producer id, an offset after the producer's previous transaction, and not after the first
  /// record of its committed, unmarked one.
  static Map<Long, Long> ofCommitted(ObjectStore store, RemoteLog log) throws IOException {
    var search = new TransactionStarts();
    log.manifest().unmarked().stream()
        .filter(Manifest.Transaction::committed)
        .forEach(each -> search.open.add(each.producerId()));
    long end = log.manifest().endOffset();
    while (!search.open.isEmpty() && end > log.manifest().startOffset()) {
      end = search.readBefore(store, log, end);
    }
    return search.starts;
  }

  /// Reads the object that ends at an offset, and returns its first offset. A transaction may begin
  /// before a damaged object or page, so the search goes on there.
  private long readBefore(ObjectStore store, RemoteLog log, long end) throws IOException {
    try {
      Manifest.Entry entry = log.objectsFrom(store, end - 1).getFirst();
      read(store, log.object(store, entry));
      return entry.baseOffset();
    } catch (DamagedObject damage) {
      long start = Math.min(damage.fromOffset(), end - 1);
      open.forEach(producerId -> starts.put(producerId, start));
      return start;
    }
  }

  /// A transaction begins after its producer's previous marker. A producer's first transaction has
  /// none before it, and begins with the sequence number 0.
  private void read(ObjectStore store, RemoteObject object) throws IOException {
    Set<Long> begun = new TreeSet<>();
    open.forEach(producerId -> starts.put(producerId, object.offset(0)));
    object.scan(
        store,
        object.offset(0),
        object.blockCount(),
        REQUEST_BYTES,
        () -> true,
        (batch, _) -> {
          if (open.contains(batch.producerId())
              && (batch.isControl() || batch.baseSequence() == 0)) {
            begun.add(batch.producerId());
            starts.put(
                batch.producerId(), batch.isControl() ? batch.nextOffset() : batch.baseOffset());
          }
        });
    open.removeAll(begun);
  }
}
