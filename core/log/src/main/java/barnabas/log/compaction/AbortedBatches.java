package barnabas.log.compaction;

import barnabas.log.file.LogId;
import barnabas.log.producer.AbortedIndex;
import barnabas.log.producer.AbortedTransaction;
import barnabas.record.BatchHeader;
import barnabas.world.Folder;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/// Determines which batches were aborted during a compaction pass, keeping one page of the index in
/// memory at a time. For use inside the tasks of that pass.
final class AbortedBatches {
  private final LogId log;
  private final AbortedIndex index;

  /// The transactions that reach into the offsets from `from` to before `to`.
  private final TreeSet<AbortedTransaction> near =
      new TreeSet<>(
          Comparator.comparingLong(AbortedTransaction::producerId)
              .thenComparingLong(AbortedTransaction::firstOffset));

  private List<AbortedTransaction> doubts = List.of();
  private long from;
  private long to;

  AbortedBatches(LogId log, AbortedIndex index) {
    this.log = log;
    this.index = index;
  }

  /// @param batch a batch before the last stable offset
  /// @throws SegmentDamaged if the outcome of its transaction is unknown
  boolean has(Folder folder, BatchHeader batch) throws IOException {
    if (!batch.isTransactional() || batch.isControl()) {
      return false;
    }
    long offset = batch.baseOffset();
    if (offset < from || offset >= to) {
      load(folder, offset);
    }
    for (AbortedTransaction doubt : doubts) {
      if (doubt.firstOffset() <= offset && offset <= doubt.lastOffset()) {
        throw new SegmentDamaged(
            "the transaction marker for the batch at offset " + offset + " may be lost");
      }
    }
    AbortedTransaction before =
        near.floor(new AbortedTransaction(batch.producerId(), offset, offset));
    return before != null
        && before.producerId() == batch.producerId()
        && before.lastOffset() > offset;
  }

  /// Whether the log still needs all the files that this reads.
  boolean isPartOf(AbortedIndex now) {
    return now.files().containsAll(index.files());
  }

  private void load(Folder folder, long offset) throws IOException {
    long end = index.searchEnd(offset);
    List<AbortedTransaction> found = index.find(folder, log, offset, end);
    near.clear();
    near.addAll(found);
    doubts = found.stream().filter(AbortedTransaction::isInDoubt).toList();
    from = offset;
    to = end;
  }
}
