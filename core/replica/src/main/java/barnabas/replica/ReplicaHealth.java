package barnabas.replica;

import barnabas.log.PartitionLog;
import barnabas.metadata.command.ResignFromIsr;
import barnabas.metadata.image.LogReport;
import barnabas.metadata.image.PartitionState;
import barnabas.replica.common.IsrRequests;
import barnabas.replica.common.ReplicationContext;
import barnabas.replica.follower.Follower;
import barnabas.replica.leader.Followers;
import barnabas.replica.model.Leadership;
import barnabas.wire.ErrorCode;
import org.jspecify.annotations.Nullable;

/// Detects a degraded replica, such as one on a hung disk, and makes it resign from the ISR and the
/// leadership. Owned by the partition's loop.
///
/// A degraded follower copies nothing, so it does not rejoin the ISR. A leader that has resigned
/// backs off before it resigns again, since the other replicas may have the same problem.
final class ReplicaHealth implements IsrRequests.Resigner {
  /// After this many ticks without progress, the disk counts as hung.
  private static final int STALLED_TICKS_MAX = 5;

  /// The ticks for which a failure counts, before the replica retries.
  private static final int FAILURE_TICKS = 3;

  private static final long PAUSE_NANOS_MIN = 15_000_000_000L;
  private static final long PAUSE_NANOS_MAX = 8 * PAUSE_NANOS_MIN;

  private final Replica replica;
  private final Replicator replicator;
  private final ReplicationContext context;
  private boolean watched;
  private String failure = "";
  private int failureTicks;
  private long diskProgress = -1;
  private int stalledTicks;
  private int loggedPartitionEpoch = -1;

  /// The last leader epoch in which it asked to resign, and when.
  private int yieldedEpoch = -1;

  private long yieldedNanos;
  private long pauseNanos;

  ReplicaHealth(Replica replica, Replicator replicator) {
    this.replica = replica;
    this.replicator = replicator;
    this.context = replicator.context();
  }

  /// Asks for the next tick.
  void requestCheck() {
    if (!watched) {
      watched = true;
      replicator.watch(this::tick);
    }
  }

  void failed(String reason) {
    failure = reason;
    failureTicks = FAILURE_TICKS;
    act();
  }

  boolean isDegraded() {
    return problem() != null;
  }

  private void tick() {
    watched = false;
    failureTicks = Math.max(0, failureTicks - 1);
    countStall();
    dialEarly();
    Followers followers = replica.followers();
    if (followers != null) {
      followers.tick();
    }
    act();
    if (!watched && yieldedEpoch < 0 && !isDegraded()) {
      replica.forgetHealth();
    }
  }

  /// Null if the replica is healthy, or if no other replica could take over.
  @Override
  public @Nullable String reasonToResign() {
    String reason = isCutOff() ? "followers can't reach this leader" : problem();
    return reason != null && isInSync() && (!isElected() || (hasSuccessor() && !yieldedRecently()))
        ? reason
        : null;
  }

  @Override
  public ResignFromIsr.Replica resign(String reason) {
    Leadership leadership = replica.leadership();
    if (isElected() && yieldedEpoch != leadership.leaderEpoch()) {
      long nowNanos = context.loop().nanos();
      boolean again = nowNanos - yieldedNanos < 2 * PAUSE_NANOS_MAX;
      pauseNanos = Math.clamp(again ? 2 * pauseNanos : 0, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
      yieldedNanos = nowNanos;
      yieldedEpoch = leadership.leaderEpoch();
    }
    if (loggedPartitionEpoch != leadership.partitionEpoch()) {
      loggedPartitionEpoch = leadership.partitionEpoch();
      context.events().add("resigning from the ISR (" + reason + ")", replica);
    }
    return new ResignFromIsr.Replica(replica.id(), leadership.leaderEpoch());
  }

  private void act() {
    if (replica.role() instanceof Role.Following(Follower follower)) {
      if (isDegraded()) {
        follower.suspend();
      } else {
        follower.resume();
      }
    }
    if (reasonToResign() != null) {
      replicator.requests().resign(this);
    } else if (isElected()
        && !replica.leadership().doubtful().isEmpty()
        && (isDegraded() || isCutOff())
        && !yieldedRecently()) {
      yieldToDoubtful();
    }
    if (failureTicks > 0 || awaitsDisk() || (isDegraded() && isInSync())) {
      requestCheck();
    }
  }

  /// A replica that has crashed is no successor until its log is compared with this one. The next
  /// tick repeats the request.
  private void yieldToDoubtful() {
    LogReport log = report();
    if (log == null) {
      return;
    }
    long committed =
        replica.log() instanceof PartitionLog open && !open.settings().synced()
            ? open.committedHint()
            : Long.MAX_VALUE;
    var request =
        new ResignFromIsr.WithLog(replica.id(), replica.leadership().leaderEpoch(), log, committed);
    if (request.hasSuccessor(context.image())) {
      context.cluster().submit(request, (int) ReplicationContext.TICK_MS, _ -> {});
    }
  }

  /// Null if the log may yet be opened.
  private @Nullable LogReport report() {
    PartitionLog log = replica.log();
    if (log == null) {
      boolean failed =
          replica.role() instanceof Role.Offline offline
              && !offline.awaited()
              && offline.refusal().code() != ErrorCode.NOT_LEADER_OR_FOLLOWER;
      return failed ? new LogReport(context.brokerId(), -1, 0, LogReport.Condition.DAMAGED) : null;
    }
    boolean damaged = !log.damages().isEmpty();
    return new LogReport(
        context.brokerId(),
        log.epochs().latest(),
        log.endOffset(),
        damaged ? LogReport.Condition.DAMAGED : LogReport.Condition.UNVERIFIED);
  }

  private boolean isCutOff() {
    Followers followers = replica.followers();
    return followers != null && followers.isCutOff();
  }

  private void dialEarly() {
    int leaderId = replica.leadership().leaderId();
    if (replica.isWanted()
        && leaderId != PartitionState.NO_LEADER
        && !isElected()
        && !isDegraded()) {
      replicator.expect(leaderId);
    }
  }

  private @Nullable String problem() {
    if (failureTicks > 0 || replica.role() instanceof Role.Offline) {
      return failure;
    }
    return stalledTicks >= STALLED_TICKS_MAX ? "the disk makes no progress" : null;
  }

  /// A log that is not open yet may be queued after thousands of others, whose progress counts.
  private void countStall() {
    PartitionLog log = replica.log();
    long reached = log == null ? replicator.logsOpened() : log.diskProgress();
    stalledTicks = awaitsDisk() && reached == diskProgress ? stalledTicks + 1 : 0;
    diskProgress = awaitsDisk() ? reached : -1;
  }

  private boolean awaitsDisk() {
    PartitionLog log = replica.log();
    return log == null ? replica.isWanted() : log.awaitsDisk();
  }

  private boolean isInSync() {
    return !replica.isDeleted() && replica.leadership().inSync().contains(context.brokerId());
  }

  private boolean isElected() {
    return replica.leadership().leaderId() == context.brokerId();
  }

  private boolean hasSuccessor() {
    Leadership leadership = replica.leadership();
    return leadership.replicas().stream()
        .anyMatch(
            other ->
                other != context.brokerId()
                    && leadership.isComplete(other)
                    && context.image().isActive(other));
  }

  private boolean yieldedRecently() {
    return yieldedEpoch >= 0
        && yieldedEpoch != replica.leadership().leaderEpoch()
        && context.loop().nanos() - yieldedNanos < pauseNanos;
  }
}
