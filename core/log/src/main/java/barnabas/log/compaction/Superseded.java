package barnabas.log.compaction;

import barnabas.record.BatchHeader;
import barnabas.record.RecordReader;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Determines whether a record has a later record with the same key. For use inside the tasks of
/// one compaction pass, which must query in offset order.
interface Superseded {

  /// Records at or after this offset were not examined, and stay unchanged.
  long mappedTo();

  /// The number of keys examined.
  long keys();

  /// The batches from the cursor on that are known to have only superseded or aborted records; null
  /// if there are none.
  default BatchRuns.@Nullable Run runAt(BatchCursor cursor) {
    return null;
  }

  /// Prepares for the records of a batch.
  void prepare(BatchHeader batch) throws IOException;

  /// Whether a later record before [#mappedTo] has the same key.
  ///
  /// @param record one with a key, which was not read yet
  boolean isSuperseded(RecordReader record);
}
