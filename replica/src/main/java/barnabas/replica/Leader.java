package barnabas.replica;

import barnabas.log.PartitionLog;
import barnabas.log.ReadResult;
import barnabas.log.file.EpochHistory;
import barnabas.log.producer.AbortedTransaction;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.world.Outcome;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The leading role of a partition: answers what is asked of its log, as far as that is committed,
/// and holds what appends go through. Owned by the partition's loop.
final class Leader {
  private static final Logger LOG = LoggerFactory.getLogger(Leader.class);

  private static final long LATEST = -1;
  private static final long EARLIEST = -2;
  private static final long MAX_TIMESTAMP = -3;
  private static final long EARLIEST_LOCAL = -4;
  private static final long LATEST_TIERED = -5;
  private static final long EARLIEST_PENDING_UPLOAD = -6;

  private final PartitionLog log;
  private final Progress progress;
  private final Appender appender;
  private final Transactions transactions;
  private final Runnable startMoved;
  private LeaderSettings settings;

  Leader(
      PartitionLog log,
      Progress progress,
      Appender appender,
      Transactions transactions,
      LeaderSettings settings,
      Runnable startMoved) {
    this.log = log;
    this.progress = progress;
    this.appender = appender;
    this.transactions = transactions;
    this.settings = settings;
    this.startMoved = startMoved;
  }

  PartitionLog log() {
    return log;
  }

  long highWatermark() {
    return progress.highWatermark();
  }

  long lastStableOffset() {
    return log.lastStableOffset(highWatermark());
  }

  /// Up to where a consumer may read.
  private long readableEnd(boolean readCommitted) {
    return readCommitted ? lastStableOffset() : highWatermark();
  }

  /// Takes markers.
  Transactions transactions() {
    return transactions;
  }

  /// Takes appends.
  Appender appender() {
    return appender;
  }

  /// What is committed, and who waits for more.
  Progress progress() {
    return progress;
  }

  void changed(LeaderSettings changedSettings, Leadership leadership) {
    LOG.debug("{}: {} becomes {}", log.id(), progress.leadership(), leadership);
    settings = changedSettings;
    appender.settings(settings);
    progress.changed(leadership, settings.inSyncReplicasMin());
  }

  /// Nothing more will be committed here.
  void stop(Refusal refusal) {
    AppendAnswer answer = AppendAnswer.unsettled(refusal.code(), refusal.reason());
    appender.stop(answer);
    progress.stop(answer);
  }

  void read(ReadRequest request, Consumer<ReadAnswer> answer) {
    ErrorCode epoch = checkEpoch(request.leaderEpoch());
    if (epoch != ErrorCode.NONE) {
      answer.accept(ReadAnswer.refused(epoch));
      return;
    }
    if (request.lastFetchedEpoch() >= 0) {
      EpochEndAnswer end = endOf(request.lastFetchedEpoch());
      if (end.epoch() < 0) {
        // Whoever has records of an epoch that this log never had can't tell where they part.
        answer.accept(outOfRange());
        return;
      }
      if (end.epoch() < request.lastFetchedEpoch() || end.offset() < request.offset()) {
        answer.accept(empty(ErrorCode.NONE).divergingAt(end));
        return;
      }
    }
    if (request.offset() < log.startOffset() || request.offset() > log.endOffset()) {
      if (LOG.isDebugEnabled()) {
        LOG.debug(
            "{}: a read at {} is out of range, which goes from {} to {}",
            log.id(),
            request.offset(),
            log.startOffset(),
            log.endOffset());
      }
      answer.accept(outOfRange());
    } else if (request.offset() >= readableEnd(request.readCommitted())) {
      answer.accept(nothingNew());
    } else {
      readRecords(request, answer);
    }
  }

  /// An isolated leader serves what it has, but the log may go on at its successor.
  private ReadAnswer nothingNew() {
    return progress.isIsolated()
        ? ReadAnswer.refused(ErrorCode.NOT_LEADER_OR_FOLLOWER)
        : empty(ErrorCode.NONE);
  }

  private void readRecords(ReadRequest request, Consumer<ReadAnswer> answer) {
    int bytesMax = Math.max(0, request.bytesMax());
    if (request.readCommitted()) {
      log.readStable(
          request.offset(),
          bytesMax,
          highWatermark(),
          (result, aborted) -> answer.accept(answerOf(result, aborted)));
    } else {
      log.read(
          request.offset(),
          bytesMax,
          highWatermark(),
          true,
          result -> answer.accept(answerOf(result, List.of())));
    }
  }

