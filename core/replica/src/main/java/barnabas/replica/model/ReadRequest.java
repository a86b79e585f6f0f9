package barnabas.replica.model;

import barnabas.log.file.ReadPlan.Purpose;
import java.util.List;

/// A consumer's fetch from one partition.
///
/// @param leaderEpoch the consumer's current leader epoch, or -1
/// @param lastFetchedEpoch the epoch of the consumer's last batch, or -1
/// @param bytesMax the size limit; a larger first batch is returned whole
/// @param readCommitted whether to stop at the last stable offset and list aborted transactions
/// @param nearBrokers the brokers in the consumer's rack, whose followers may serve it (KIP-392)
/// @param purpose says whether the records may be left out
public record ReadRequest(
    long offset,
    int leaderEpoch,
    int lastFetchedEpoch,
    int bytesMax,
    boolean readCommitted,
    List<Integer> nearBrokers,
    Purpose purpose) {
  /// A read whose records are never left out.
  public ReadRequest(
      long offset,
      int leaderEpoch,
      int lastFetchedEpoch,
      int bytesMax,
      boolean readCommitted,
      List<Integer> nearBrokers) {
    this(
        offset, leaderEpoch, lastFetchedEpoch, bytesMax, readCommitted, nearBrokers, Purpose.OTHER);
  }

  /// A read that only the leader serves.
  public ReadRequest(
      long offset, int leaderEpoch, int lastFetchedEpoch, int bytesMax, boolean readCommitted) {
    this(offset, leaderEpoch, lastFetchedEpoch, bytesMax, readCommitted, List.of());
  }

  /// The same, up to the high watermark.
  public ReadRequest(long offset, int leaderEpoch, int lastFetchedEpoch, int bytesMax) {
    this(offset, leaderEpoch, lastFetchedEpoch, bytesMax, false);
  }

  public ReadRequest with(Purpose other) {
    return new ReadRequest(
        offset, leaderEpoch, lastFetchedEpoch, bytesMax, readCommitted, nearBrokers, other);
  }
}
