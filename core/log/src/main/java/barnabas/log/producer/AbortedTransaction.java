package barnabas.log.producer;

/// The offsets between which a producer's records were aborted.
///
/// @param lastOffset that of the marker
public record AbortedTransaction(long producerId, long firstOffset, long lastOffset) {
  private static final long ANY_PRODUCER = -1;

  /// Offsets with records of transactions whose markers may have been in a damaged part of the log.
  static AbortedTransaction inDoubt(long firstOffset, long lastOffset) {
    return new AbortedTransaction(ANY_PRODUCER, firstOffset, lastOffset);
  }

  /// Whether nobody knows which records between these offsets were aborted.
  public boolean isInDoubt() {
    return producerId == ANY_PRODUCER;
  }
}
