package barnabas.replica.follower;

import barnabas.log.AppendResult;
import barnabas.log.PartitionLog;
import barnabas.log.TierAccess;
import barnabas.log.producer.ProducerSnapshot;
import barnabas.log.readiness.Need;
import barnabas.log.readiness.Readiness;
import barnabas.record.RecordBatches;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.common.LogComparison;
import barnabas.replica.common.ReplicationContext;
import barnabas.replica.model.Leadership;
import barnabas.replica.model.ReadAnswer;
import barnabas.replica.model.ReadRequest;
import barnabas.replica.model.Watch;
import barnabas.replica.schema.Delivery;
import barnabas.replica.schema.Poll;
import barnabas.wire.ErrorCode;
import barnabas.wire.Payload;
import barnabas.wire.Refusal;
import barnabas.world.Invariant;
import barnabas.world.Outcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The follower role of a partition for one leader epoch: copies the leader's log. Owned by the
/// partition's loop.
///
/// Every error has the same remedy: the follower closes its stream and opens another from its log
/// end offset.
public final class Follower {
  private static final Logger LOG = LoggerFactory.getLogger(Follower.class);
  private static final long NO_STREAM = -1;

  private final LocalReplica replica;
  private final PartitionLog log;
  private final Fetcher fetcher;
  private final ReplicationContext context;
  private final ReceiveMemory receiveMemory;
  private final CopyPacer pace;
  private final Leadership leadership;
  private long stream = NO_STREAM;

  /// The leader's latest offsets on this stream; null until the leader has confirmed that the logs
  /// agree.
  private @Nullable LeaderOffsets leader;

  /// Null without a stream.
  private @Nullable FlowControl flowControl;

  /// Null without a stream, except during a load, or if only leaders serve consumers.
  private @Nullable FollowerReads reads;

  /// The parts that wait for the load of a small log; null if none does.
  private @Nullable List<HeldPart> held;

  private long leaderEndOffset;
  private int prefixVersion;
  private boolean served;
  private boolean damaged;
  private boolean reportedMayPurge;
  private boolean loading;
  private boolean awaitsRepeat;
  private boolean movingStart;
  private boolean lacksSpace;
  private boolean stopped;

  Follower(
      LocalReplica replica,
      PartitionLog log,
      ReplicationContext context,
      Fetcher fetcher,
      ReceiveMemory receiveMemory,
      CopyPacer pace) {
    this.replica = replica;
    this.log = log;
    this.context = context;
    this.fetcher = fetcher;
    this.receiveMemory = receiveMemory;
    this.pace = pace;
    this.leadership = replica.leadership();
  }

  public void start() {
    fetcher.add(this);
    resume();
  }

  public void stop() {
    stopped = true;
    suspend();
    fetcher.remove(this);
  }

  public long lag() {
    return Math.max(0, leaderEndOffset - log.endOffset());
  }

  /// Whether the log must stay loaded, for records that the leader has yet to send again.
  public boolean awaitsRepeat() {
    return awaitsRepeat;
  }

  /// The offset up to which all replicas are known to have the log.
  public long fullyReplicatedOffset() {
    return leader == null ? 0 : leader.everywhere();
  }

  public void read(ReadRequest request, Consumer<ReadAnswer> answer) {
    if (reads == null) {
      answer.accept(FollowerReads.ASK_LEADER);
    } else {
      reads.read(request, answer);
    }
  }

  /// See `Partition.watch`.
  public @Nullable Watch watch(long seenHighWatermark, Runnable moved) {
    return reads == null ? null : reads.watch(seenHighWatermark, moved);
  }

  /// Applies the current metadata and settings. Opens a stream if there is none and the link and
  /// log are ready.
  public void resume() {
    if (!reportedMayPurge && log.mayBeCompacted()) {
      closeStream();
    }
    if (stream == NO_STREAM && isReady()) {
      if (receiveMemory.isHung(log.directory())) {
        replica.requestHealthCheck();
      } else {
        open();
      }
    }
    review();
  }

