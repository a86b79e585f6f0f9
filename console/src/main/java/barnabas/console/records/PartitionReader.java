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
}
