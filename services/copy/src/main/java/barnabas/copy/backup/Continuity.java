package barnabas.copy.backup;

import barnabas.record.Record;
import barnabas.record.RecordBatch;
import java.util.HashMap;
import java.util.Map;

/// Whether a log still has the history of its stored records. Offsets and leader epochs do not show
/// that: a node that was started from an older copy of its folder uses both again.
enum Continuity {
  SAME,
  DIVERGED,
  /// Compaction or retention has removed the records that would tell.
  UNKNOWN;

  private static final int DECOMPRESSED_BYTES_MAX = 1 << 30;

  /// Compares the last stored batch with the log's first batch from its last offset on. Compaction
  /// removes records from a batch, but keeps its range of offsets.
  static Continuity of(RecordBatch stored, RecordBatch present) {
    if (stored.recordCount() == 0
        || present.recordCount() == 0
        || present.baseOffset() >= stored.nextOffset()) {
      return UNKNOWN;
    } else if (stored.baseOffset() != present.baseOffset()
        || stored.nextOffset() != present.nextOffset()) {
      return DIVERGED;
    }
    Map<Long, Record> records = new HashMap<>();
    stored.records(DECOMPRESSED_BYTES_MAX).forEach(each -> records.put(each.offset(), each));
    Continuity found = SAME;
    for (Record record : present.records(DECOMPRESSED_BYTES_MAX)) {
      Record known = records.get(record.offset());
      if (known == null) {
        found = UNKNOWN;
      } else if (!known.equals(record)) {
        return DIVERGED;
      }
    }
    return found;
  }
}
