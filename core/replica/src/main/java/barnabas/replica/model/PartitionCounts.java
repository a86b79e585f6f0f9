package barnabas.replica.model;

import java.util.List;

/// A partition's counters since it was assigned to this broker process. Owned by the partition's
/// loop.
public final class PartitionCounts {
  private long records;
  private long bytes;
  private long refused;
  private int isrShrinks;
  private int isrExpands;
  private long truncatedRecords;
  private long copiedBytes;

  public void appended(int moreRecords, int moreBytes) {
    records += moreRecords;
    bytes += moreBytes;
  }

  public void refused() {
    refused++;
  }

  public void isrChanged(List<Integer> before, List<Integer> after) {
    isrShrinks += after.containsAll(before) ? 0 : 1;
    isrExpands += before.containsAll(after) ? 0 : 1;
  }

  public void truncated(long moreRecords) {
    truncatedRecords += moreRecords;
  }

  public void copied(int moreBytes) {
    copiedBytes += moreBytes;
  }

  /// The bytes that were appended as leader or follower.
  public long writtenBytes() {
    return bytes + copiedBytes;
  }

  public Reading read() {
    return new Reading(
        records, bytes, refused, isrShrinks, isrExpands, truncatedRecords, copiedBytes);
  }

  /// A snapshot of the counters.
  ///
  /// @param refused appends that failed before anything was written
  /// @param isrShrinks counted while this broker is the leader
  /// @param truncatedRecords offsets that were truncated because the leader did not have them
  /// @param copiedBytes bytes replicated from leaders
  public record Reading(
      long records,
      long bytes,
      long refused,
      long isrShrinks,
      long isrExpands,
      long truncatedRecords,
      long copiedBytes) {}
}
