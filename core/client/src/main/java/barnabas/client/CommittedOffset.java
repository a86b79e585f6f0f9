package barnabas.client;

/// A group's committed offset for a partition.
///
/// @param offset the next offset to read
/// @param leaderEpoch the epoch of the last record read, or -1
/// @param metadata the application's own metadata
public record CommittedOffset(long offset, int leaderEpoch, String metadata) {

  /// An offset without leader epoch or metadata.
  public static CommittedOffset of(long offset) {
    return new CommittedOffset(offset, -1, "");
  }
}
