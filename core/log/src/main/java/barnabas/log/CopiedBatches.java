package barnabas.log;

import barnabas.log.file.SegmentFacts;
import barnabas.record.BatchFilter;
import barnabas.record.BatchHeader;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks and divides batches that come from another replica, whose segments and compaction may
/// differ.
public final class CopiedBatches {
  private CopiedBatches() {}

  /// Why batches can't continue a log; null if they can.
  ///
  /// @param endOffset where the log ends
  /// @param latestEpoch the leader epoch of its last batch
  public static @Nullable Refusal fault(ByteBuffer batches, long endOffset, int latestEpoch) {
    long next = endOffset;
    int epoch = latestEpoch;
    RecordBatches.Cursor cursor = RecordBatches.in(batches).iterator();
    while (cursor.hasNext()) {
      RecordBatch batch = cursor.next();
      if (!isSound(batch)) {
        return corrupt(next, "is damaged");
      }
      boolean overlaps =
          next == endOffset && batch.baseOffset() < next && batch.nextOffset() > next;
      if (overlaps && !BatchFilter.isPlaceholder(batch)) {
        return new Refusal(
            ErrorCode.OFFSET_OUT_OF_RANGE,
            "offset " + next + " lies inside the batch at " + batch.baseOffset());
      }
      if (!overlaps && batch.baseOffset() != next) {
        return corrupt(next, "begins at " + batch.baseOffset());
      }
      if (batch.partitionLeaderEpoch() < epoch) {
        return corrupt(
            next, "has leader epoch " + batch.partitionLeaderEpoch() + " behind " + epoch);
      }
      next = batch.nextOffset();
      epoch = batch.partitionLeaderEpoch();
    }
    return cursor.tail() == RecordBatches.Tail.NONE ? null : corrupt(next, "is not whole");
  }

  private static boolean isSound(RecordBatch batch) {
    return batch.magic() == BatchHeader.CURRENT_MAGIC
        && batch.lastOffsetDelta() >= 0
        && batch.crcIsValid();
  }

  private static Refusal corrupt(long offset, String what) {
    return new Refusal(ErrorCode.CORRUPT_MESSAGE, "the batch for offset " + offset + " " + what);
  }

  /// Divides faultless batches where a new segment has to begin. A batch that is larger than a
  /// segment gets one of its own.
  static List<ByteBuffer> pieces(ByteBuffer batches, SegmentFacts active, int segmentBytes) {
    List<ByteBuffer> pieces = new ArrayList<>(1);
    long segmentBase = active.baseOffset();
    long filled = active.size();
    int from = batches.position();
    int to = from;
    for (RecordBatch batch : RecordBatches.in(batches)) {
      int size = batch.sizeInBytes();
      if (batch.baseOffset() < active.nextOffset()) {
        pieces.add(within(batch, active.nextOffset(), batch.nextOffset()).bytes());
        from += size;
      } else if (filled + size > segmentBytes
          || batch.nextOffset() - segmentBase > Integer.MAX_VALUE) {
        if (to > from) {
          pieces.add(batches.slice(from, to - from));
        }
        from = to;
        filled = 0;
        segmentBase = batch.baseOffset();
      }
      filled += size;
      to += size;
    }
    if (to > from) {
      pieces.add(batches.slice(from, to - from));
    }
    return pieces;
  }

  /// The part of a placeholder that stands for the offsets from `from` to before `to`.
  public static RecordBatch within(BatchHeader placeholder, long from, long to) {
    return BatchFilter.placeholder(
        from, to - 1, placeholder.partitionLeaderEpoch(), placeholder.maxTimestamp());
  }
}
