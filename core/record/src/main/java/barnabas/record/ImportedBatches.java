package barnabas.record;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Validated batches of another log, which may have gaps between their offsets. The broker that
/// accepted their records has checked those, so only checksums, headers and markers are checked.
///
/// @param bytes whole batches in the order of their offsets
/// @param producerIdMax -1 if no batch has a producer
public record ImportedBatches(ByteBuffer bytes, long producerIdMax) {
  /// Leaves half of the offsets and producer ids for later use.
  private static final long NUMBER_MAX = Long.MAX_VALUE / 2;

  /// @throws MalformedBatchException with the batch's offset and its fault
  public static ImportedBatches of(ByteBuffer bytes) {
    long nextOffset = 0;
    long producerIdMax = RecordBatch.NONE;
    RecordBatches.Cursor cursor = RecordBatches.in(bytes).iterator();
    while (cursor.hasNext()) {
      RecordBatch batch = cursor.next();
      String fault = fault(batch, nextOffset);
      if (fault != null) {
        throw new MalformedBatchException(
            "the batch at offset " + batch.baseOffset() + " " + fault);
      }
      nextOffset = batch.nextOffset();
      producerIdMax = Math.max(producerIdMax, batch.producerId());
    }
    if (cursor.tail() != RecordBatches.Tail.NONE) {
      throw new MalformedBatchException("the batch after offset " + nextOffset + " is not whole");
    }
    return new ImportedBatches(bytes, producerIdMax);
  }

  private static @Nullable String fault(RecordBatch batch, long nextOffset) {
    if (batch.magic() != RecordBatch.CURRENT_MAGIC) {
      return "has message format " + batch.magic();
    } else if (!batch.crcIsValid()) {
      return "has a wrong checksum";
    } else if (batch.baseOffset() < nextOffset || batch.baseOffset() > NUMBER_MAX) {
      return "is out of order";
    } else if (batch.lastOffsetDelta() < 0
        || batch.lastOffsetDelta() == Integer.MAX_VALUE
        || batch.recordCount() < 0
        || batch.recordCount() > batch.lastOffsetDelta() + 1) {
      return "has an invalid record count";
    } else if (batch.compressionId() >= Compression.values().length) {
      return "has an unknown compression type";
    }
    boolean needsProducer = batch.isTransactional() || batch.isControl();
    if (batch.producerId() < (needsProducer ? 0 : RecordBatch.NONE)
        || batch.producerId() > NUMBER_MAX) {
      return "has an invalid producer id";
    }
    return batch.isControl() ? markerFault(batch) : null;
  }

  private static @Nullable String markerFault(RecordBatch batch) {
    if (batch.compression() != Compression.NONE) {
      return "is a compressed marker";
    }
    try {
      var _ = ControlMarker.in(batch);
      return null;
    } catch (MalformedBatchException e) {
      return "is an invalid marker: " + e.getMessage();
    }
  }
}