  private ReadAnswer answerOf(ReadResult result, List<AbortedTransaction> aborted) {
    if (progress.isStopped()) {
      // The log may have been cut since the read began.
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

  private ReadAnswer empty(ErrorCode error) {
    return ReadAnswer.empty(error, highWatermark(), lastStableOffset(), log.startOffset());
  }

  /// The offset that belongs to a timestamp, among what the consumer may read.
  void listOffset(
      long timestampMs, int leaderEpoch, boolean readCommitted, Consumer<ListedOffset> answer) {
    ErrorCode epoch = checkEpoch(leaderEpoch);
    if (epoch != ErrorCode.NONE) {
      answer.accept(ListedOffset.refused(epoch));
    } else if (dependsOnEnd(timestampMs) && !progress.isEstablished()) {
      answer.accept(ListedOffset.refused(ErrorCode.OFFSET_NOT_AVAILABLE));
    } else if (timestampMs == LATEST) {
      answer.accept(listed(readableEnd(readCommitted), leaderEpoch()));
    } else if (timestampMs == EARLIEST || timestampMs == EARLIEST_LOCAL) {
      answer.accept(listed(log.startOffset(), epochAt(log.startOffset())));
    } else if (timestampMs == LATEST_TIERED || timestampMs == EARLIEST_PENDING_UPLOAD) {
      answer.accept(ListedOffset.NONE);
    } else if (timestampMs == MAX_TIMESTAMP || timestampMs >= 0) {
      search(timestampMs, readableEnd(readCommitted), answer);
    } else {
      answer.accept(ListedOffset.refused(ErrorCode.UNSUPPORTED_VERSION));
    }
  }

  private static boolean dependsOnEnd(long timestampMs) {
    return timestampMs == LATEST || timestampMs == MAX_TIMESTAMP;
  }

  private void search(long timestampMs, long end, Consumer<ListedOffset> answer) {
    boolean established = progress.isEstablished();
    Outcome<PartitionLog.Found> outcome =
        Outcome.of(
            found -> answer.accept(listed(found, established)),
            _ -> answer.accept(ListedOffset.refused(ErrorCode.KAFKA_STORAGE_ERROR)));
    if (timestampMs == MAX_TIMESTAMP) {
      log.findMaxTimestamp(end, outcome);
    } else {
      log.findTimestamp(timestampMs, end, outcome);
    }
  }

  /// @param complete whether all committed records were searched
  private ListedOffset listed(PartitionLog.Found found, boolean complete) {
    if (progress.isStopped()) {
      return ListedOffset.refused(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
    return found.offset() < 0 && !complete
        ? ListedOffset.refused(ErrorCode.OFFSET_NOT_AVAILABLE)
        : new ListedOffset(
            ErrorCode.NONE, found.timestampMs(), found.offset(), found.leaderEpoch());
  }

  private static ListedOffset listed(long offset, int leaderEpoch) {
    return new ListedOffset(ErrorCode.NONE, -1, offset, leaderEpoch);
  }

  /// The epoch of the record at an offset; at the end of the log the leader's own.
  private int epochAt(long offset) {
    return offset >= log.endOffset() ? leaderEpoch() : log.epochs().epochAt(offset);
  }

  /// Where an epoch ended.
  EpochEndAnswer epochEnd(int currentLeaderEpoch, int epoch) {
    ErrorCode error = checkEpoch(currentLeaderEpoch);
    return error == ErrorCode.NONE ? endOf(epoch) : EpochEndAnswer.refused(error);
  }

  /// The leader's own epoch ends at the end of the log, even if nothing was written in it yet.
  private EpochEndAnswer endOf(int epoch) {
    if (epoch == leaderEpoch()) {
      return new EpochEndAnswer(ErrorCode.NONE, epoch, log.endOffset());
    }
    EpochHistory history = log.epochs();
    if (epoch > history.latest() && epoch < leaderEpoch()) {
      // An empty log has an answer too: without one, a consumer gives up its position (KIP-320).
      int ended = history.latest() == EpochHistory.NONE ? epoch : history.latest();
      return new EpochEndAnswer(ErrorCode.NONE, ended, log.endOffset());
    }
    EpochHistory.EpochEnd end = history.endOf(epoch, log.endOffset());
    return end == null
        ? new EpochEndAnswer(ErrorCode.NONE, -1, -1)
        : new EpochEndAnswer(ErrorCode.NONE, end.epoch(), end.endOffset());
  }

  /// Deletes the records before an offset, -1 for all that is committed.
  void deleteRecords(long beforeOffset, int timeoutMs, Consumer<DeletedRecords> answer) {
    long offset = beforeOffset == LATEST ? highWatermark() : beforeOffset;
    if (!settings.deletable()) {
      answer.accept(DeletedRecords.refused(ErrorCode.POLICY_VIOLATION));
    } else if (!progress.isEstablished() && (beforeOffset == LATEST || offset > highWatermark())) {
      answer.accept(DeletedRecords.refused(ErrorCode.LEADER_NOT_AVAILABLE));
    } else if (offset < 0 || offset > highWatermark()) {
      answer.accept(DeletedRecords.refused(ErrorCode.OFFSET_OUT_OF_RANGE));
    } else {
      long before = log.startOffset();
      log.deleteRecordsBefore(
          offset,
          Outcome.of(
              start -> {
                // Kafka Streams asks again and again, mostly for what is gone already.
                if (start > before) {
                  LOG.info("{}: starts at {}, as a client asked", log.name(), start);
                  startMoved.run();
                }
                progress.awaitDeletion(
                    start,
                    timeoutMs,
                    error ->
                        answer.accept(
                            new DeletedRecords(error, error == ErrorCode.NONE ? start : -1)));
              },
              _ -> answer.accept(DeletedRecords.refused(ErrorCode.KAFKA_STORAGE_ERROR))));
    }
  }

  private int leaderEpoch() {
    return progress.leadership().leaderEpoch();
  }

  /// Compares what a client takes for the leader's epoch with what it is (KIP-320).
  ErrorCode checkEpoch(int epoch) {
    if (epoch < 0 || epoch == leaderEpoch()) {
      return ErrorCode.NONE;
    }
    return epoch < leaderEpoch() ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.UNKNOWN_LEADER_EPOCH;
  }
}
