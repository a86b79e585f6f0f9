package barnabas.replica.remote;

import barnabas.log.PartitionLog;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.FileWindow;
import barnabas.record.BatchHeader;
import barnabas.record.MalformedBatchException;
import barnabas.record.RecordReader;
import barnabas.record.UnusableCodecException;
import barnabas.replica.schema.Footer;
import barnabas.replica.schema.Manifest;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Finds a stored record by its timestamp, through the largest timestamps of pages, objects and
/// blocks. Owned by its store task.
public final class RemoteSearch {
  /// Holds a batch of the default `max.message.bytes`.
  private static final int REQUEST_BYTES = (1 << 20) + 12;

  private final ObjectStore store;
  private final RemoteLog log;
  private final Query query;
  private PartitionLog.Found best = new PartitionLog.Found(-1, -1, EpochHistory.NONE);

  /// A search among the records from `timestampMs` on, at the offsets [`startOffset`, `endOffset`).
  ///
  /// @param largest whether the first with the largest timestamp is wanted, rather than the first
  public record Query(long timestampMs, boolean largest, long startOffset, long endOffset) {
    /// The entry that is read first; empty if the manifest alone shows that no record matches.
    public Optional<Manifest.Entry> firstEntry(RemoteLog log) {
      Stream<Manifest.Entry> matching =
          log.entries().stream()
              .filter(each -> mayMatch(each.maxTimestamp(), each.baseOffset(), each.endOffset()));
      return largest
          ? matching.max(Comparator.comparingLong(Manifest.Entry::maxTimestamp))
          : matching.findFirst();
    }

    private <T> List<T> bestFirst(Stream<T> items, ToLongFunction<T> maxTimestamp) {
      return (largest ? items.sorted(Comparator.comparingLong(maxTimestamp).reversed()) : items)
          .toList();
    }

    private boolean mayMatch(long maxTimestamp, long from, long to) {
      return maxTimestamp >= timestampMs && to > startOffset && from < endOffset;
    }
  }

  public RemoteSearch(ObjectStore store, RemoteLog log, Query query) {
    this.store = store;
    this.log = log;
    this.query = query;
  }

  public PartitionLog.Found run() throws IOException {
    search(log.entries().stream());
    return new PartitionLog.Found(
        best.timestampMs(), best.offset(), log.epochs().epochAt(best.offset()));
  }

  private void search(Stream<Manifest.Entry> entries) throws IOException {
    for (Manifest.Entry entry : query.bestFirst(entries, Manifest.Entry::maxTimestamp)) {
      if (!mayImprove(entry.maxTimestamp(), entry.baseOffset(), entry.endOffset())) {
        continue;
      }
      if (ObjectName.of(entry).kind() == ObjectName.Kind.PAGE) {
        search(log.page(store, entry).stream());
      } else {
        search(log.object(store, entry));
      }
    }
  }

  private void search(RemoteObject object) throws IOException {
    List<Footer.Block> blocks = object.footer().blocks();
    for (int block :
        query.bestFirst(
            IntStream.range(0, blocks.size()).boxed(), each -> blocks.get(each).maxTimestamp())) {
      if (mayImprove(
          blocks.get(block).maxTimestamp(), object.offset(block), object.offset(block + 1))) {
        object.scan(
            store, object.offset(block), block + 1, REQUEST_BYTES, () -> true, this::search);
      }
    }
  }

  private void search(BatchHeader batch, FileWindow bytes) throws IOException {
    if (!mayImprove(batch.maxTimestamp(), batch.baseOffset(), batch.nextOffset())) {
      return;
    }
    try (RecordReader record = RecordReader.of(batch, bytes.recordBytes())) {
      while (record.next()) {
        if (mayImprove(record.timestampMs(), record.offset(), record.offset() + 1)) {
          best = new PartitionLog.Found(record.timestampMs(), record.offset(), EpochHistory.NONE);
        }
      }
    } catch (MalformedBatchException | UnusableCodecException unreadable) {
      throw new IOException(
          "the batch at offset " + batch.baseOffset() + " can't be read", unreadable);
    }
  }

  private boolean mayImprove(long maxTimestamp, long baseOffset, long endOffset) {
    if (!query.mayMatch(maxTimestamp, baseOffset, endOffset)) {
      return false;
    }
    return query.largest && maxTimestamp != best.timestampMs()
        ? maxTimestamp > best.timestampMs()
        : best.offset() < 0 || baseOffset < best.offset();
  }
}
