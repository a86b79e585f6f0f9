package barnabas.replica.tier;

import barnabas.metadata.command.AlterRemoteLogs;
import barnabas.metadata.command.Command;
import barnabas.metadata.command.ResignFromIsr;
import barnabas.metadata.image.Features;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.common.Tiers;
import barnabas.replica.model.ReplicaStarts;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Leads the partitions of one loop from "tiering is switched off" to "the objects may be dropped".
/// Owned by that loop.
///
/// The operator has agreed to lose the records that no replica has on its disk. So the leader
/// raises the log start offset to the earliest local log, and the replicas that begin later copy
/// what they lack. That deletion happens **once**, and the pointer records that it has. Suppose
/// that broker 1 has offsets from 0 on and broker 2 from 100 on, and that broker 1 loses its disk
/// before broker 2 has copied. A second deletion would lose offsets 0 to 99, which the store still
/// has. Instead they stay readable from there, and [#problem] tells the operator.
final class TieringEnd {
  private final TierContext context;
  private final Map<LocalReplica, Leader> leaders = new HashMap<>();

  TieringEnd(TierContext context) {
    this.context = context;
  }

  /// Sends the next request that a replica needs, unless one is in flight.
  void check(LocalReplica replica, Tiers tiers) {
    if (!replica.isLeading()
        || !tiers.isEnding()
        || !(context.table().reviewStarts(replica) instanceof ReplicaStarts starts)) {
      forget(replica);
      return;
    }
    Leader leader = leaders.computeIfAbsent(replica, _ -> new Leader(tiers.log().startOffset()));
    leader.starts = starts;
    if (!leader.waiting
        && mayRequest()
        && next(replica, tiers, leader, starts) instanceof Command.WithVerdict request) {
      leader.waiting = true;
      context.host().submit(request, PointerRequests.TIMEOUT_MS, _ -> leader.waiting = false);
    }
  }

  void forget(LocalReplica replica) {
    leaders.remove(replica);
  }

  /// Why the objects of a partition stay although no replica will copy their records; else null.
  @Nullable String problem(LocalReplica replica, Tiers tiers) {
    if (!(leaders.get(replica) instanceof Leader leader)
        || !(leader.starts instanceof ReplicaStarts starts)
        || !starts.allKnown()
        || starts.leastOffset() <= tiers.startOffset()) {
      return null;
    } else if (!mayRequest()) {
      return "tiering is switched off, but its objects stay until './barnabas cluster finalize'";
    }
    return isTrimmed(tiers) && expiredEnd(tiers, leader) <= tiers.startOffset()
        ? "tiering is switched off, but no replica has offsets %d to %d any more, so their objects stay and are readable; when they are no longer needed, delete them with './barnabas topics trim %s --partition %d --to-offset %d'"
            .formatted(
                tiers.startOffset(),
                starts.leastOffset() - 1,
                replica.topic(),
                replica.id().index(),
                starts.leastOffset())
        : null;
  }

  private Command.@Nullable WithVerdict next(
      LocalReplica replica, Tiers tiers, Leader leader, ReplicaStarts starts) {
    long offset = deletableEnd(tiers, leader, starts);
    int epoch = replica.leadership().leaderEpoch();
    if (offset > tiers.startOffset() || (offset >= 0 && !isTrimmed(tiers))) {
      return new AlterRemoteLogs.TrimToReplicas(replica.id(), epoch, offset);
    }
    // Only a follower can copy earlier records, so a leader that lacks some hands over first.
    return starts.successorId() >= 0 && !tiers.isWhole()
        ? new ResignFromIsr.InFavourOf(replica.id(), epoch, starts.successorId())
        : null;
  }

  /// The offset before which records may be deleted; -1 while a replica that is down may have
  /// earlier records than all others.
  private long deletableEnd(Tiers tiers, Leader leader, ReplicaStarts starts) {
    if (isTrimmed(tiers)) {
      return Math.min(starts.leastOffset(), expiredEnd(tiers, leader));
    }
    return starts.allKnown() || starts.leastOffset() <= tiers.startOffset()
        ? starts.leastOffset()
        : -1;
  }

  /// The end of the records that are known to have passed the topic's retention; else 0. That is
  /// the start of the leader's log once it moves, which only retention does here, or the remote end
  /// once the newest object has expired.
  private long expiredEnd(Tiers tiers, Leader leader) {
    long start = tiers.log().startOffset();
    long remoteEnd = new TierPolicy(tiers, context.nowMs()).expiredRemoteEnd();
    return Math.max(start > leader.firstStartOffset ? start : 0, remoteEnd);
  }

  private static boolean isTrimmed(Tiers tiers) {
    return tiers.pointer().trimmedToReplicas();
  }

  /// A controller of the previous release knows neither request.
  private boolean mayRequest() {
    return Features.reached(context.host().image(), Features.OWNERSHIP_LEVEL);
  }

  /// The state of one partition in its current leader epoch.
  private static final class Leader {
    private final long firstStartOffset;
    private @Nullable ReplicaStarts starts;
    private boolean waiting;

    Leader(long firstStartOffset) {
      this.firstStartOffset = firstStartOffset;
    }
  }
}