  private boolean isReady() {
    return !stopped
        && !loading
        && fetcher.isConnected()
        && log.acceptsAppends()
        && !replica.isDegraded();
  }

  private void open() {
    Invariant.equal(
        replica.leadership().leaderEpoch(),
        leadership.leaderEpoch(),
        "a follower must serve only one leader epoch",
        log.id());
    Invariant.ordered(
        log.safeOffset(), log.endOffset(), "safe offset must be <= log end offset", log.id());
    flowControl = new FlowControl(replica, log, context, pace, this::reportSoon);
    if (!replica.settings().followersServe()) {
      stopReads();
    } else if (reads == null) {
      reads = new FollowerReads(replica, log, context, this::reportSoon);
    }
    reportedMayPurge = new TierAccess(log).mayPurge();
    stream =
        fetcher.open(
            this,
            new Poll.Open(
                NO_STREAM,
                log.id().topicId(),
                log.id().partition(),
                leadership.leaderEpoch(),
                log.startOffset(),
                safeOffset(),
                log.endOffset(),
                log.epochs().latest(),
                replica.settings().fetchBytesMax(),
                served,
                damaged,
                reportedMayPurge));
    if (lacksSpace || (reads != null && reads.isServing())) {
      reportSoon();
    }
  }

  private void reportSoon() {
    if (stream != NO_STREAM) {
      fetcher.report(this);
    }
  }

  /// Ends the stream, if there is one.
  public void suspend() {
    awaitsRepeat = false;
    closeStream();
    stopReads();
  }

  private void closeStream() {
    if (stream != NO_STREAM) {
      fetcher.close(stream);
      stream = NO_STREAM;
      leader = null;
      Objects.requireNonNull(flowControl).endPermit();
      flowControl = null;
    }
  }

  private void stopReads() {
    if (reads != null) {
      reads.stop();
      reads = null;
    }
  }

  long stream() {
    return stream;
  }

  Poll.Report report() {
    FlowControl wanted = Objects.requireNonNull(flowControl);
    return new Poll.Report(
        stream,
        log.startOffset(),
        safeOffset(),
        wanted.isMetered(),
        wanted.takeGrant(),
        reads != null && reads.isServing(),
        reads != null && reads.isWatched(),
        lacksSpace);
  }

  /// Reports whether this replica's disk is nearly full, if that is news.
  public void noteSpace(boolean lacks) {
    if (lacks != lacksSpace) {
      lacksSpace = lacks;
      reportSoon();
    }
  }

  /// Reports a new log start offset or safe offset to the leader.
  public void advance() {
    if (stream != NO_STREAM) {
      fetcher.report(this);
      adoptOffsets();
    }
  }

  /// Appends the next part of the stream, whose records are in `memory`.
  void take(Delivery.Part part, ReceiveMemory.Lease memory) {
    Invariant.equal(
        part.stream(), stream, "appended records must come from the open stream", log.id());
    if (part.records().size() > 0 && receiveMemory.isHung(log.directory())) {
      replica.degrade("the log directory makes no progress");
      return;
    }
    if (held != null) {
      held.add(new HeldPart(part, memory, memory.hold(log.directory())));
      return;
    }
    boolean purges = part.purgedOffset() > log.purgedOffset();
    ByteBuffer batches =
        part.records() instanceof Payload.Memory some && some.size() > 0 ? some.bytes() : null;
    Need need = purges ? Need.FILES : batches != null ? new Need.Append(batches) : null;
    if (need != null && !log.isReady(need)) {
      boolean quick = log.readiness(need) == Readiness.SHORT_WAIT;
      log.whenReady(need, quick ? holdForLoad(part, memory) : suspendForLoad());
      return;
    }
    Objects.requireNonNull(flowControl).arrived(part);
    served = !isOvertakenByPurge(part);
    prefixVersion = part.prefixVersion();
    awaitsRepeat &= part.records().size() == 0 && part.endOffset() > log.endOffset();
    leader = LeaderOffsets.of(part);
    leaderEndOffset = part.endOffset();
    log.notePurged(part.purgedOffset());
    if (!served) {
      suspend();
      resume();
      return;
    }
    if (batches != null && LogComparison.areOfEpoch(batches, part.batchEpoch())) {
      append(batches, memory, isAwaited(part));
    } else if (batches != null) {
      refuse("a batch is not of leader epoch " + part.batchEpoch());
    }
    adoptOffsets();
  }

