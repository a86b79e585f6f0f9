package barnabas.replica.leader;

import barnabas.log.AppendResult;
import barnabas.log.PartitionLog;
import barnabas.log.producer.ProducerDecision;
import barnabas.log.producer.ProducerEntry;
import barnabas.log.readiness.Need;
import barnabas.record.BatchRules;
import barnabas.record.BatchVerdict;
import barnabas.record.RecordBatch;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.common.MissedProducers;
import barnabas.replica.model.AppendAnswer;
import barnabas.replica.model.AppendRequest;
import barnabas.replica.model.LeaderSettings;
import barnabas.replica.model.Leadership;
import barnabas.replica.model.Verifier;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.world.Invariant;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Validates and appends producers' batches on a partition leader: checks the minimum ISR, the
/// batch's contents and the producer's sequence, then assigns offsets. Owned by the partition's
/// loop.
///
/// Batches are appended in arrival order, after their [BatchChecks].
final class Appender {
  private static final Logger LOG = LoggerFactory.getLogger(Appender.class);

  /// Every client retries after this code, and knows that nothing was appended.
  private static final Refusal SEND_AGAIN =
      new Refusal(
          ErrorCode.NOT_ENOUGH_REPLICAS,
          "the producer's earlier batches are unknown to this leader; retry in order");

  /// Clients take this code as success without an offset. OUT_OF_ORDER_SEQUENCE_NUMBER would make
  /// them send the batch again in a new epoch.
  private static final Refusal OLDER_DUPLICATE =
      new Refusal(ErrorCode.DUPLICATE_SEQUENCE_NUMBER, "the batch is a duplicate");

  /// librdkafka reuses the sequences of a batch that had no response when its transaction was
  /// aborted. If the new batch counted as a duplicate, its transaction would commit without it.
  private static final Refusal REUSED_SEQUENCE =
      new Refusal(
          ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
          "the batch has the sequence numbers of a transaction that has ended");

  private final LeaderContext context;
  private final PartitionLog log;
  private final CommitTracker commits;
  private final Verifications verifications;
  private final RefusedProducers refused;
  private final LocalReplica replica;
  private final BatchChecks checks;

  /// Valid batches that wait while the log is loaded or switches to another directory, or the
  /// leader drains.
  private final ArrayDeque<Held> held = new ArrayDeque<>(0);

  private LeaderSettings settings;

  /// @param refused kept by the replica across leader epochs
  Appender(
      LeaderContext context,
      PartitionLog log,
      CommitTracker commits,
      Verifications verifications,
      LeaderSettings settings,
      RefusedProducers refused,
      LocalReplica replica) {
    this.context = context;
    this.log = log;
    this.commits = commits;
    this.verifications = verifications;
    this.settings = settings;
    this.refused = refused;
    this.replica = replica;
    this.checks = new BatchChecks(context, replica.topic(), () -> this.settings, this::conclude);
  }

  /// Whether no batch waits, and no transaction was verified that has not ended.
  boolean isIdle() {
    return !hasWaitingBatches() && verifications.isEmpty();
  }

  boolean hasWaitingBatches() {
    return !checks.isEmpty() || !held.isEmpty() || verifications.holdsAny();
  }

  /// Sets the settings for later batches.
  void settings(LeaderSettings changed) {
    settings = changed;
  }

  /// Appends or rejects a batch. The result follows when the batch is as durable as its `acks`
  /// require.
  void append(AppendRequest request) {
    Refusal refusal = commits.refusal(request.acks());
    if (refusal != null) {
      refused.addRetried(request.records());
      refuse(request, refusal);
      return;
    }
    checks.check(request);
  }

  /// Appends a batch that the broker created, at once or not at all.
  AppendResult appendOwn(RecordBatch batch) {
    Refusal refusal = commits.refusal(AppendRequest.ACKS_ALL);
    return refusal == null ? write(batch) : new AppendResult.Refused(refusal);
  }

  /// Fails the appends from offset `from` on, which the log has rolled back.
  void undone(long from, Refusal refusal) {
    verifications.undone();
    commits.refuseAfter(from, request -> refuse(request, refusal));
  }

  /// Continues with the held batches. Batches that are still paused are held again, in order.
  void resume() {
    for (int left = held.size(); left > 0 && !held.isEmpty(); left--) {
      Held next = held.removeFirst();
      verify(next.request, next.batch);
    }
  }

  /// Fails all batches that are still being checked or verified.
  void stop(AppendAnswer answer) {
    Runnable failChecks = checks.stop(answer);
    refuseHeld(answer);
    verifications.stop(new Refusal(answer.error(), String.valueOf(answer.message())));
    failChecks.run();
  }

