package barnabas.coordinator.state;

import barnabas.wire.Uuid;
import org.jspecify.annotations.Nullable;

/// A group's committed offset for a partition.
///
/// @param offset the next offset to read
/// @param leaderEpoch the leader epoch of the last record read, −1 if unknown
/// @param metadata the consumer's own metadata
/// @param committedMs wall-clock time of the commit
/// @param expiresMs an explicit expiry time, which only old clients set; otherwise −1
/// @param topicId zero if unknown
/// @param skipped how many of the offsets before `offset` the broker has passed for the group,
///   because they have no record to read
public record CommittedOffset(
    long offset,
    int leaderEpoch,
    String metadata,
    long committedMs,
    long expiresMs,
    Uuid topicId,
    int skipped) {

  public static final int UNKNOWN_EPOCH = -1;
  public static final long NOT_BY_ITSELF = -1;

  public CommittedOffset(
      long offset,
      int leaderEpoch,
      String metadata,
      long committedMs,
      long expiresMs,
      Uuid topicId) {
    this(offset, leaderEpoch, metadata, committedMs, expiresMs, topicId, 0);
  }

  /// The same commit at a later offset.
  public CommittedOffset skipTo(long later, int laterEpoch) {
    int all = Math.clamp(skipped + later - offset, 0, Integer.MAX_VALUE);
    return new CommittedOffset(later, laterEpoch, metadata, committedMs, expiresMs, topicId, all);
  }

  /// The commit to store after another one. A consumer that repeats its commit does not undo a
  /// skip.
  public CommittedOffset after(@Nullable CommittedOffset stored) {
    return stored != null && repeats(stored) ? skipTo(stored.offset, stored.leaderEpoch) : this;
  }

  private boolean repeats(CommittedOffset stored) {
    return stored.skipped > 0
        && stored.offset - stored.skipped == offset
        && stored.topicId.equals(topicId);
  }
}