  /// Truncates or resets the log as the leader demands, and reopens the stream. After a load the
  /// leader compares the logs again, since its demand may be outdated by then.
  void correct(Delivery.Correction correction) {
    suspend();
    boolean changesLog = correction.restartOffset() >= 0 || correction.divergingEpoch() >= 0;
    if (changesLog && !log.isReady(Need.FILES)) {
      log.whenReady(Need.FILES, suspendForLoad());
    } else if (correction.restartOffset() >= 0) {
      CorrectionMessages.reset(log, leadership, correction.restartOffset());
      ByteBuffer received = correction.producers().duplicate();
      ByteBuffer producers = ByteBuffer.allocate(received.remaining()).put(received).flip();
      log.restartAt(
          correction.restartOffset(), producers, () -> !stopped, afterTruncation(() -> {}));
    } else if (correction.divergingEpoch() >= 0) {
      truncate(LogComparison.commonEnd(log.epochs(), log.endOffset(), correction));
    } else {
      resume();
    }
  }

  /// Ends the stream, and returns the callback of a load, which opens the next one. The leader then
  /// repeats what was dropped. Consumers stay, since the log keeps its records.
  private Consumer<@Nullable Refusal> suspendForLoad() {
    closeStream();
    loading = true;
    awaitsRepeat = true;
    replica.requestHealthCheck();
    return failure -> {
      loading = false;
      if (failure == null) {
        resume();
      } else if (!stopped) {
        replica.degrade(failure.reason());
      }
      if (stream == NO_STREAM) {
        stopReads();
      }
    };
  }

  /// Holds the stream's parts, and returns the callback of a load, which appends them. Only for a
  /// small log: loading files can take long, and the parts use the memory of all partitions.
  private Consumer<@Nullable Refusal> holdForLoad(Delivery.Part first, ReceiveMemory.Lease memory) {
    List<HeldPart> parts = new ArrayList<>(1);
    parts.add(new HeldPart(first, memory, memory.hold(log.directory())));
    held = parts;
    replica.requestHealthCheck();
    return failure -> {
      held = null;
      if (failure != null && !stopped) {
        suspend();
        replica.degrade(failure.reason());
      }
      for (HeldPart each : parts) {
        if (each.part.stream() == stream) {
          take(each.part, each.memory);
        }
        each.release.run();
      }
    };
  }

  /// The offset that is reported to the leader.
  private long safeOffset() {
    return log.safeOffset();
  }

  /// A repair of the leader's log can remove tombstones and markers that were yet to be copied.
  private boolean isOvertakenByPurge(Delivery.Part part) {
    boolean hasRisen =
        part.purgedOffset() > log.purgedOffset() && log.startOffset() < log.endOffset();
    return part.purgedOffset() > log.endOffset()
        && (hasRisen || part.prefixVersion() != prefixVersion);
  }

  /// Whether a producer may wait for this replica. Only one outside the ISR gets `busy` parts.
  private static boolean isAwaited(Delivery.Part part) {
    return !part.busy() && part.highWatermark() < part.endOffset();
  }

  private void append(ByteBuffer batches, ReceiveMemory.Lease memory, boolean awaited) {
    replica.requestHealthCheck();
    if (!(log.appendCopied(batches, awaited, memory.hold(log.directory()))
        instanceof AppendResult.Refused(Refusal refusal))) {
      damaged = false;
      replica.counts().copied(batches.remaining());
    } else if (!log.acceptsAppends()) {
      suspend();
    } else if (refusal.code() == ErrorCode.OFFSET_OUT_OF_RANGE && isEmptyAtLeadersStart()) {
      beginWith(batches, memory);
    } else {
      refuse(refusal.reason());
    }
  }

