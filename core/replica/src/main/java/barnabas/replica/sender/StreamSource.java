package barnabas.replica.sender;

import barnabas.log.PartitionLog;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.schema.Delivery;
import barnabas.wire.Payload;

/// The leader's side of one [SenderStream]: provides the records and receives the follower's
/// progress. Used on the partition's loop.
public interface StreamSource {
  LocalReplica replica();

  PartitionLog log();

  /// Whether the high watermark waits for this follower.
  boolean isAwaited();

  /// Adds the leader's current offsets to records that were read.
  Delivery.Part part(long stream, int batchEpoch, Payload records);

  /// @param lacksSpace whether the follower's disk is nearly full
  void reported(long startOffset, long safeOffset, boolean lacksSpace);

  void readFailed(long offset);

  /// Called before [#ended] if the link is lost.
  void linkLost(int silentTicks);

  void ended();
}
