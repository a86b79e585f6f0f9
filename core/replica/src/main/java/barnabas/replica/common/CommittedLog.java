package barnabas.replica.common;

import barnabas.log.PartitionLog;
import barnabas.log.ReadResult;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.ReadPlan.Purpose;
import barnabas.log.producer.AbortedTransaction;
import barnabas.replica.model.EpochEndAnswer;
import barnabas.replica.model.ReadAnswer;
import barnabas.replica.model.ReadRequest;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.world.Loop;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A consumer's view of a log in one leader epoch: the records below the high watermark. Owned by
/// the partition's loop.
public final class CommittedLog {
  private static final Logger LOG = LoggerFactory.getLogger(CommittedLog.class);

  private final Loop loop;
  private final LocalReplica replica;
  private final PartitionLog log;
  private final int leaderEpoch;
  private final LongSupplier highWatermark;
  private final BooleanSupplier stopped;

  /// @param stopped whether the replica has stopped serving reads
  public CommittedLog(
      Loop loop,
      LocalReplica replica,
      PartitionLog log,
      LongSupplier highWatermark,
      BooleanSupplier stopped) {
    this.loop = loop;
    this.log = log;
    this.replica = replica;
    this.leaderEpoch = replica.leadership().leaderEpoch();
    this.highWatermark = highWatermark;
    this.stopped = stopped;
  }

  /// The last stable offset or the high watermark.
  public long readableEnd(boolean readCommitted) {
    return readCommitted
        ? Math.max(
            log.lastStableOffset(highWatermark()),
            Math.min(highWatermark(), replica.leadership().remote().endOffset()))
        : highWatermark();
  }

  /// The error or redirection for a request whose epochs or offset do not match this log; null if
  /// they match.
  public @Nullable ReadAnswer mismatch(ReadRequest request) {
    int epoch = request.lastFetchedEpoch();
    return mismatch(request, epoch < 0 ? null : endOf(epoch));
  }

  /// Whether only the manifest has the end of the request's last fetched epoch, and it matters.
  public boolean needsRemoteEpochs(ReadRequest request) {
    int epoch = request.lastFetchedEpoch();
    return replica.leadership().mayHaveReplacedRemotely(epoch, log.settings())
        && endOf(epoch).offset() <= log.startOffset();
  }

  /// @param end of the request's last fetched epoch; null if it has none
  public @Nullable ReadAnswer mismatch(ReadRequest request, @Nullable EpochEndAnswer end) {
    ErrorCode epoch = checkEpoch(request.leaderEpoch());
    if (epoch != ErrorCode.NONE) {
      return ReadAnswer.refused(epoch);
    }
    if (end != null) {

      if (end.epoch() < 0) {
        // The diverging offset is unknown for an epoch that this log never had.
        return outOfRange();
      }
      if (end.epoch() < request.lastFetchedEpoch() || end.offset() < request.offset()) {
        return empty(ErrorCode.NONE).divergingAt(end);
      }
    }
    if (request.offset() < replica.startOffset(log) || request.offset() > log.endOffset()) {
      if (LOG.isDebugEnabled()) {
        LOG.debug(
            "{}: fetch offset {} is outside the range {} to {}",
            log.id(),
            request.offset(),
            replica.startOffset(log),
            log.endOffset());
      }
      return outOfRange();
    }
    return null;
  }

  /// Reads for a request without an [#mismatch]. The answer is never only empty batches while
  /// records follow: kafkajs and kafka-python advance by records, and would stop there.
  ///
  /// @param remote null if only the local log is read
  public void read(ReadRequest request, @Nullable Remote remote, Consumer<ReadAnswer> answer) {
    if (request.offset() >= readableEnd(request.readCommitted())) {
      answer.accept(empty(ErrorCode.NONE));
    } else {
      readFrom(request.offset(), request, remote, answer);
    }
  }

  public ReadAnswer empty(ErrorCode error) {
    return ReadAnswer.empty(error, highWatermark(), readableEnd(true), replica.startOffset(log));
  }

  /// The leader's own epoch ends at the end of the log, even if nothing was written in it yet.
  public EpochEndAnswer endOf(int epoch) {
    if (epoch == leaderEpoch) {
      return new EpochEndAnswer(ErrorCode.NONE, epoch, log.endOffset());
    }
    EpochEndAnswer end = localEndOf(epoch);
    // After a crash, a log may lack the last epochs of its deleted records.
    if (end.epoch() >= 0
        && end.offset() <= log.startOffset()
        && Tiers.of(replica, log).hasRemoteRecords()) {
      int lastEpoch = replica.leadership().remote().manifest().lastEpoch();
      return new EpochEndAnswer(ErrorCode.NONE, Math.min(epoch, lastEpoch), end.offset());
    }
    return end;
  }

