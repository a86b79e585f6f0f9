package barnabas.broker.share;

import barnabas.log.producer.AbortedTransaction;
import barnabas.record.Compression;
import barnabas.record.IndexedBatch;
import barnabas.record.MalformedBatchException;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.record.UnusableCodecException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The indexed batches of one read from the log. Immutable.
///
/// @param firstOffset the first offset that it covers
/// @param endOffset the offset after the last
/// @param batches without control batches and, if it is `committed`, without aborted ones
/// @param keyed whether its keys are hashed
record Chunk(
    long firstOffset,
    long endOffset,
    List<IndexedBatch> batches,
    Kind kind,
    boolean committed,
    boolean keyed,
    long heapBytes) {
  private static final int HEAP_BYTES_MAX = 2 << 20;

  /// The purpose of a chunk's read.
  enum Kind {
    /// Records that are looked at for the first time. It has their due times.
    AHEAD,
    /// Records that have waited.
    AGAIN,
    /// Copies of the records of one batch that are due soon.
    PARTIAL
  }

  /// The result of indexing, on any thread.
  ///
  /// @param fault null unless the first batch can't be read
  record Indexed(@Nullable Chunk chunk, @Nullable String fault) {}

  static Indexed of(
      ByteBuffer bytes,
      long offset,
      List<AbortedTransaction> aborted,
      Kind kind,
      boolean committed,
      boolean keyed) {
    List<IndexedBatch> batches = new ArrayList<>();
    long firstOffset = offset;
    long endOffset = offset;
    long heapBytes = bytes.capacity();
    String fault = "the read has no whole batch";
    try {
      for (RecordBatch batch : RecordBatches.in(bytes)) {
        // A part of a batch is sent with a new checksum, which must not cover damaged bytes.
        if (!batch.crcIsValid()) {
          throw new MalformedBatchException("its checksum is wrong");
        }
        long batchEnd = batch.nextOffset();
        if (!batch.isControl() && !isAborted(batch, aborted)) {
          var indexed = new IndexedBatch(batch, offset, keyed, kind == Kind.AHEAD);
          batches.add(indexed);
          heapBytes += indexed.heapBytes() - batch.sizeInBytes();
          firstOffset = Math.min(firstOffset, indexed.firstOffset());
          batchEnd = indexed.endOffset();
        }
        endOffset = batchEnd;
        if (heapBytes > HEAP_BYTES_MAX || batchEnd < batch.nextOffset()) {
          break;
        }
      }
    } catch (MalformedBatchException | UnusableCodecException e) {
      fault = e.getMessage();
    }
    return endOffset > offset
        ? new Indexed(
            new Chunk(firstOffset, endOffset, batches, kind, committed, keyed, heapBytes), null)
        : new Indexed(null, fault);
  }

  /// Whether indexing these batches would decompress one.
  static boolean hasCompressed(ByteBuffer bytes) {
    for (RecordBatch batch : RecordBatches.in(bytes)) {
      if (batch.compressionId() != Compression.NONE.id()) {
        return true;
      }
    }
    return false;
  }

  /// A chunk with only a part of a batch.
  static Chunk partial(IndexedBatch whole, IndexedBatch part, long heapBytes) {
    return new Chunk(
        whole.firstOffset(),
        whole.endOffset(),
        List.of(part),
        Kind.PARTIAL,
        false,
        false,
        heapBytes);
  }

  /// The first batch that ends after an offset; null if there is none.
  @Nullable IndexedBatch batchFrom(long offset) {
    int low = 0;
    for (int high = batches.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (batches.get(middle).endOffset() > offset) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low < batches.size() ? batches.get(low) : null;
  }

  /// The batch that has a record at this offset; null if compaction has removed it, or a partial
  /// chunk lacks it.
  @Nullable IndexedBatch batchOf(long offset) {
    IndexedBatch batch = batchFrom(offset);
    return batch != null && batch.has(offset) ? batch : null;
  }

  private static boolean isAborted(RecordBatch batch, List<AbortedTransaction> aborted) {
    for (int i = 0; batch.isTransactional() && i < aborted.size(); i++) {
      AbortedTransaction each = aborted.get(i);
      if (batch.baseOffset() >= each.firstOffset() && batch.baseOffset() <= each.lastOffset()) {
        if (each.isInDoubt()) {
          throw new MalformedBatchException("its transaction's marker is lost");
        } else if (each.producerId() == batch.producerId()) {
          return true;
        }
      }
    }
    return false;
  }
}
