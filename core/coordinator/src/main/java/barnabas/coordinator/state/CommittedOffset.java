package barnabas.coordinator.state;

import barnabas.wire.Uuid;

/// A group's committed offset for a partition.
///
/// @param offset the next offset to read
/// @param leaderEpoch the leader epoch of the last record read, −1 if unknown
/// @param metadata the consumer's own metadata
/// @param committedMs wall-clock time of the commit
/// @param expiresMs an explicit expiry time, which only old clients set; otherwise −1
/// @param topicId zero if unknown
public record CommittedOffset(
    long offset, int leaderEpoch, String metadata, long committedMs, long expiresMs, Uuid topicId) {

  public static final int UNKNOWN_EPOCH = -1;
  public static final long NOT_BY_ITSELF = -1;
}
