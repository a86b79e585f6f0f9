package barnabas.replica.leader;

import barnabas.log.PartitionLog;
import barnabas.replica.model.AppendAnswer;
import barnabas.replica.model.AppendListener;
import barnabas.replica.model.AppendRequest;
import barnabas.replica.model.Leadership;
import barnabas.replica.model.Watch;
import barnabas.replica.model.Watches;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.Refusal;
import barnabas.world.Invariant;
import barnabas.world.Loop;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Computes a leader's high watermark, and completes the appends and fetches that wait for it.
/// Owned by the partition's loop.
///
/// A replica's *safe offset* is the end of its synced records (written ones, with `flush.messages`
/// above 1). The high watermark is the ISR's smallest. Consumers and appends with `acks=all` wait
/// for it; appends with `acks=1` wait for the leader's safe offset. It does not advance while the
/// ISR is below `min.insync.replicas`, so the replicas that left last have all committed records
/// (KIP-966).
public final class CommitTracker {
  private static final AppendAnswer TIMED_OUT =
      AppendAnswer.unsettled(ErrorCode.REQUEST_TIMED_OUT, "not committed in time");

  private static final Refusal TOO_FEW_REPLICAS =
      new Refusal(ErrorCode.NOT_ENOUGH_REPLICAS, "too few replicas are in sync");
  private static final Refusal ISOLATED =
      new Refusal(
          ErrorCode.NOT_LEADER_OR_FOLLOWER,
          "this broker can reach neither its followers nor the controller");

  /// The timeout for a marker's commit, after which its sender retries.
  private static final int WAIT_MS_MAX = 30_000;

  private static final long NANOS_PER_MS = 1_000_000;

  private final Loop loop;
  private final PartitionLog log;
  private final Runnable waited;
  private final Runnable committed;
  private final ParkedAppends untilCommitted = new ParkedAppends();
  private final ParkedAppends untilSafe = new ParkedAppends();
  private final Watches watches = new Watches();
  private Leadership leadership;
  private int inSyncReplicasMin;
  private long highWatermark;
  private long epochStartOffset;
  private @Nullable FollowerView followers;
  private @Nullable ParkedAppends untilDeleted;
  private @Nullable AppendAnswer stopped;

  /// @param waited called when an append begins to wait, so that its timeout is checked
  /// @param committed called when the high watermark has advanced
  public CommitTracker(
      Loop loop,
      PartitionLog log,
      Leadership leadership,
      int inSyncReplicasMin,
      Runnable waited,
      Runnable committed) {
    this.loop = loop;
    this.log = log;
    this.leadership = leadership;
    this.inSyncReplicasMin = inSyncReplicasMin;
    this.waited = waited;
    this.committed = committed;
    this.epochStartOffset = log.endOffset();
    this.highWatermark = log.committedHint();
    moveHighWatermark();
  }

  long highWatermark() {
    return highWatermark;
  }

  Leadership leadership() {
    return leadership;
  }

  /// Whether a planned leader change pauses appends.
  boolean isDraining() {
    return followers != null && followers.pausesAppends();
  }

  /// Whether an append is answered only when it is committed.
  private boolean awaitsCommit(short acks) {
    return acks == AppendRequest.ACKS_ALL || (followers != null && followers.isElectionPending());
  }

  /// Makes commits depend on followers from now on.
  void replicate(FollowerView others) {
    Invariant.check(followers == null, "followers must be attached only once", log.id());
    followers = others;
  }

  /// Whether all records of earlier leaders are committed. Until then, an earlier leader may have
  /// reported a higher high watermark (KIP-207).
  boolean isEstablished() {
    return highWatermark >= epochStartOffset;
  }

  boolean isStopped() {
    return stopped != null;
  }

  /// Whether neither followers nor controller answer.
  boolean isIsolated() {
    return followers != null && followers.isIsolated();
  }

