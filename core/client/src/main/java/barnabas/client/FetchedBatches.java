package barnabas.client;

import barnabas.record.BoundedRecords;
import barnabas.record.Compression;
import barnabas.record.MalformedBatchException;
import barnabas.record.Record;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.wire.FetchResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What was fetched of a partition and not handed over yet. Each batch is decompressed when its
/// turn comes: a small answer may hold a hundred times its size. Owned by the partition's position.
final class FetchedBatches {

  /// How far a batch may be decompressed.
  private static final int DECOMPRESSED_BYTES_MAX = 1 << 30;

  /// With a limit for records, so much is handed over at a time, and one record more.
  private static final int PORTION_BYTES = 1 << 20;

  /// Uncompressed batches up to this size are not worth reading in portions.
  private static final int PLAIN_BYTES_MAX = 128 << 10;

  private final ConsumerSettings settings;
  private final Iterator<RecordBatch> batches;
  private final AbortedTransactions aborted;
  private final int bytes;

  /// A batch that has been handed over in part.
  private @Nullable Open open;

  FetchedBatches(
      ConsumerSettings settings,
      ByteBuffer bytes,
      @Nullable List<FetchResponse.AbortedTransaction> aborted) {
    this.settings = settings;
    this.bytes = bytes.remaining();
    this.batches = RecordBatches.in(bytes).iterator();
    this.aborted = new AbortedTransactions(aborted == null ? List.of() : aborted);
  }

  /// The size as fetched.
  int bytes() {
    return bytes;
  }

  boolean hasNext() {
    return open != null || batches.hasNext();
  }

  /// Whether it must be closed.
  boolean isOpen() {
    return open != null;
  }

  void close() {
    Open closing = open;
    open = null;
    if (closing != null) {
      closing.records.close();
    }
  }

  /// Takes the next batch, or the next part of a large one.
  ///
  /// @param from earlier records are left out
  /// @param recordBytesMax see [ConsumerListener#recordBytesMax]
  /// @throws MalformedBatchException if it is damaged
  /// @throws barnabas.record.UnusableCodecException if it can't be decompressed here
  Portion next(long from, int recordBytesMax) {
    if (open != null) {
      return nextPart(open, from);
    }
    RecordBatch batch = batches.next();
    if (settings.checkCrcs() && !batch.crcIsValid()) {
      throw new MalformedBatchException("the batch at " + batch.baseOffset() + " fails its CRC");
    }
    boolean visible = settings.readCommitted() ? aborted.visible(batch) : !batch.isControl();
    List<Record> records = new ArrayList<>();
    if (visible && batch.nextOffset() > from) {
      if (recordBytesMax > 0
          && (batch.compression() != Compression.NONE
              || batch.sizeInBytes() > Math.min(PLAIN_BYTES_MAX, recordBytesMax))) {
        open = new Open(new BoundedRecords(batch, recordBytesMax), batch.nextOffset());
        return nextPart(open, from);
      }
      for (Record record : batch.records(DECOMPRESSED_BYTES_MAX)) {
        if (record.offset() >= from) {
          records.add(record);
        }
      }
    }
    return new Portion(records, Math.max(from, batch.nextOffset()), 0);
  }

  private Portion nextPart(Open batch, long from) {
    List<Record> records = new ArrayList<>();
    long nextOffset = from;
    long startBytes = batch.records.heapBytes();
    while (batch.records.hasNext() && batch.records.heapBytes() < startBytes + PORTION_BYTES) {
      Record record = batch.records.next();
      if (record.offset() >= from) {
        records.add(record);
        nextOffset = record.offset() + 1;
      }
    }
    long copiedBytes = batch.records.heapBytes() - startBytes;
    if (batch.records.hasNext()) {
      return new Portion(records, nextOffset, copiedBytes);
    }
    close();
    return new Portion(records, Math.max(from, batch.nextOffset), copiedBytes);
  }

  private record Open(BoundedRecords records, long nextOffset) {}

  /// The records that are for the reader, and the offset at which it goes on.
  ///
  /// @param copiedBytes heap that a batch in parts has taken besides the fetched bytes
  record Portion(List<Record> records, long nextOffset, long copiedBytes) {}
}
