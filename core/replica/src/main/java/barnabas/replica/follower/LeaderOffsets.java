package barnabas.replica.follower;

import barnabas.replica.schema.Delivery;

/// The leader's offsets, as of the last part of a stream.
///
/// @param everywhere up to where all replicas have the log
record LeaderOffsets(long start, long highWatermark, long everywhere) {
  static LeaderOffsets of(Delivery.Part part) {
    return new LeaderOffsets(
        part.startOffset(), part.highWatermark(), part.fullyReplicatedOffset());
  }
}
