package barnabas.admin.records;

import barnabas.admin.text.ToolFailure;
import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.record.BoundedRecords;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.wire.ErrorCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The whole batches of one fetch whose format and CRC are right. They end before a bad batch, so
/// only a reader that needs that batch fails.
///
/// @param fromOffset the offset that was fetched; the first batch may begin earlier
/// @param all with markers and aborted transactions
public record CheckedBatches(long fromOffset, CopyAdmin.Fetched response, List<RecordBatch> all) {
  private static final int MAGIC_POSITION = 16;

  /// @throws ToolFailure if the first batch is bad
  public static CheckedBatches of(
      TopicPartition partition, long fromOffset, CopyAdmin.Fetched response) {
    ByteBuffer bytes = response.bytes();
    if (bytes.remaining() > MAGIC_POSITION
        && bytes.get(MAGIC_POSITION) != RecordBatch.CURRENT_MAGIC) {
      throw new ToolFailure(
          "%s: offset %d has message format %d, from before Kafka 0.11, which can't be copied; delete those records, or leave the topic out with --exclude"
              .formatted(partition, bytes.getLong(0), bytes.get(MAGIC_POSITION)));
    }
    List<RecordBatch> batches = new ArrayList<>();
    for (RecordBatch batch : RecordBatches.in(bytes)) {
      if (batch.magic() == RecordBatch.CURRENT_MAGIC && batch.crcIsValid()) {
        batches.add(batch);
      } else if (batches.isEmpty()) {
        throw unreadable(partition, batch, "its checksum is wrong");
      } else {
        break;
      }
    }
    return new CheckedBatches(fromOffset, response, batches);
  }

  /// The batches that a consumer would see, without empty ones.
  public List<RecordBatch> visible() {
    return response.visibleAmong(all);
  }

  /// Where the next fetch continues.
  public long nextOffset() {
    return all.isEmpty() ? fromOffset : Math.max(fromOffset, all.getLast().nextOffset());
  }

  /// Whether an offset among them has no record, as after compaction.
  public boolean hasGap() {
    return !all.isEmpty()
        && all.stream().mapToLong(RecordBatch::recordCount).sum()
            < all.getLast().nextOffset() - Math.min(fromOffset, all.getFirst().baseOffset());
  }

  /// Whether compaction may have removed a tombstone or a marker here, whose earlier records the
  /// reader has. Only the log can tell, since the topic's configs may have changed since then.
  ///
  /// @param knownOffset before it, the reader has read all, or has no record that was deleted
  /// @param purgedOffset asks the leader for [barnabas.wire.OwnTimestamps#PURGED]. It must do so
  ///   after the fetch, and is needed only at a gap
  public boolean mayLackTombstone(long knownOffset, LongSupplier purgedOffset) {
    return hasGap() && purgedOffset.getAsLong() > knownOffset;
  }

  /// Whether an offset from this one on has no record. The first batch may also lack earlier ones.
  public boolean lacksRecordFrom(long offset) {
    long first = Math.max(offset, fromOffset);
    long count = 0;
    for (RecordBatch batch : all) {
      if (batch.baseOffset() >= first) {
        count += batch.recordCount();
      } else if (batch.recordCount() == batch.nextOffset() - batch.baseOffset()) {
        count += Math.max(0, batch.nextOffset() - first);
      } else if (batch.nextOffset() > first) {
        try (var records = new BoundedRecords(batch, 0)) {
          while (records.hasNext()) {
            count += records.next().offset() >= first ? 1 : 0;
          }
        }
      }
    }
    return count < nextOffset() - first;
  }

  public ByteBuffer bytes() {
    return response.bytes().slice(0, all.stream().mapToInt(RecordBatch::sizeInBytes).sum());
  }

  /// Not CORRUPT_MESSAGE, which callers would retry.
  static ToolFailure unreadable(TopicPartition partition, RecordBatch batch, @Nullable String why) {
    return new ToolFailure(
        ErrorCode.INVALID_RECORD,
        "the batch at offset %d of %s can't be read: %s"
            .formatted(batch.baseOffset(), partition, why));
  }
}