  /// The error for an append with these acks now; null if it is accepted.
  @Nullable Refusal refusal(short acks) {
    if (isIsolated()) {
      return ISOLATED;
    }
    return awaitsCommit(acks) && !hasMinIsr() ? TOO_FEW_REPLICAS : null;
  }

  /// Applies a change within the leader epoch. The caller then calls [#advance].
  void changed(Leadership changedLeadership, int changedInSyncReplicasMin) {
    Invariant.equal(
        changedLeadership.leaderEpoch(),
        leadership.leaderEpoch(),
        "a leader must serve only one leader epoch",
        log.id());
    leadership = changedLeadership;
    inSyncReplicasMin = changedInSyncReplicasMin;
  }

  /// Completes an append once the offset that its `acks` require has reached `end`.
  void await(AppendRequest request, long end, AppendAnswer answer) {
    boolean all = awaitsCommit(request.acks());
    if (end <= (all ? highWatermark : log.safeOffset())) {
      request.answer(answer);
      return;
    }
    park(all ? untilCommitted : untilSafe, request, end, answer);
  }

  /// Calls `answer` with NONE once the high watermark has reached `end`, or with an error.
  void awaitCommit(long end, Consumer<ErrorCode> answer) {
    await(Waiter.request(WAIT_MS_MAX, answer), end, Waiter.DONE);
  }

  /// Answers NONE once no replica that may be elected begins before `startOffset`.
  void awaitDeletion(long startOffset, int timeoutMs, Consumer<ErrorCode> answer) {
    if (untilDeleted == null) {
      untilDeleted = new ParkedAppends();
    }
    park(untilDeleted, Waiter.request(timeoutMs, answer), startOffset, Waiter.DONE);
    advance();
  }

  /// Runs `moved` once, when the high watermark advances.
  Watch watch(Runnable moved) {
    return watches.add(moved);
  }

  void notifyWatches() {
    watches.fireAll();
  }

  /// Recalculates the high watermark, and completes the requests that no longer have to wait.
  public void advance() {
    if (isStopped()) {
      return;
    }
    requireOrder();
    untilSafe.release(log.safeOffset());
    if (moveHighWatermark()) {
      untilCommitted.release(highWatermark);
      watches.fireAll();
      committed.run();
    }
    if (untilDeleted != null) {
      untilDeleted.release(lowWatermark());
    }
    if (followers != null) {
      refuseIfBlocked();
      followers.highWatermarkChecked();
    }
  }

  /// Passes the appends that end after `keptEnd` to `refuse`.
  void refuseAfter(long keptEnd, Consumer<AppendRequest> refuse) {
    epochStartOffset = Math.min(epochStartOffset, log.endOffset());
    untilCommitted.refuseAfter(keptEnd, refuse);
    untilSafe.refuseAfter(keptEnd, refuse);
  }

  /// Fails the appends that have timed out, and returns whether others still wait.
  boolean refuseOverdue(long nowNanos) {
    untilCommitted.refuseOverdue(nowNanos, TIMED_OUT);
    untilSafe.refuseOverdue(nowNanos, TIMED_OUT);
    if (untilDeleted != null) {
      untilDeleted.refuseOverdue(nowNanos, TIMED_OUT);
    }
    return !untilCommitted.isEmpty()
        || !untilSafe.isEmpty()
        || (untilDeleted != null && !untilDeleted.isEmpty());
  }

  /// Frees the memory that an idle partition does not need.
  void trim() {
    untilCommitted.trim();
    untilSafe.trim();
  }

  /// Removes the producers' waiting appends, before this leader epoch ends.
  CarriedAppends carryOver() {
    var carried = new CarriedAppends();
    untilCommitted.moveTo(
        carried.untilCommitted(), (request, _) -> !(request.listener() instanceof Waiter));
    untilSafe.moveTo(carried.untilSafe(), (_, _) -> true);
    return carried;
  }