  private EpochEndAnswer localEndOf(int epoch) {
    EpochHistory history = log.epochs();
    if (epoch > history.latest() && epoch < leaderEpoch) {
      // An empty log has an answer too: without one, a consumer gives up its position (KIP-320).
      int ended = history.latest() == EpochHistory.NONE ? epoch : history.latest();
      return new EpochEndAnswer(ErrorCode.NONE, ended, log.endOffset());
    }
    EpochHistory.EpochEnd end = history.endOf(epoch, log.endOffset());
    return end == null
        ? new EpochEndAnswer(ErrorCode.NONE, -1, -1)
        : new EpochEndAnswer(ErrorCode.NONE, end.epoch(), end.endOffset());
  }

  /// Validates a client's current leader epoch (KIP-320).
  public ErrorCode checkEpoch(int epoch) {
    if (epoch < 0 || epoch == leaderEpoch) {
      return ErrorCode.NONE;
    }
    return epoch < leaderEpoch ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.UNKNOWN_LEADER_EPOCH;
  }

  private void readFrom(
      long offset, ReadRequest request, @Nullable Remote remote, Consumer<ReadAnswer> answer) {
    BiConsumer<ReadResult, List<AbortedTransaction>> done =
        (result, aborted) -> {
          if (!stopped.getAsBoolean()
              && result instanceof ReadResult.Batches batches
              && !batches.hasRecords()
              && batches.nextOffset() > offset
              && batches.nextOffset() < readableEnd(request.readCommitted())) {
            batches.payload().release();
            loop.post(() -> resumeAt(batches.nextOffset(), request, remote, answer));
          } else {
            answer.accept(answerOf(result, aborted));
          }
        };
    if (remote == null) {
      readLocal(offset, request, done);
      return;
    }
    Runnable download =
        () ->
            remote
                .reads
                .get()
                .read(
                    offset,
                    Math.max(0, request.bytesMax()),
                    request.readCommitted()
                        ? refusingDoubt(done)
                        : (result, _) -> done.accept(result, List.of()),
                    remote.waits ? null : () -> answer.accept(empty(ErrorCode.NONE).downloading()));
    if (isUploaded(offset) && offset < Tiers.of(replica, log).localStartOffset()) {
      download.run();
      return;
    }
    readLocal(
        offset,
        request,
        (result, aborted) -> {
          // The local copy is damaged, was deleted meanwhile, or has lost a transaction's marker.
          // An optional read without records may only lack a file, and is repeated as a required
          // one.
          if (isUploaded(offset)
              && !(result instanceof ReadResult.Batches batches
                  && (batches.nextOffset() > offset || request.purpose() == Purpose.FETCH))) {
            download.run();
          } else {
            done.accept(result, aborted);
          }
        });
  }

  private static BiConsumer<ReadResult, List<AbortedTransaction>> refusingDoubt(
      BiConsumer<ReadResult, List<AbortedTransaction>> done) {
    return (result, aborted) -> {
      if (result instanceof ReadResult.Batches batches
          && aborted.stream().anyMatch(AbortedTransaction::isInDoubt)) {
        batches.payload().release();
        done.accept(
            new ReadResult.Refused(
                new Refusal(ErrorCode.CORRUPT_MESSAGE, "transaction markers may be lost")),
            List.of());
      } else {
        done.accept(result, aborted);
      }
    };
  }

  private boolean isUploaded(long offset) {
    return !stopped.getAsBoolean() && Tiers.of(replica, log).isUploaded(offset);
  }

  private void readLocal(
      long offset, ReadRequest request, BiConsumer<ReadResult, List<AbortedTransaction>> done) {
    int bytesMax = Math.max(0, request.bytesMax());
    log.fetch(offset, bytesMax, highWatermark(), request.readCommitted(), request.purpose(), done);
  }

  private void resumeAt(
      long offset, ReadRequest request, @Nullable Remote remote, Consumer<ReadAnswer> answer) {
    if (stopped.getAsBoolean()) {
      answer.accept(ReadAnswer.refused(ErrorCode.NOT_LEADER_OR_FOLLOWER));
    } else {
      readFrom(offset, request, remote, answer);
    }
  }

  private ReadAnswer answerOf(ReadResult result, List<AbortedTransaction> aborted) {
    if (stopped.getAsBoolean()) {
      // The log may have been truncated since the read began.
      if (result instanceof ReadResult.Batches batches) {
        batches.payload().release();
      }
      return ReadAnswer.refused(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
    return switch (result) {
      case ReadResult.Batches batches -> empty(ErrorCode.NONE).with(batches, aborted);
      case ReadResult.OutOfRange _ -> outOfRange();
      case ReadResult.Refused(Refusal refusal) -> empty(refusal.code());
    };
  }

  private ReadAnswer outOfRange() {
    return empty(ErrorCode.OFFSET_OUT_OF_RANGE);
  }

  private long highWatermark() {
    return highWatermark.getAsLong();
  }

  /// A leader's way to the remote store.
  ///
  /// @param waits see `Partition.fetch`
  public record Remote(Supplier<RemoteReads> reads, boolean waits) {}
}
