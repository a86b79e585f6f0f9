package barnabas.console.records;

import barnabas.admin.records.CheckedBatches;
import barnabas.admin.records.PartitionCursor;
import barnabas.record.Record;
import barnabas.record.RecordBatch;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Reads the records of one partition through the Kafka protocol. Owned by one request.
///
/// @param recordBytesMax a larger record is shown without its value
record PartitionReader(PartitionCursor.Source source, int recordBytesMax) {
  private static final int PROBE_BYTES = 32 << 10;

  /// The result of one fetch.
  ///
  /// @param nextOffset where the next one continues
  /// @param timestampMs that of the last visible batch; -1 if there was none
  record Progress(long nextOffset, long bytes, long timestampMs) {}

  /// Fetches once, and visits the records from `from` to before `until`. A visited record is valid
  /// until the next fetch.
  Progress read(
      long from,
      long until,
      int bytesMax,
      Predicate<RecordBatch> wanted,
      Consumer<Record> visitor) {
    var cursor = new PartitionCursor(source, from, until);
    CheckedBatches batches = cursor.next(bytesMax);
    Predicate<Record> visitsAll =
        record -> {
          visitor.accept(record);
          return true;
        };
    long timestampMs = -1;
    for (RecordBatch batch : batches.visible()) {
      if (batch.baseOffset() < until) {
        timestampMs = batch.maxTimestamp();
        if (wanted.test(batch)) {
          cursor.visit(batch, recordBytesMax, visitsAll);
        }
      }
    }
    long bytes =
        batches.all().stream()
            .filter(batch -> batch.baseOffset() < until)
            .mapToLong(RecordBatch::sizeInBytes)
            .sum();
    return new Progress(cursor.offset(), bytes, timestampMs);
  }

  /// The offset after the last record up to a time. It bisects, so it tolerates single timestamps
  /// that are too late, but not a log without any order.
  ///
  /// @param firstLater the first offset with a later timestamp
  long afterLast(long timeMs, long firstLater, long end) {
    long low = firstLater;
    for (long high = end, probe = low; low < high; probe = (low + high) >>> 1) {
      long[] found = {-1};
      read(
          probe,
          high,
          PROBE_BYTES,
          _ -> true,
          record -> found[0] = record.timestampMs() <= timeMs ? record.offset() : found[0]);
      if (found[0] < 0) {
        high = probe;
      } else {
        low = found[0] + 1;
      }
    }
    return low;
  }
}