  private boolean isEmptyAtLeadersStart() {
    return leader != null
        && log.startOffset() == log.endOffset()
        && log.endOffset() <= Math.max(leader.start(), replica.leadership().remote().endOffset());
  }

  /// Resets the log to a batch that contains the leader's start offset. The start moves up later.
  private void beginWith(ByteBuffer batches, ReceiveMemory.Lease memory) {
    if (!log.isReady(Need.FILES)) {
      log.whenReady(Need.FILES, suspendForLoad());
      return;
    }
    suspend();
    long baseOffset = RecordBatches.in(batches).iterator().next().baseOffset();
    if (baseOffset < 0) {
      refuse("a batch has the negative base offset " + baseOffset);
      return;
    }
    Runnable release = memory.hold(log.directory());
    log.restartAt(
        baseOffset,
        ProducerSnapshot.before(baseOffset, log.producers()),
        () -> !stopped,
        afterTruncation(
            () -> {
              if (!stopped) {
                append(batches, memory, true);
              }
              release.run();
            }));
  }

  /// Retries at once after invalid records, and after a backoff if they are invalid again.
  private void refuse(String reason) {
    suspend();
    if (damaged) {
      replica.degrade("the leader sends corrupt records");
      return;
    }
    LOG.warn(
        "{}: rejected the records from leader {} at offset {}: {}",
        log.name(),
        leadership.leaderId(),
        log.endOffset(),
        reason);
    damaged = true;
    resume();
  }

  private void truncate(long offset) {
    Invariant.check(!stopped, "a stopped follower must not truncate", log.id());
    Invariant.ordered(offset, log.endOffset(), "a truncation must not extend the log", log.id());
    CorrectionMessages.truncation(log, leadership, offset);
    replica.counts().truncated(log.endOffset() - offset);
    // The leader orders this too, but not for a last known eligible replica, nor in release 0.3.
    if (offset < log.committedHint()
        && log.mayBeCompacted()
        && !leadership.isComplete(context.brokerId())) {
      LOG.warn(
          "{}: copying the whole log again, since its compaction may rest on lost records",
          log.name());
      log.restartAt(0, ProducerSnapshot.NONE, () -> !stopped, afterTruncation(() -> {}));
    } else {
      log.truncate(offset, () -> !stopped, afterTruncation(() -> {}));
    }
  }

  /// Resumes the replica's role after a truncation. If the truncation fails, the log reports that
  /// itself.
  private Outcome<Long> afterTruncation(Runnable first) {
    replica.requestHealthCheck();
    return Outcome.of(
        _ -> {
          first.run();
          replica.proceed();
        },
        _ -> first.run());
  }

  private void adoptOffsets() {
    if (leader != null) {
      Invariant.check(!stopped, "a stopped follower must not commit", log.id());
      log.noteCommitted(leader.highWatermark());
      moveStart(leader.start());
    }
    review();
  }

  private void review() {
    if (flowControl != null) {
      flowControl.review();
    }
    if (reads != null && leader != null) {
      reads.review(leader.highWatermark());
    } else if (reads != null && reads.isServing()) {
      reads.review();
    }
  }

  private void moveStart(long offset) {
    if (movingStart || offset <= log.startOffset() || offset > log.committedHint()) {
      return;
    }
    movingStart = true;
    log.deleteRecordsBefore(
        offset,
        Outcome.of(
            _ -> {
              movingStart = false;
              // The deletion may have freed enough. The next sweep finds out.
              lacksSpace = false;
              replica.startMoved();
            },
            cause -> {
              movingStart = false;
              replica.degrade("records can't be deleted: " + cause.getMessage());
            }));
  }

  private record HeldPart(Delivery.Part part, ReceiveMemory.Lease memory, Runnable release) {}
}
