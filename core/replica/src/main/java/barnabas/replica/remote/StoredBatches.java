package barnabas.replica.remote;

import barnabas.log.producer.AbortedTransaction;
import barnabas.record.BatchHeader;
import barnabas.record.MalformedBatchException;
import barnabas.record.UnusableCodecException;
import barnabas.replica.schema.Manifest;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/// Reads an object's batches for compaction, and determines which were aborted. Owned by its store
/// task.
final class StoredBatches {
  private final ObjectStore store;
  private final RemoteObject object;
  private final long endOffset;
  private final int requestBytes;
  private final TreeSet<AbortedTransaction> aborted =
      new TreeSet<>(
          Comparator.comparingLong(AbortedTransaction::producerId)
              .thenComparingLong(AbortedTransaction::firstOffset)
              .thenComparingLong(AbortedTransaction::lastOffset));

  StoredBatches(ManifestDraft draft, Manifest.Entry entry, RemoteCompaction.Limits limits)
      throws IOException {
    this.store = draft.store;
    this.object = draft.base.object(store, entry);
    this.endOffset = entry.endOffset();
    this.requestBytes = limits.requestBytes();
    aborted.addAll(abortedFrom(0));
    if (aborted.stream().anyMatch(AbortedTransaction::isInDoubt)) {
      throw new IOException("the transaction markers of " + object.path() + " may be lost");
    }
  }

  /// Passes the batches that end after an offset to a visitor, while more are wanted.
  void scan(long offset, BooleanSupplier more, RemoteObject.Visitor visitor) throws IOException {
    try {
      object.scan(
          store,
          offset,
          object.blockCount(),
          requestBytes,
          more,
          (batch, window) -> {
            if (more.getAsBoolean()) {
              visitor.batch(batch, window);
            }
          });
    } catch (MalformedBatchException | UnusableCodecException unreadable) {
      throw new IOException(
          "a batch of " + object.path() + " can't be read: " + unreadable.getMessage(), unreadable);
    }
  }

  boolean isAborted(BatchHeader batch) {
    long offset = Math.max(batch.baseOffset(), object.offset(0));
    return batch.isTransactional()
        && !batch.isControl()
        && aborted.floor(new AbortedTransaction(batch.producerId(), offset, Long.MAX_VALUE))
            instanceof AbortedTransaction before
        && before.producerId() == batch.producerId()
        && before.lastOffset() > offset;
  }

  List<AbortedTransaction> abortedFrom(long offset) {
    return offset < endOffset ? object.aborted(offset, endOffset) : List.of();
  }
}
