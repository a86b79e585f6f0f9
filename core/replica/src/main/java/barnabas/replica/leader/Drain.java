package barnabas.replica.leader;

import barnabas.log.PartitionLog;
import barnabas.metadata.command.Handover;
import barnabas.metadata.controller.LocalLeaders;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.common.ReplicationContext;
import barnabas.world.Backoff;
import barnabas.world.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Pauses a leader's appends before a planned leader change, until its successor has its whole log
/// (ADR 21). Owned by the partition's loop, for one leader epoch.
///
/// Until the partition epoch changes, the controller may then elect the successor at any time. So
/// if the pause times out first, `acks=1` appends wait for the high watermark, and the leader asks
/// the controller to bump that epoch.
public final class Drain {
  /// The pause that a drained leader allows for the election.
  private static final long ELECTION_MS_MAX = LocalLeaders.DRAIN_MS_MAX + 500;

  /// After a failed drain, appends are not paused again for a time that doubles up to the maximum.
  private static final Backoff BACKOFF = new Backoff(4_000, 32_000);

  private static final long NANOS_PER_MS = 1_000_000;

  private final LocalReplica replica;
  private final PartitionLog log;
  private final ReplicationContext context;
  private final Loop loop;
  private final List<FollowerState> followers;
  private final Runnable resumeAppends;
  private final Runnable overdue;
  private final List<Waiter> waiters = new ArrayList<>(0);
  private State state = State.NONE;
  private long pausedUntilNanos;
  private long failedNanos;
  private long backoffMs;

  private enum State {
    NONE,
    /// Drained, and paused for the election.
    DRAINED,
    /// The pause is over, and the election may still come.
    OVERDUE
  }

  /// A pending drain request.
  ///
  /// @param successors the followers that must reach `endOffset`
  /// @param done receives whether they have
  private record Waiter(
      long endOffset, Predicate<FollowerState> successors, Consumer<Boolean> done) {}

  /// @param followers a live view
  /// @param overdue called when the pause ends before the election
  Drain(
      LocalReplica replica,
      PartitionLog log,
      ReplicationContext context,
      List<FollowerState> followers,
      Runnable resumeAppends,
      Runnable overdue) {
    this.replica = replica;
    this.log = log;
    this.context = context;
    this.loop = context.loop();
    this.followers = followers;
    this.resumeAppends = resumeAppends;
    this.overdue = overdue;
  }

  boolean pausesAppends() {
    return !waiters.isEmpty() || state == State.DRAINED;
  }

  /// Whether an election may come although appends continue.
  boolean isOverdue() {
    return state == State.OVERDUE;
  }

  /// @param done gets whether it was drained in time, possibly before this call returns
  public void begin(Handover handover, Consumer<Boolean> done) {
    Waiter waiter =
        new Waiter(
            log.endOffset(),
            follower -> follower.brokerId() == handover.successorId(),
            reached -> done.accept(reached && confirm(handover)));
    boolean backsOff = loop.nanos() - failedNanos < backoffMs * NANOS_PER_MS;
    if (!isCurrent(handover) || (backsOff && !isReplicated(waiter))) {
      done.accept(false);
      return;
    }
    waiters.add(waiter);
    loop.after(LocalLeaders.DRAIN_MS_MAX, () -> timeOut(waiter, handover));
    advance();
  }

  /// Waits for every follower that the controller may elect: the in-sync ones, else the eligible
  /// ones (KIP-966).
  public void beginForShutdown(Runnable done) {
    waiters.add(new Waiter(log.endOffset(), this::mayBeElected, _ -> done.run()));
    advance();
  }

  /// Completes the drains whose successors have caught up.
  void advance() {
    if (waiters.isEmpty()) {
      return;
    }
    List<Waiter> reached = waiters.stream().filter(this::isReplicated).toList();
    waiters.removeAll(reached);
    reached.forEach(waiter -> waiter.done.accept(true));
    if (!pausesAppends()) {
      resumeAppends.run();
    }
  }

  /// The controller can't use an earlier drain any more.
  void partitionEpochChanged() {
    if (state != State.NONE) {
      state = State.NONE;
      resumeAppends.run();
    }
  }

  void stop() {
    state = State.NONE;
    while (!waiters.isEmpty()) {
      waiters.removeFirst().done.accept(false);
    }
  }

  private boolean mayBeElected(FollowerState follower) {
    return followers.stream().anyMatch(FollowerState::mayBeInSync)
        ? follower.mayBeInSync()
        : follower.isActive() && replica.leadership().isComplete(follower.brokerId());
  }

  /// Appends that were rolled back on a full disk are no longer awaited.
  private boolean isReplicated(Waiter waiter) {
    long end = Math.min(waiter.endOffset, log.endOffset());
    return followers.stream().filter(waiter.successors).allMatch(each -> each.safeOffset() >= end);
  }

  private boolean isCurrent(Handover handover) {
    return handover.partitionEpoch() == replica.leadership().partitionEpoch();
  }

  private boolean confirm(Handover handover) {
    if (isCurrent(handover)) {
      state = State.DRAINED;
      pausedUntilNanos = loop.nanos() + ELECTION_MS_MAX * NANOS_PER_MS;
      loop.after(ELECTION_MS_MAX, this::endPause);
    }
    return isCurrent(handover);
  }

  private void timeOut(Waiter waiter, Handover handover) {
    if (waiters.remove(waiter)) {
      failedNanos = loop.nanos();
      backoffMs = BACKOFF.nextMs(backoffMs);
      context
          .events()
          .add(
              "leader change cancelled, since broker " + handover.successorId() + " lags behind",
              replica);
      waiter.done.accept(false);
      resumeAppends.run();
    }
  }

  private void endPause() {
    if (state == State.DRAINED && loop.nanos() - pausedUntilNanos >= 0) {
      state = State.OVERDUE;
      overdue.run();
      resumeAppends.run();
    }
  }
}
