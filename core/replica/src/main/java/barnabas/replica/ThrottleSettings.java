package barnabas.replica;

import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.PartitionState;
import java.util.function.IntPredicate;

/// How this broker's replicas of a topic are throttled, as leaders or as followers (KIP-73).
///
/// @param bytesPerSecond for all throttled replicas of the broker together
/// @param partitions whether a partition's replica is one of those
public record ThrottleSettings(long bytesPerSecond, IntPredicate partitions) {
  /// The rate of what is not throttled.
  public static final long UNLIMITED = Long.MAX_VALUE;

  /// Nothing is throttled.
  public static final ThrottleSettings NONE = new ThrottleSettings(UNLIMITED, _ -> false);

  /// The rate of the copying to a follower outside the ISR.
  ///
  /// @param replica this broker's, at either end
  long rateFor(int followerId, Replica replica, ClusterImage image) {
    return partitions.test(replica.partition().id().partition())
            && !isNeededBack(followerId, replica, image)
        ? bytesPerSecond
        : UNLIMITED;
  }

  /// An old replica that returns does not queue behind a move, nor while writes are refused.
  private static boolean isNeededBack(int followerId, Replica replica, ClusterImage image) {
    PartitionState state = image.partition(replica.id());
    if (state != null && !state.adding().isEmpty()) {
      return !state.adding().contains(followerId);
    }
    return !replica.leadership().hasMinIsr(replica.settings().leader().inSyncReplicasMin());
  }
}
