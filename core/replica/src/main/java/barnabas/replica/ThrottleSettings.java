package barnabas.replica;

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
}
