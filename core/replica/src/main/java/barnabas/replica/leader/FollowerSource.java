package barnabas.replica.leader;

import barnabas.log.PartitionLog;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.common.ReplicationContext;
import barnabas.replica.schema.Delivery;
import barnabas.replica.sender.StreamSource;
import barnabas.wire.Payload;
import barnabas.world.Invariant;

/// Connects one follower's replication stream to its leader. Owned by the partition's loop.
record FollowerSource(
    LocalReplica replica,
    PartitionLog log,
    CommitTracker commits,
    ReplicationContext context,
    IsrPolicy isr,
    Followers followers,
    FollowerState follower)
    implements StreamSource {
  @Override
  public boolean isAwaited() {
    return follower.isAwaited();
  }

  @Override
  public Delivery.Part part(long stream, int batchEpoch, Payload records) {
    return new Delivery.Part(
        stream,
        replica.startOffset(log),
        commits.highWatermark(),
        log.endOffset(),
        // Even a follower with stale configs must keep the tombstones of a tiered log.
        replica.settings().tier().enabled() ? 0 : followers.fullyReplicatedOffset(),
        followers.purgedOffset(),
        batchEpoch,
        records,
        !follower.isAwaited() && context.isBusy(),
        log.prefixVersion());
  }

  @Override
  public void reported(long startOffset, long safeOffset, boolean lacksSpace) {
    Invariant.ordered(
        safeOffset, log.endOffset(), "a follower must not be ahead of its leader", log.id());
    follower.reported(startOffset, safeOffset, lacksSpace);
    isr.consider(follower);
    commits.advance();
  }

  /// Committed records are repaired from another replica. Uncommitted ones would block the high
  /// watermark forever, so the leader resigns.
  @Override
  public void readFailed(long offset) {
    if (offset >= commits.highWatermark()) {
      replica.degrade("records can't be read for followers");
    }
  }

  @Override
  public void linkLost(int silentTicks) {
    follower.linkLost(silentTicks);
  }

  @Override
  public void ended() {
    follower.streamEnded();
    replica.requestHealthCheck();
  }
}
