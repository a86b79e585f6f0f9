package barnabas.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.PartitionLog;
import barnabas.log.producer.AbortedTransaction;
import barnabas.record.ControlMarker;
import barnabas.record.RecordBatch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Computes the outcomes of a log's transactions from all batches ever appended.
public final class TransactionModel {
  private final Map<Long, List<RecordBatch>> open = new TreeMap<>();

  /// Base offsets of the batches that `read_committed` may see.
  private final Set<Long> visible = new HashSet<>();

  /// @param highWatermark batches at or behind it don't count
  public TransactionModel(Collection<RecordBatch> batches, long highWatermark) {
    batches.stream().filter(batch -> batch.baseOffset() < highWatermark).forEach(this::take);
  }

  private void take(RecordBatch batch) {
    if (batch.isControl()) {
      List<RecordBatch> ended = open.remove(batch.producerId());
      if (ended != null && commits(batch)) {
        ended.forEach(each -> visible.add(each.baseOffset()));
      }
    } else if (batch.isTransactional()) {
      open.computeIfAbsent(batch.producerId(), _ -> new ArrayList<>()).add(batch);
    } else {
      visible.add(batch.baseOffset());
    }
  }

  public boolean isVisible(RecordBatch batch) {
    return visible.contains(batch.baseOffset());
  }

  /// Records that were deleted may or may not hold the last stable offset at the log's start.
  public void checkStableOffset(PartitionLog log, long highWatermark, String where) {
    long start = log.startOffset();
    long ofAll = highWatermark;
    long ofKept = highWatermark;
    for (RecordBatch batch : open.values().stream().flatMap(List::stream).toList()) {
      ofAll = Math.min(ofAll, batch.baseOffset());
      ofKept = batch.nextOffset() > start ? Math.min(ofKept, batch.baseOffset()) : ofKept;
    }
    assertThat(log.lastStableOffset(highWatermark))
        .as(where)
        .isIn(Math.max(start, ofAll), Math.max(start, ofKept));
  }

  /// The batches of one fetch that a consumer hands out: as KIP-98 has it, it drops a producer's
  /// records from where an aborted transaction begins until it meets an abort marker.
  public static List<RecordBatch> consumed(
      Iterable<RecordBatch> fetched, List<AbortedTransaction> aborted) {
    List<AbortedTransaction> ahead = new ArrayList<>(aborted);
    Set<Long> dropping = new HashSet<>();
    List<RecordBatch> consumed = new ArrayList<>();
    for (RecordBatch batch : fetched) {
      for (Iterator<AbortedTransaction> each = ahead.iterator(); each.hasNext(); ) {
        AbortedTransaction transaction = each.next();
        if (transaction.firstOffset() <= batch.lastOffset()) {
          dropping.add(transaction.producerId());
          each.remove();
        }
      }
      if (batch.isControl()) {
        if (!commits(batch)) {
          dropping.remove(batch.producerId());
        }
      } else if (!batch.isTransactional() || !dropping.contains(batch.producerId())) {
        consumed.add(batch);
      }
    }
    return consumed;
  }

  private static boolean commits(RecordBatch marker) {
    return ControlMarker.in(marker).orElseThrow().committed();
  }
}
