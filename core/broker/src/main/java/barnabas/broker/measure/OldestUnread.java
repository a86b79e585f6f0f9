package barnabas.broker.measure;

import barnabas.broker.shard.Shard;
import barnabas.log.producer.AbortedTransaction;
import barnabas.record.BatchHeader;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.replica.Partition;
import barnabas.replica.model.ReadAnswer;
import barnabas.replica.model.ReadRequest;
import barnabas.wire.Payload;
import barnabas.world.Outcome;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/// The oldest retained record that a group has not read, as far as it is known. Immutable.
///
/// Consumers commit the offset after the last record that they received. Markers, aborted records
/// and unused offsets may follow it, and these do not count as lag.
///
/// @param offset no earlier record is unread
/// @param timestampMs its batch's timestamp; -1 if there is none or it is unknown
/// @param settled whether the record is known to count as lag: a record of an open transaction may
///   still be aborted
public record OldestUnread(long offset, long timestampMs, boolean settled) {

  /// An offset that has not been read yet.
  static OldestUnread at(long offset) {
    return new OldestUnread(offset, -1, false);
  }

  /// Inspects the batch at an offset, reading only its header.
  ///
  /// @param found receives that offset, or the one after the batch if the batch does not count as
  ///   lag; on the shard's loop, possibly before this call returns
  static void find(Shard shard, Partition partition, long offset, Consumer<OldestUnread> found) {
    boolean stable = offset < partition.lastStableOffset();
    partition.read(
        new ReadRequest(offset, -1, -1, 1, stable),
        answer -> {
          Payload records = answer.records();
          if (records.size() < RecordBatch.HEADER_BYTES) {
            records.release();
            found.accept(at(offset));
            return;
          }

          shard
              .logs()
              .load(
                  partition.id(),
                  records,
                  RecordBatch.HEADER_BYTES,
                  Outcome.of(
                      bytes -> found.accept(of(offset, stable, bytes, answer)),
                      _ -> found.accept(at(offset))));
        });
  }

  /// A read passes empty batches, so the batch may begin after the offset.
  private static OldestUnread of(long offset, boolean stable, ByteBuffer head, ReadAnswer answer) {
    if (RecordBatches.declaredSize(head, head.position()) < 0) {
      return new OldestUnread(offset, RecordBatch.firstTimestamp(head), stable);
    }
    BatchHeader batch = BatchHeader.headerAt(head, head.position());

    return counts(batch, answer.aborted())
        ? new OldestUnread(
            Math.max(offset, batch.baseOffset()), RecordBatch.firstTimestamp(head), stable)
        : at(answer.recordsEnd());
  }

  private static boolean counts(BatchHeader batch, List<AbortedTransaction> aborted) {
    return !batch.isControl()
        && batch.recordCount() > 0
        && aborted.stream()
            .noneMatch(
                each ->
                    batch.isTransactional()
                        && each.producerId() == batch.producerId()
                        && each.firstOffset() <= batch.baseOffset()
                        && batch.baseOffset() < each.lastOffset());
  }
}
