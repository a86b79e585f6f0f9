package barnabas.quorum;

/// The size limits of the metadata log.
///
/// @param snapshotAfterBytes a log file that has grown by more than this is replaced by a snapshot
///   and a new file
/// @param snapshotAfterEntries the same limit as an entry count; 10 or more
/// @param entryBytesMax the largest entry that may be proposed
/// @param pendingBytesMax the limit on uncommitted bytes; further proposals are rejected
public record QuorumSettings(
    int snapshotAfterBytes, int snapshotAfterEntries, int entryBytesMax, int pendingBytesMax) {

  /// 4 MiB of log replays within half a second on a cold JVM, even if all entries are small. An
  /// entry of 8 MiB can create about 100,000 partitions. Pending entries are written in one piece,
  /// so they take three times their size in memory.
  public static final QuorumSettings DEFAULT =
      new QuorumSettings(4 << 20, 10_000, 8 << 20, 16 << 20);

  public QuorumSettings {
    if (snapshotAfterBytes < 1
        || snapshotAfterEntries < 10
        || entryBytesMax < 1
        || pendingBytesMax < entryBytesMax) {
      throw new IllegalArgumentException(
          "invalid metadata log limits, with snapshotAfterBytes=" + snapshotAfterBytes);
    }
  }
}
