package barnabas.log.journal;

import barnabas.record.BatchHeader;
import barnabas.record.RecordBatches;
import java.nio.ByteBuffer;

/// A frame whose header is intact, and whose batches are not.
///
/// @param endOffset after its last record, or beyond that if the batches' headers are damaged too
public record DamagedFrame(JournalFrame header, long endOffset) {
  /// A batch's header has its number of offsets twice, so one damaged field loses none. If the
  /// batches can't be told apart, each byte counts as a record.
  ///
  /// @param stored the bytes after the frame's header
  static DamagedFrame of(JournalFrame header, ByteBuffer stored) {
    long count = 0;
    int position = 0;
    while (!header.isCompressed()
        && !header.mayBeRemainder()
        && stored.limit() - position >= BatchHeader.HEADER_BYTES
        && RecordBatches.declaredSize(stored, position) > 0
        && RecordBatches.declaredSize(stored, position) <= stored.limit() - position) {
      BatchHeader batch = BatchHeader.headerAt(stored, position);
      count += Math.max(1, Math.max(batch.lastOffsetDelta() + 1L, batch.recordCount()));
      position += batch.sizeInBytes();
    }
    return new DamagedFrame(header, header.baseOffset() + count + header.length() - position);
  }
}
