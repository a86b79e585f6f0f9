package barnabas.replica.leader;

import barnabas.log.file.EpochHistory;
import barnabas.replica.common.Tiers;
import barnabas.replica.schema.Delivery;
import barnabas.replica.schema.Poll;
import org.jspecify.annotations.Nullable;

/// Lets a follower of a tiered partition skip the uploaded records (KIP-1023), and makes it copy
/// them once tiering is switched off.
record TailCopy(Tiers tiers) {
  /// Amends the result of a comparison with the leader's local log.
  ///
  /// @param complete whether the follower has all committed records
  /// @param restartOffset where this leader last made it restart; uploads may have passed that
  ///   since
  Delivery.@Nullable Correction amend(
      Delivery.@Nullable Correction local,
      Poll.Open follower,
      boolean complete,
      long restartOffset) {
    if (!tiers.settings().enabled()) {
      return !complete && lacksStart(follower.startOffset(), follower.lastEpoch())
          ? Delivery.Correction.DEFAULT.withRestartOffset(tiers.log().startOffset())
          : local;
    } else if (!tiers.hasRemoteRecords() || tiers.hasPurgedTail()) {
      return local;
    }
    long tail = tiers.settings().copiesTail() ? tiers.pendingOffset() : tiers.log().startOffset();
    long end = follower.endOffset();
    boolean empty = follower.startOffset() == end && !complete;
    if (empty
        && follower.lastEpoch() == EpochHistory.NONE
        && end >= tiers.log().startOffset()
        && (end == tail || end == restartOffset)) {
      return null;
    }
    boolean restarts =
        local == null
            ? (empty && end < tail) || lacksRemoteEpoch(follower)
            : local.restartOffset() >= 0;
    return restarts ? Delivery.Correction.DEFAULT.withRestartOffset(tail) : local;
  }

  /// Whether a follower has relied on the store for records that this log has, and tiering is now
  /// switched off. A follower with a record from after the last manifest has passed this test
  /// before; its start differs only by retention.
  boolean lacksStart(long startOffset, int lastEpoch) {
    return !tiers.settings().enabled()
        && tiers.pointer().number() > 0
        && tiers.isWhole()
        && startOffset > tiers.startOffset()
        && (tiers.isEnding() || lastEpoch <= tiers.pointer().manifest().leaderEpoch());
  }

  /// A leader that has restarted at the remote end has no epochs that would show this.
  private boolean lacksRemoteEpoch(Poll.Open follower) {
    return follower.lastEpoch() != EpochHistory.NONE
        && follower.lastEpoch() < tiers.pointer().manifest().lastEpoch()
        && follower.endOffset() >= tiers.pointer().endOffset();
  }
}
