package barnabas.replica.model;

import barnabas.record.ImportedBatches;

/// A request to append batches of another log with their offsets. Repeating it changes nothing.
///
/// @param offset the log must end here or later; later offsets without a batch have no records
/// @param logStartOffset the other log's start, which this log follows
/// @param batches modified in place, and in use until the request has succeeded
/// @param standbyEpoch that of the standby command which has sent it; -1 for any other sender
public record ImportRequest(
    long offset, long logStartOffset, ImportedBatches batches, int standbyEpoch) {

  /// Whether it changes nothing. Its answer is the log's end, once earlier writers are refused.
  public boolean isEmpty() {
    return logStartOffset == 0 && !batches.bytes().hasRemaining();
  }
}
