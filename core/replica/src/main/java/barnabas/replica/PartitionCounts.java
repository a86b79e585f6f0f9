package barnabas.replica;

import java.util.List;

/// What happened to a partition since this broker came to hold it. Owned by the partition's loop.
public final class PartitionCounts {
  private long records;
  private long bytes;
  private long refused;
  private long isrShrinks;
  private long isrExpands;
  private long truncatedRecords;
  private long copiedBytes;

  void appended(int moreRecords, int moreBytes) {
    records += moreRecords;
    bytes += moreBytes;
  }

  void refused() {
    refused++;
  }

  void isrChanged(List<Integer> before, List<Integer> after) {
    isrShrinks += after.containsAll(before) ? 0 : 1;
    isrExpands += before.containsAll(after) ? 0 : 1;
  }

  void truncated(long moreRecords) {
    truncatedRecords += moreRecords;
  }

  void copied(int moreBytes) {
    copiedBytes += moreBytes;
  }

  /// As they are now.
  public Reading read() {
    return new Reading(
        records, bytes, refused, isrShrinks, isrExpands, truncatedRecords, copiedBytes);
  }

  /// The counts at a moment.
  ///
  /// @param refused appends that were answered with an error before anything was written
  /// @param isrShrinks how often the ISR lost members while this broker led
  /// @param isrExpands how often it gained some
  /// @param truncatedRecords offsets that were cut away because the leader did not have them
  /// @param copiedBytes what came from leaders
  public record Reading(
      long records,
      long bytes,
      long refused,
      long isrShrinks,
      long isrExpands,
      long truncatedRecords,
      long copiedBytes) {}
}
