package barnabas.replica;

import barnabas.log.PartitionLog;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.Refusal;
import barnabas.world.Loop;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// How far a partition that this broker leads has come, and who waits for it to come further. Owned
/// by the partition's loop.
///
/// The high watermark is the smallest safe end over the in-sync replicas: what consumers see, and
/// what appends with acks=all and fetches wait for. Appends with acks=1 wait for the safe end of
/// the leader's log. It stands still while the ISR is below `min.insync.replicas`, so that the
/// replicas that left last keep all that is committed (KIP-966).
final class Progress {
  private static final AppendAnswer TIMED_OUT =
      AppendAnswer.unsettled(ErrorCode.REQUEST_TIMED_OUT, "not committed in time");

  private static final Refusal TOO_FEW_REPLICAS =
      new Refusal(ErrorCode.NOT_ENOUGH_REPLICAS, "too few replicas are in sync");
  private static final Refusal ISOLATED =
      new Refusal(
          ErrorCode.NOT_LEADER_OR_FOLLOWER,
          "this broker reaches neither its followers nor the controller");

  /// How long markers wait before their senders hear that they should try again.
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

  /// @param waited called when an append begins to wait, so that somebody watches the time
  /// @param committed called when the high watermark has moved
  Progress(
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

  /// Whether a [Drain] holds appends back.
  boolean isDraining() {
    return followers != null && followers.pausesAppends();
  }

  /// Whether an append is answered only when it is committed.
  private boolean awaitsCommit(short acks) {
    return acks == AppendRequest.ACKS_ALL || (followers != null && followers.isElectionPending());
  }

  /// Makes commits depend on followers from now on.
  void replicate(FollowerView others) {
    followers = others;
  }

  /// Whether all that earlier leaders left is committed. Until then, one of them may have told of a
  /// higher high watermark (KIP-207).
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

  /// Why an append with these acks is not taken at the moment, null if it is.
  @Nullable Refusal refusal(short acks) {
    if (isIsolated()) {
      return ISOLATED;
    }
    return awaitsCommit(acks) && !hasMinIsr() ? TOO_FEW_REPLICAS : null;
  }

  /// Takes a change within the leader epoch.
  void changed(Leadership changedLeadership, int changedInSyncReplicasMin) {
    if (changedLeadership.leaderEpoch() != leadership.leaderEpoch()) {
      throw new IllegalStateException(
          log.id() + ": " + changedLeadership + " comes behind " + leadership);
    }
    leadership = changedLeadership;
    inSyncReplicasMin = changedInSyncReplicasMin;
  }

  /// Answers an append once the partition has come to `end`: to where the append asks for.
  void await(AppendRequest request, long end, AppendAnswer answer) {
    boolean all = awaitsCommit(request.acks());
    if (end <= (all ? highWatermark : log.safeOffset())) {
      request.answer(answer);
      return;
    }
    park(all ? untilCommitted : untilSafe, request, end, answer);
  }

  /// Answers NONE once the high watermark has come to `end`, or says why it has not.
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

  /// Has `moved` called once when the high watermark moves.
  Watch watch(Runnable moved) {
    return watches.add(moved);
  }

  /// The log's safe end or what the high watermark depends on has changed: whoever waited for that
  /// hears of it.
  void advance() {
    if (isStopped()) {
      return;
    }
    requireOrder();
    untilSafe.release(log.safeOffset());
    if (moveHighWatermark()) {
      untilCommitted.release(highWatermark);
      watches.tellAll();
      committed.run();
    }
    if (untilDeleted != null) {
      untilDeleted.release(lowWatermark());
    }
    if (followers != null) {
      refuseHopeless();
      followers.highWatermarkChecked();
    }
  }

  /// Gives the appends that wait for an end behind `keptEnd` to `refuse`.
  void refuseBehind(long keptEnd, Consumer<AppendRequest> refuse) {
    epochStartOffset = Math.min(epochStartOffset, log.endOffset());
    untilCommitted.refuseBehind(keptEnd, refuse);
    untilSafe.refuseBehind(keptEnd, refuse);
  }

  /// Refuses appends that have waited too long; whether others still wait is the result.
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

  /// Takes out the producers' appends that wait, before this leader epoch ends.
  CarriedAppends carryOver() {
    var carried = new CarriedAppends();
    untilCommitted.moveTo(
        carried.untilCommitted(), (request, _) -> !(request.listener() instanceof Waiter));
    untilSafe.moveTo(carried.untilSafe(), (_, _) -> true);
    return carried;
  }

  /// Takes those out of `carried` that the log had when this epoch began; the caller refuses the
  /// rest.
  ///
  /// @return whether there are any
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

  /// Nothing moves any more: gives all who wait their answer.
  void stop(AppendAnswer answer) {
    stopped = answer;
    if (untilDeleted != null) {
      untilDeleted.refuseBehind(-1, answer);
    }
    refuseBehind(-1, request -> request.answer(answer));
    watches.tellAll();
  }

  private void park(ParkedAppends among, AppendRequest request, long end, AppendAnswer answer) {
    if (stopped != null) {
      request.answer(stopped);
      return;
    }
    among.park(request, end, answer, loop.nanos() + request.timeoutMs() * NANOS_PER_MS);
    waited.run();
    refuseHopeless();
  }

  /// Nobody is kept waiting for a high watermark that can't move. The records stay in the log.
  private void refuseHopeless() {
    Refusal refusal = refusal(AppendRequest.ACKS_ALL);
    if (refusal != null && !untilCommitted.isEmpty()) {
      ErrorCode code =
          refusal.code() == ErrorCode.NOT_ENOUGH_REPLICAS
              ? ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND
              : refusal.code();
      untilCommitted.refuseBehind(highWatermark, AppendAnswer.unsettled(code, refusal.reason()));
      untilCommitted.release(highWatermark);
    }
  }

  private boolean hasMinIsr() {
    return leadership.hasMinIsr(inSyncReplicasMin);
  }

  private long lowWatermark() {
    return followers == null ? log.startOffset() : followers.lowWatermark();
  }

  private void requireOrder() {
    long safe = log.safeOffset();
    if (log.startOffset() > highWatermark || highWatermark > safe || safe > log.endOffset()) {
      throw new IllegalStateException(
          "%s: start %d, high watermark %d, safe %d and end %d are out of order"
              .formatted(log.id(), log.startOffset(), highWatermark, safe, log.endOffset()));
    }
  }

  private boolean moveHighWatermark() {
    long reached = Math.min(log.safeOffset(), safeAtFollowers());
    if (isStopped() || !hasMinIsr() || reached <= highWatermark) {
      return false;
    }
    highWatermark = reached;
    log.noteCommitted(reached);
    return true;
  }

  private long safeAtFollowers() {
    if (followers != null) {
      return followers.safeOffset();
    }
    return leadership.inSync().size() == 1 ? Long.MAX_VALUE : -1;
  }

  /// Waits like an append, without records.
  private static final class Waiter implements AppendListener {
    private static final AppendAnswer DONE = AppendAnswer.refused(ErrorCode.NONE, null);

    private final Consumer<ErrorCode> hearing;
    private boolean answered;

    private Waiter(Consumer<ErrorCode> hearing) {
      this.hearing = hearing;
    }

    static AppendRequest request(int timeoutMs, Consumer<ErrorCode> hearing) {
      return new AppendRequest(
          Reader.NO_BYTES, AppendRequest.ACKS_ALL, timeoutMs, false, 0, new Waiter(hearing));
    }

    @Override
    public void appended(int slot, AppendAnswer answer) {
      answered = true;
      hearing.accept(answer.error());
    }

    @Override
    public boolean awaits(int slot) {
      return !answered;
    }
  }
}
