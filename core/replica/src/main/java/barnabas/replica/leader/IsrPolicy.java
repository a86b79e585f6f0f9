package barnabas.replica.leader;

import barnabas.log.PartitionLog;
import barnabas.metadata.command.AlterIsr;
import barnabas.metadata.image.Features;
import barnabas.replica.common.IsrRequests;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.common.ReplicationContext;
import barnabas.replica.common.Tiers;
import barnabas.replica.leader.FollowerState.IsrStatus;
import barnabas.replica.model.HoldState;
import barnabas.replica.model.Leadership;
import barnabas.replica.model.ReplicaStarts;
import barnabas.replica.schema.Delivery;
import barnabas.replica.sender.SenderStream;
import barnabas.world.Invariant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides when a leader asks the controller to shrink or expand the ISR. Owned by the partition's
/// loop, for one leader epoch.
///
/// A change takes effect through the metadata, never through a response. Until the partition epoch
/// changes, the high watermark waits for old and proposed members, and each tick repeats the
/// request. Even an unchanged ISR raises the epoch, which invalidates earlier requests.
final class IsrPolicy implements IsrRequests.Proposer {
  /// The controller counts as unreachable after a change has been pending for this many ticks.
  private static final int UNSETTLED_TICKS_MAX = 3;

  private final LocalReplica replica;
  private final PartitionLog log;
  private final CommitTracker commits;
  private final ReplicationContext context;
  private final IsrRequests requests;
  private final List<FollowerState> followers;
  private final Drain drain;
  private int unsettledTicks;
  private boolean logged;

  /// @param followers a live view
  IsrPolicy(
      LocalReplica replica,
      PartitionLog log,
      CommitTracker commits,
      ReplicationContext context,
      IsrRequests requests,
      List<FollowerState> followers,
      Drain drain) {
    this.replica = replica;
    this.log = log;
    this.commits = commits;
    this.context = context;
    this.requests = requests;
    this.followers = followers;
    this.drain = drain;
  }

  /// Adopts the ISR of a new partition epoch.
  void settled() {
    unsettledTicks = 0;
    logged = false;
    for (FollowerState follower : followers) {
      boolean member = commits.leadership().inSync().contains(follower.brokerId());
      follower.status(member ? IsrStatus.IN_SYNC : IsrStatus.OUTSIDE);
    }
  }

  /// Proposes a follower if it may join.
  void consider(FollowerState follower) {
    if (!follower.mayBeInSync() && mayJoin(follower)) {
      follower.status(IsrStatus.PROPOSED);
      review();
    }
  }

  /// Sends a request to the controller if a change is pending.
  void review() {
    if (isUnsettled()) {
      requests.alter(this);
      replica.requestHealthCheck();
    }
  }

  void tick() {
    for (FollowerState follower : followers) {
      if (lacksStart(follower)
          && (replica.isTiered() || knowsWhatIsNeeded())
          && !mayBeElected(follower)
          && follower.stream() instanceof SenderStream stream) {
        // Its next stream makes it copy the log again.
        stream.end(Delivery.Correction.DEFAULT);
      } else if (follower.beganLater()) {
        // A poll may have released the records that it lacks.
        consider(follower);
      }
    }
    boolean wasIsolated = isIsolated();
    unsettledTicks = isUnsettled() ? unsettledTicks + 1 : 0;
    if (!wasIsolated && isIsolated()) {
      context
          .events()
          .add("rejecting appends, since neither followers nor controller respond", replica);
    }
    review();
  }

  @Override
  public AlterIsr.@Nullable Change change() {
    if (commits.isStopped() || !isUnsettled()) {
      return null;
    }
    List<AlterIsr.Member> members = new ArrayList<>();
    members.add(new AlterIsr.Member(context.brokerId(), context.brokerEpoch()));
    for (FollowerState follower : followers) {
      if (isWanted(follower)) {
        Invariant.check(
            follower.isAwaited(),
            "the high watermark must wait for every member of the proposed ISR",
            log.id());
        members.add(new AlterIsr.Member(follower.brokerId(), follower.brokerEpoch()));
      }
      if (!logged && isUnsettled(follower)) {
        context
            .events()
            .add("broker " + follower.brokerId() + " " + describeChange(follower), replica);
      }
    }
    logged = true;
    Leadership leadership = commits.leadership();
    return new AlterIsr.Change(
        replica.id(), leadership.leaderEpoch(), leadership.partitionEpoch(), members);
  }

  /// Whether too few followers reach this leader, although enough of them are alive to replace it.
  boolean isCutOff() {
    int needed = commits.leadership().minIsr(replica.settings().leader().inSyncReplicasMin());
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
        && follower.startOffset() >= replica.startOffset(log)
        && keepsUp(follower)
        && (!lacksStart(follower) || isEligible(follower));
  }

