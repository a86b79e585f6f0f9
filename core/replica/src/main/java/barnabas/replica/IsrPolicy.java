package barnabas.replica;

import barnabas.log.PartitionLog;
import barnabas.metadata.command.AlterIsr;
import barnabas.replica.FollowerState.Standing;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides whom a leader wants in its ISR. Owned by the partition's loop, for one leader epoch.
///
/// Only the metadata settle a change, never an answer. Until the partition epoch moves, the leader
/// waits for the old members and the proposed ones, and asks again with each tick for what it wants
/// by then. Even an unchanged ISR moves the epoch, and so voids the requests before it.
final class IsrPolicy implements IsrRequests.Proposer {
  /// For so many ticks the controller may leave a change unsettled before it counts as unreachable.
  private static final int UNSETTLED_TICKS_MAX = 3;

  private final LocalReplica replica;
  private final PartitionLog log;
  private final Progress progress;
  private final ReplicationContext context;
  private final IsrRequests requests;
  private final List<FollowerState> followers;
  private final Drain drain;
  private int unsettledTicks;
  private boolean logged;

  /// @param followers whoever they are at the time
  IsrPolicy(
      LocalReplica replica,
      PartitionLog log,
      Progress progress,
      ReplicationContext context,
      IsrRequests requests,
      List<FollowerState> followers,
      Drain drain) {
    this.replica = replica;
    this.log = log;
    this.progress = progress;
    this.context = context;
    this.requests = requests;
    this.followers = followers;
    this.drain = drain;
  }

  /// The partition epoch has moved.
  void settled() {
    unsettledTicks = 0;
    logged = false;
    for (FollowerState follower : followers) {
      boolean member = progress.leadership().inSync().contains(follower.brokerId());
      follower.standing(member ? Standing.IN_SYNC : Standing.OUTSIDE);
    }
  }

  /// Proposes a follower if it may join.
  void consider(FollowerState follower) {
    if (!follower.mayBeInSync() && mayJoin(follower)) {
      follower.standing(Standing.PROPOSED);
      review();
    }
  }

  /// Asks the controller, if there is anything to settle.
  void review() {
    if (isUnsettled()) {
      requests.alter(this);
      replica.watch();
    }
  }

  void tick() {
    boolean wasIsolated = isIsolated();
    unsettledTicks = isUnsettled() ? unsettledTicks + 1 : 0;
    if (!wasIsolated && isIsolated()) {
      context
          .news()
          .add("refusing appends, since neither followers nor controller answer", replica);
    }
    review();
  }

  @Override
  public AlterIsr.@Nullable Change change() {
    if (progress.isStopped() || !isUnsettled()) {
      return null;
    }
    List<AlterIsr.Member> members = new ArrayList<>();
    members.add(new AlterIsr.Member(context.brokerId(), context.brokerEpoch()));
    for (FollowerState follower : followers) {
      if (isWanted(follower)) {
        members.add(new AlterIsr.Member(follower.brokerId(), follower.brokerEpoch()));
      }
      if (!logged && isUnsettled(follower)) {
        context.news().add("broker " + follower.brokerId() + " " + fate(follower), replica);
      }
    }
    logged = true;
    Leadership leadership = progress.leadership();
    return new AlterIsr.Change(
        replica.id(), leadership.leaderEpoch(), leadership.partitionEpoch(), members);
  }

  /// Whether too few followers reach this leader, while enough of them live to do without it.
  boolean isCutOff() {
    int needed = progress.leadership().minIsr(replica.settings().leader().inSyncReplicasMin());
    int active = 0;
    int reached = 0;
    for (FollowerState follower : followers) {
      if (follower.isActive()) {
        active++;
        reached += follower.isUnreachable() ? 0 : 1;
      }
    }
    return 1 + reached < needed && active >= needed;
  }

  /// Whether neither followers nor controller answer. Another broker probably leads by now.
  boolean isIsolated() {
    return unsettledTicks > UNSETTLED_TICKS_MAX
        && followers.stream().allMatch(follower -> follower.stream() == null);
  }

  private boolean mayJoin(FollowerState follower) {
    return hasAllCommitted(follower)
        && follower.startOffset() >= log.startOffset()
        && keepsUp(follower);
  }

  private boolean hasAllCommitted(FollowerState follower) {
    return follower.hasCaughtUp() && follower.safeOffset() >= progress.highWatermark();
  }

  private boolean keepsUp(FollowerState follower) {
    return !follower.isUnreachable() && !follower.lags(replica.settings().lagMsMax());
  }

  private boolean isWanted(FollowerState follower) {
    return switch (follower.standing()) {
      case IN_SYNC -> keepsUp(follower);
      case PROPOSED -> mayJoin(follower);
      case OUTSIDE, CLOSING_IN -> false;
    };
  }

  private boolean isUnsettled() {
    return drain.isOverdue() || followers.stream().anyMatch(this::isUnsettled);
  }

  private boolean isUnsettled(FollowerState follower) {
    return follower.standing() == Standing.PROPOSED
        || (follower.standing() == Standing.IN_SYNC && !keepsUp(follower));
  }

  private String fate(FollowerState follower) {
    if (follower.standing() == Standing.PROPOSED) {
      return "has caught up and is to join the ISR";
    }
    return follower.isUnreachable()
        ? "has no link here and is to leave the ISR"
        : "lags by more than replica.lag.time.max.ms and is to leave the ISR";
  }
}