  private void conclude(AppendRequest request, ValidationResult validation, BatchRules rules) {
    switch (validation) {
      case ValidationResult.Refused(BatchVerdict.Refused why) -> refuse(request, why);
      case ValidationResult.Failed(RuntimeException bug) -> {
        context
            .bugs()
            .accept("validating a batch of " + request.records().remaining() + " bytes", bug);
        refuse(
            request,
            BatchVerdict.Refused.ofContents(
                ErrorCode.UNKNOWN_SERVER_ERROR, "internal error, see the broker's log"));
      }
      case ValidationResult.Valid(RecordBatch batch, long maxTimestampMs) -> {
        if (rules.logAppendTime()) {
          batch.stampLogAppendTime(rules.nowMs());
        } else {
          batch.stampCreateTime(maxTimestampMs);
        }
        verify(request, batch);
      }
    }
  }

  /// Admits a valid batch, after verification by its coordinator if it begins a transaction.
  private void verify(AppendRequest request, RecordBatch batch) {
    if (!log.isReady(new Need.Append(batch.bytes()))) {
      holdForLoad(request, batch);
      return;
    }
    long producerId = batch.producerId();
    boolean begins =
        batch.isTransactional()
            && !log.isClosed()
            && verifications.wouldBegin(producerId, batch.producerEpoch());
    if (!begins && !verifications.holds(producerId)) {
      admit(request, batch);
      return;
    }
    verifications.add(
        producerId,
        new Verifications.Waiting(
            batch.producerEpoch(),
            request.verifier(),
            () -> batch.isTransactional() && !isDuplicate(batch),
            refusal -> {
              if (refusal == null) {
                admit(request, batch);
              } else {
                refuse(request, refusal);
              }
            }));
  }

  private void holdForLoad(AppendRequest request, RecordBatch batch) {
    held.addLast(new Held(request, batch));
    replica.requestHealthCheck();
    log.whenReady(new Need.Append(batch.bytes()), this::loadEnded);
  }

  private void loadEnded(@Nullable Refusal failure) {
    if (failure == null) {
      resume();
    } else if (!held.isEmpty()) {
      refuseHeld(refused(failure));
      replica.degrade(failure.reason());
    }
  }

  private void refuseHeld(AppendAnswer answer) {
    for (Held next; (next = held.pollFirst()) != null; ) {
      refuse(next.request, answer);
    }
  }

  private boolean isDuplicate(RecordBatch batch) {
    return log.producers().decide(batch, false).isDuplicate();
  }

  private boolean isInEndedTransaction(RecordBatch batch, ProducerDecision.Duplicate original) {
    ProducerEntry producer = log.producers().find(batch.producerId());
    return batch.isTransactional()
        && producer != null
        && producer.markerOffset() > original.lastOffset();
  }

  /// Whether its transaction has an epoch of its own, whose sequences begin with 0.
  private static boolean hasOwnEpoch(AppendRequest request, RecordBatch batch) {
    Verifier verifier = request.verifier();
    return verifier != null && batch.isTransactional() && verifier.joins();
  }

  /// Appends a valid batch if its producer epoch and sequence allow it.
  private void admit(AppendRequest request, RecordBatch batch) {
    if (isPaused(request, batch)) {
      held.addLast(new Held(request, batch));
      return;
    }
    Refusal closed = log.refusal();
    if (closed != null) {
      refuse(request, closed);
      return;
    }
    if (awaitsProducerState(batch)) {
      refused.addRetried(request.records());
      refuse(request, SEND_AGAIN);
      return;
    }
    switch (log.producers()
        .decide(batch, refused.followsRefused(batch) || hasOwnEpoch(request, batch))) {
      case ProducerDecision.Accept _ when mayHaveOvertaken(batch) -> {
        refused.addRetried(request.records());
        refuse(request, SEND_AGAIN);
      }
      case ProducerDecision.Accept _ -> {
        switch (write(batch)) {
          case AppendResult.Appended(long baseOffset, long endOffset) -> {
            refused.forget(batch.producerId());
            long timestampMs = settings.logAppendTime() ? batch.maxTimestamp() : -1;
            commits.await(request, endOffset, appended(baseOffset, timestampMs));
          }
          case AppendResult.Refused(Refusal refusal) -> refuse(request, refusal);
        }
      }
      case ProducerDecision.Duplicate original when isInEndedTransaction(batch, original) -> {
        logDecision(batch, "refused:", REUSED_SEQUENCE.reason());
        commits.await(request, original.lastOffset() + 1, refused(REUSED_SEQUENCE));
      }
      case ProducerDecision.Duplicate original -> {
        logDecision(batch, "duplicate of offset", original.baseOffset());
        commits.await(
            request,
            original.lastOffset() + 1,
            appended(original.baseOffset(), original.timestampMs()));
      }
      case ProducerDecision.OlderDuplicate(long endOffset) -> {
        logDecision(batch, "duplicate of a batch before offset", endOffset);
        commits.await(request, endOffset, refused(OLDER_DUPLICATE));
      }
      // After OUT_OF_ORDER_SEQUENCE_NUMBER, librdkafka bumps its epoch and sends all again, also a
      // batch that an earlier attempt has stored.
      case ProducerDecision.Refused(Refusal refusal, _)
          when refusal.code() == ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER
              && refused.takeSuccessor(batch) ->
          refuse(request, SEND_AGAIN);
      case ProducerDecision.Refused(Refusal refusal, long dependsOn) -> {
        logDecision(batch, "refused:", refusal.reason());
        commits.await(request, dependsOn, refused(refusal));
      }
    }
  }

