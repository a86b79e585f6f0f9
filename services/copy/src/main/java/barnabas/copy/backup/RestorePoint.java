package barnabas.copy.backup;

import barnabas.copy.log.Batches;
import barnabas.record.ByteInput;
import barnabas.record.ControlMarker;
import barnabas.record.RecordBatch;
import barnabas.record.RecordReader;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The time up to which a backup is restored. All markers of a transaction have the same timestamp,
/// so it decides alike in all partitions whether a transaction counts.
///
/// @param isChosen whether the user has named a time before the backup's own
/// @param endOffsets caches [#endOffset], which reads packs
record RestorePoint(long timeMs, boolean isChosen, Map<Manifest.StoredPartition, Long> endOffsets) {
  /// The timestamps of different producers are out of order by up to this much.
  private static final long DISORDER_MS = 10_000;

  RestorePoint(long timeMs, boolean isChosen) {
    this(timeMs, isChosen, new ConcurrentHashMap<>());
  }

  /// Whether a marker, or a record of the groups' offsets, counts. Those from before the backup do,
  /// even if a broker's clock was wrong then.
  boolean includes(RecordBatch batch, Manifest.StoredPartition partition) {
    return batch.maxTimestamp() <= timeMs
        || (!isChosen && batch.baseOffset() < partition.settledOffset());
  }

  /// The end of a partition's records: before the first one that is later than a chosen time, but
  /// not before the last transaction that counts.
  long endOffset(Manifest.StoredPartition partition, Repository repository) {
    return isChosen
        ? endOffsets.computeIfAbsent(partition, _ -> findEnd(partition, repository))
        : partition.endOffset();
  }

  private long findEnd(Manifest.StoredPartition partition, Repository repository) {
    long firstLater =
        repository
            .batches(partition.pieces(), each -> each.timestampMaxMs() > timeMs)
            .mapToLong(batch -> firstLater(batch, partition.startOffset()))
            .filter(offset -> offset >= 0)
            .findFirst()
            .orElse(partition.endOffset());
    return repository
        .batches(
            partition.pieces(),
            each -> each.endOffset() > firstLater && each.firstCommitMs() <= timeMs)
        .filter(batch -> ControlMarker.isCommit(batch) && includes(batch, partition))
        .mapToLong(RecordBatch::nextOffset)
        .reduce(Math.max(partition.startOffset(), firstLater), Math::max);
  }

  /// The offset up to which a `read_committed` reader gets the same records as in the original: the
  /// start of the first transaction that was committed there, and does not count.
  long stableOffset(Manifest.StoredPartition partition, Repository repository) {
    long stable = endOffset(partition, repository);
    Set<Long> undoneProducers = new HashSet<>();
    for (Manifest.Piece piece : partition.pieces().reversed()) {
      boolean mayBeUndone =
          piece.firstCommitMs() < Long.MAX_VALUE
              && (isChosen || piece.endOffset() > partition.settledOffset());
      List<RecordBatch> batches =
          mayBeUndone || !undoneProducers.isEmpty()
              ? Batches.in(repository.batches(piece))
              : List.of();
      for (RecordBatch batch : batches.reversed()) {
        if (ControlMarker.isCommit(batch) && !includes(batch, partition)) {
          undoneProducers.add(batch.producerId());
        } else if (batch.isControl()) {
          undoneProducers.remove(batch.producerId());
        } else if (batch.isTransactional() && undoneProducers.contains(batch.producerId())) {
          stable = Math.min(stable, batch.baseOffset());
        }
      }
    }
    return stable;
  }

  /// Whether records up to the chosen time follow one that is much later, and so are left out.
  boolean cutsEarlierRecords(Manifest.StoredPartition partition, long end, Repository repository) {
    List<Manifest.Piece> rest =
        partition.pieces().stream().filter(piece -> piece.endOffset() > end).limit(2).toList();
    boolean passedLater = false;
    for (RecordBatch batch : repository.batches(rest, _ -> true).toList()) {
      if (batch.isControl() || batch.nextOffset() <= end) {
        continue;
      }
      try (RecordReader record = RecordReader.of(batch, ByteInput.of(batch.recordBytes()))) {
        while (record.next()) {
          if (passedLater && record.timestampMs() >= 0 && record.timestampMs() <= timeMs) {
            return true;
          }
          passedLater |= record.offset() >= end && record.timestampMs() > timeMs + DISORDER_MS;
        }
      }
    }
    return false;
  }

  /// -1 if the batch has no such record.
  private long firstLater(RecordBatch batch, long startOffset) {
    if (!batch.isControl() && batch.maxTimestamp() > timeMs) {
      try (RecordReader record = RecordReader.of(batch, ByteInput.of(batch.recordBytes()))) {
        while (record.next()) {
          if (record.offset() >= startOffset && record.timestampMs() > timeMs) {
            return record.offset();
          }
        }
      }
    }
    return -1;
  }
}
