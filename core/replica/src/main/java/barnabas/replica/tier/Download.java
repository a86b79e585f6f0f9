package barnabas.replica.tier;

import barnabas.log.ReadResult;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.replica.common.RemoteReads;
import barnabas.replica.remote.RemoteObject;
import barnabas.wire.Payload;
import barnabas.world.Invariant;
import java.nio.ByteBuffer;

/// Consecutive blocks of one object, in memory or on their way there. Owned by the partition's
/// loop.
final class Download {
  final RemoteReader reader;
  final RemoteObject object;
  final int firstBlock;
  final ByteBuffer memory;

  /// See [DownloadMemory].
  final boolean large;

  int endBlock;
  boolean arrived;
  long arrivedNanos;

  /// Whether a reader has got its last batch.
  boolean consumed;

  /// The payloads that use the memory.
  int leases;

  Download(
      RemoteReader reader,
      RemoteObject object,
      int firstBlock,
      int endBlock,
      ByteBuffer memory,
      boolean large) {
    this.large = large;
    this.reader = reader;
    this.object = object;
    this.firstBlock = firstBlock;
    this.endBlock = endBlock;
    this.memory = memory;
  }

  long baseOffset() {
    return object.offset(firstBlock);
  }

  long endOffset() {
    return object.offset(endBlock);
  }

  int bytes() {
    return position(endBlock);
  }

  /// Leases at least the batch with an offset.
  ReadResult.Batches read(long offset, int bytesMax, RemoteReads.Lease released) {
    int from = position(object.holding(offset));
    int size = 0;
    long nextOffset = offset;
    boolean hasRecords = false;
    for (RecordBatch batch : RecordBatches.in(memory.slice(from, bytes() - from))) {
      if (batch.nextOffset() <= offset) {
        from += batch.sizeInBytes();
      } else if (size == 0 || size + batch.sizeInBytes() <= bytesMax) {
        size += batch.sizeInBytes();
        nextOffset = batch.nextOffset();
        hasRecords |= batch.recordCount() > 0;
      } else {
        break;
      }
    }
    Invariant.ordered(
        offset + 1, nextOffset, "a checked block must have its offsets", object.path());
    consumed |= nextOffset == endOffset();
    leases++;
    return new ReadResult.Batches(
        Payload.of(memory.slice(from, size), released), nextOffset, hasRecords);
  }

  private int position(int block) {
    return object.position(block) - object.position(firstBlock);
  }
}
