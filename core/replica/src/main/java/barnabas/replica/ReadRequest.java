package barnabas.replica;

import java.util.List;

/// Where somebody wants to read from.
///
/// @param offset the first offset wanted
/// @param leaderEpoch what the reader takes for the leader's epoch, or -1
/// @param lastFetchedEpoch the epoch of the last batch that the reader has, or -1
/// @param bytesMax how much at most; a first batch that is larger comes whole
/// @param readCommitted whether to stop at the last stable offset and name aborted transactions
/// @param nearBrokers those in the reader's rack, where followers may serve it too (KIP-392)
public record ReadRequest(
    long offset,
    int leaderEpoch,
    int lastFetchedEpoch,
    int bytesMax,
    boolean readCommitted,
    List<Integer> nearBrokers) {
  /// A read that only the leader serves.
  public ReadRequest(
      long offset, int leaderEpoch, int lastFetchedEpoch, int bytesMax, boolean readCommitted) {
    this(offset, leaderEpoch, lastFetchedEpoch, bytesMax, readCommitted, List.of());
  }

  /// The same, up to the high watermark.
  public ReadRequest(long offset, int leaderEpoch, int lastFetchedEpoch, int bytesMax) {
    this(offset, leaderEpoch, lastFetchedEpoch, bytesMax, false);
  }
}