  /// Adopts the carried appends that the log had when this epoch began, and returns whether there
  /// are any. The caller fails the rest.
  boolean takeOver(CarriedAppends carried) {
    carried.untilCommitted().moveTo(untilCommitted, (_, end) -> end <= epochStartOffset);
    carried.untilSafe().moveTo(untilSafe, (_, end) -> end <= epochStartOffset);
    return !untilCommitted.isEmpty() || !untilSafe.isEmpty();
  }

  /// Answers the appends of [#takeOver] that need not wait any longer.
  void releaseCarried() {
    waited.run();
    untilCommitted.release(highWatermark);
    advance();
  }

  /// Stops the high watermark, and fails all waiting requests.
  void stop(AppendAnswer answer) {
    Invariant.check(stopped == null, "a leader must stop only once", log.id());
    stopped = answer;
    if (untilDeleted != null) {
      untilDeleted.refuseAfter(-1, answer);
    }
    refuseAfter(-1, request -> request.answer(answer));
    watches.fireAll();
  }

  private void park(ParkedAppends among, AppendRequest request, long end, AppendAnswer answer) {
    if (stopped != null) {
      request.answer(stopped);
      return;
    }
    among.park(request, end, answer, loop.nanos() + request.timeoutMs() * NANOS_PER_MS);
    waited.run();
    refuseIfBlocked();
  }

  /// Fails the waiting appends at once if the high watermark can't advance. Their records stay in
  /// the log.
  private void refuseIfBlocked() {
    Refusal refusal = refusal(AppendRequest.ACKS_ALL);
    if (refusal != null && !untilCommitted.isEmpty()) {
      ErrorCode code =
          refusal.code() == ErrorCode.NOT_ENOUGH_REPLICAS
              ? ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND
              : refusal.code();
      untilCommitted.refuseAfter(highWatermark, AppendAnswer.unsettled(code, refusal.reason()));
      untilCommitted.release(highWatermark);
    }
  }

  private boolean hasMinIsr() {
    return leadership.hasMinIsr(inSyncReplicasMin);
  }

  long lowWatermark() {
    return followers == null ? log.startOffset() : followers.lowWatermark();
  }

  private void requireOrder() {
    Invariant.ordered(
        log.startOffset(), highWatermark, "log start offset must be <= high watermark", log.id());
    Invariant.ordered(
        highWatermark, log.safeOffset(), "high watermark must be <= safe offset", log.id());
    Invariant.ordered(
        log.safeOffset(), log.endOffset(), "safe offset must be <= log end offset", log.id());
  }

  private boolean moveHighWatermark() {
    long reached = Math.min(log.safeOffset(), safeAtFollowers());
    if (isStopped() || !hasMinIsr() || reached <= highWatermark) {
      return false;
    }
    highWatermark = reached;
    log.noteCommitted(reached);
    Invariant.equal(
        log.committedHint(), reached, "the log must record the high watermark", log.id());
    return true;
  }

  private long safeAtFollowers() {
    if (followers != null) {
      return followers.safeOffset();
    }
    return leadership.inSync().size() == 1 ? Long.MAX_VALUE : -1;
  }

  /// A callback that waits for the high watermark like an append, but has no records.
  private static final class Waiter implements AppendListener {
    private static final AppendAnswer DONE = AppendAnswer.refused(ErrorCode.NONE, null);

    private final Consumer<ErrorCode> callback;
    private boolean answered;

    private Waiter(Consumer<ErrorCode> hearing) {
      this.callback = hearing;
    }

    static AppendRequest request(int timeoutMs, Consumer<ErrorCode> hearing) {
      return new AppendRequest(
          Reader.NO_BYTES, AppendRequest.ACKS_ALL, timeoutMs, false, 0, new Waiter(hearing));
    }

    @Override
    public void appended(int slot, AppendAnswer answer) {
      answered = true;
      callback.accept(answer.error());
    }

    @Override
    public boolean awaits(int slot) {
      return !answered;
    }
  }
}