  /// Whether the controller may count a follower as complete. It must then not discard its log.
  boolean mayBeElected(FollowerState follower) {
    return follower.mayBeInSync() || isEligible(follower);
  }

  /// Like [#mayBeElected], but a follower in the last known ELR, which may have lost records,
  /// counts only if its log reaches the high watermark.
  boolean mayLead(FollowerState follower, long endOffset) {
    return follower.mayBeInSync()
        || commits.leadership().isComplete(follower.brokerId())
        || (isEligible(follower) && endOffset >= commits.highWatermark());
  }

  private boolean isEligible(FollowerState follower) {
    return commits.leadership().isComplete(follower.brokerId())
        || commits.leadership().doubtful().contains(follower.brokerId());
  }

  /// Whether a follower lacks records that it must copy again: those that the store no longer keeps
  /// for it ([TailCopy#lacksStart]), or held ones.
  private boolean lacksStart(FollowerState follower) {
    if (follower.stream() == null) {
      return false;
    }
    return replica.isTiered()
        ? new TailCopy(Tiers.of(replica, log))
            .lacksStart(follower.startOffset(), follower.lastEpoch())
        : follower.beganLater() && lacksHeldRecords(follower.startOffset());
  }

  /// Whether a log that begins at an offset lacks records that this leader holds. A former leader
  /// may have deleted them just before it failed, and a group may have moved back since. A log with
  /// damage that nothing repairs can't be copied, so the follower then keeps what it has.
  boolean lacksHeldRecords(long startOffset) {
    return startOffset > log.startOffset()
        && replica.hold().covers(startOffset)
        && !replica.isTiered()
        && (log.damages().isEmpty() || replica.expectsRepair())
        && Features.reached(context.image(), Features.LEADER_HOLDS_LEVEL);
  }

  /// Until a poll, the hold covers all records. A follower that lacks some then stays out of the
  /// ISR, but does not discard its log.
  boolean knowsWhatIsNeeded() {
    return replica.holds() instanceof HoldState holds && holds.isPolled();
  }

  /// Where the replicas' logs begin. Also reviews the ISR, which depends on that once tiering is
  /// switched off.
  ReplicaStarts reviewStarts() {
    long least = log.startOffset();
    long completeMax = least;
    int earliest = -1;
    boolean allKnown = true;
    for (FollowerState follower : followers) {
      long start = follower.startOffset();
      allKnown &= start >= 0;
      if (start >= 0 && start < least) {
        least = start;
        earliest = follower.brokerId();
      }
      if (mayBeElected(follower)) {
        completeMax = Math.max(completeMax, start < 0 ? Long.MAX_VALUE : start);
      }
    }
    review();
    return new ReplicaStarts(
        least, allKnown, completeMax, allKnown && canSpareOne() ? earliest : -1);
  }

  /// Whether a member must leave, to copy the records that it lacks. One replica does so at a time,
  /// and only if writes go on without it.
  private boolean mustCopyAgain(FollowerState member) {
    return lacksStart(member)
        && (replica.isTiered() ? Tiers.of(replica, log).isEnding() : knowsWhatIsNeeded())
        && canSpareOne()
        && member == followers.stream().filter(this::lacksStart).findFirst().orElseThrow();
  }

  private boolean canSpareOne() {
    Leadership leadership = commits.leadership();
    return leadership.inSync().size() == leadership.replicas().size()
        && leadership.inSync().size()
            > leadership.minIsr(replica.settings().leader().inSyncReplicasMin());
  }

  private boolean hasAllCommitted(FollowerState follower) {
    return follower.hasCaughtUp() && follower.safeOffset() >= commits.highWatermark();
  }

  private boolean keepsUp(FollowerState follower) {
    return !follower.isUnreachable() && !follower.lags(replica.settings().lagMsMax());
  }

  private boolean isWanted(FollowerState follower) {
    return switch (follower.status()) {
      case IN_SYNC -> keepsUp(follower) && !mustCopyAgain(follower);
      case PROPOSED -> mayJoin(follower);
      case OUTSIDE, CLOSING_IN -> false;
    };
  }

  private boolean isUnsettled() {
    for (FollowerState follower : followers) {
      if (isUnsettled(follower)) {
        return true;
      }
    }
    return drain.isOverdue();
  }

  private boolean isUnsettled(FollowerState follower) {
    return follower.status() == IsrStatus.PROPOSED
        || (follower.status() == IsrStatus.IN_SYNC && !isWanted(follower));
  }

  private String describeChange(FollowerState follower) {
    if (follower.status() == IsrStatus.PROPOSED) {
      return "has caught up; requesting to add it to the ISR";
    } else if (keepsUp(follower)) {
      return "lacks the oldest records; requesting to remove it from the ISR while it copies them";
    }
    return follower.isUnreachable()
        ? "is not connected; requesting to remove it from the ISR"
        : "lags by more than replica.lag.time.max.ms; requesting to remove it from the ISR";
  }
}