  /// The batch may repeat or follow one that recovery could not read.
  private boolean awaitsProducerState(RecordBatch batch) {
    return batch.hasProducerId() && new MissedProducers(replica, log).areAwaited();
  }

  /// A drain lets transactions pass. A leader change can't lose or double their batches, and a held
  /// batch could be overtaken while the next one is verified.
  private boolean isPaused(AppendRequest request, RecordBatch batch) {
    boolean leaving = context.leaving().getAsBoolean() && commits.leadership().isReplicated();
    boolean safe = batch.isTransactional() && request.acks() == AppendRequest.ACKS_ALL;
    return (log.isSwitching() || (!safe && (leaving || commits.isDraining())))
        && !commits.isStopped();
  }

  /// Whether to reject a batch of an unknown producer once. If its earlier batches went to another
  /// broker, the producer retries those first. If the producer's state has expired here, it retries
  /// this batch.
  private boolean mayHaveOvertaken(RecordBatch batch) {
    return batch.hasProducerId()
        && batch.baseSequence() > 0
        && mayHaveHadAnotherLeader()
        && log.producers().find(batch.producerId()) == null
        && !refused.isFirst(batch);
  }

  /// Also true for the last broker of a cluster that has shrunk.
  private boolean mayHaveHadAnotherLeader() {
    return context.clustered().getAsBoolean() || commits.leadership().leaderEpoch() > 0;
  }

  private AppendResult write(RecordBatch batch) {
    if (commits.isStopped()) {
      return new AppendResult.Refused(Leadership.NOT_LEADER);
    }
    batch.assign(log.endOffset(), commits.leadership().leaderEpoch());
    AppendResult result = log.append(batch.bytes());
    if (result instanceof AppendResult.Appended(long baseOffset, long endOffset)) {
      Invariant.equal(
          baseOffset, batch.baseOffset(), "a batch must get the assigned offset", log.id());
      // A write that fails at once is already rolled back. The log reports that later.
      Invariant.check(
          endOffset == log.endOffset() || !log.acceptsAppends(),
          "a batch must be appended at the log end offset",
          log.id());
      replica.counts().appended(batch.recordCount(), batch.sizeInBytes());
    }
    return result;
  }

  private void logDecision(RecordBatch batch, String outcome, Object detail) {
    if (LOG.isDebugEnabled()) {
      LOG.debug(
          "{}: batch of producer {} epoch {} from sequence {}: {} {}",
          log.id(),
          batch.producerId(),
          batch.producerEpoch(),
          batch.baseSequence(),
          outcome,
          detail);
    }
  }

  /// @param timestampMs the batch's largest timestamp with LogAppendTime and for duplicates; else
  ///   -1
  private AppendAnswer appended(long baseOffset, long timestampMs) {
    return new AppendAnswer(
        ErrorCode.NONE, baseOffset, timestampMs, replica.startOffset(log), null, List.of(), true);
  }

  private AppendAnswer refused(Refusal refusal) {
    return new AppendAnswer(
        refusal.code(), -1, -1, replica.startOffset(log), refusal.reason(), List.of(), true);
  }

  private void refuse(AppendRequest request, BatchVerdict.Refused why) {
    if (why.code() == ErrorCode.UNSUPPORTED_COMPRESSION_TYPE
        && context.work().isFirstRefusal(RecordBatch.compressionId(request.records()))) {
      LOG.warn("{}: batch rejected: {}", log.name(), why.message());
    }
    if (why.code() == SEND_AGAIN.code()) {
      refused.addRetried(request.records());
    }
    long logStart = why.ofContents() ? replica.startOffset(log) : -1;
    refuse(
        request, new AppendAnswer(why.code(), -1, -1, logStart, why.message(), why.faults(), true));
  }

  private void refuse(AppendRequest request, Refusal refusal) {
    refuse(request, refused(refusal));
  }

  private void refuse(AppendRequest request, AppendAnswer answer) {
    refused.add(request.records());
    replica.counts().refused();
    if (LOG.isDebugEnabled()) {
      LOG.debug("{}: append refused: {}, {}", log.id(), answer.error(), answer.message());
    }
    request.answer(answer);
  }

  private record Held(AppendRequest request, RecordBatch batch) {}
}
