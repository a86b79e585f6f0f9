package barnabas.log.producer;

/// The offset range of one producer's aborted transaction.
///
/// @param lastOffset the offset of the abort marker
public record AbortedTransaction(long producerId, long firstOffset, long lastOffset) {
  private static final long ANY_PRODUCER = -1;

  /// A range with transactional records whose markers may have been lost to corruption.
  static AbortedTransaction inDoubt(long firstOffset, long lastOffset) {
    return new AbortedTransaction(ANY_PRODUCER, firstOffset, lastOffset);
  }

  /// Whether it is unknown which records in this range were aborted.
  public boolean isInDoubt() {
    return producerId == ANY_PRODUCER;
  }
}
