package barnabas.replica;

import barnabas.log.PartitionLog;
import barnabas.log.ReadResult;
import barnabas.log.file.EpochHistory;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.world.Outcome;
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
  private LeaderSettings settings;

  Leader(PartitionLog log, Progress progress, Appender appender, LeaderSettings settings) {
    this.log = log;
    this.progress = progress;
    this.appender = appender;
    this.settings = settings;
  }

  PartitionLog log() {
    return log;
  }

  long highWatermark() {
    return progress.highWatermark();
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
        answer.accept(ReadAnswer.diverging(highWatermark(), log.startOffset(), end));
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
    } else if (request.offset() >= highWatermark()) {
      answer.accept(ReadAnswer.nothing(highWatermark(), log.startOffset()));
    } else {
      readCommitted(request, answer);
    }
  }

  private void readCommitted(ReadRequest request, Consumer<ReadAnswer> answer) {
    log.read(
        request.offset(),
        Math.max(0, request.bytesMax()),
        highWatermark(),
        true,
        result ->
            answer.accept(
                switch (result) {
                  case ReadResult.Batches batches ->
                      ReadAnswer.of(highWatermark(), log.startOffset(), batches);
                  case ReadResult.OutOfRange _ -> outOfRange();
                  case ReadResult.Refused(Refusal refusal) ->
                      ReadAnswer.refused(refusal.code(), highWatermark(), log.startOffset());
                }));
  }

  private ReadAnswer outOfRange() {
    return ReadAnswer.refused(ErrorCode.OFFSET_OUT_OF_RANGE, highWatermark(), log.startOffset());
  }

  /// The offset that belongs to a timestamp, among what is committed.
  void listOffset(long timestampMs, int leaderEpoch, Consumer<ListedOffset> answer) {
    ErrorCode epoch = checkEpoch(leaderEpoch);
    if (epoch != ErrorCode.NONE) {
      answer.accept(ListedOffset.refused(epoch));
    } else if (timestampMs == LATEST) {
      answer.accept(listed(highWatermark(), leaderEpoch()));
    } else if (timestampMs == EARLIEST || timestampMs == EARLIEST_LOCAL) {
      answer.accept(listed(log.startOffset(), epochAt(log.startOffset())));
    } else if (timestampMs == LATEST_TIERED || timestampMs == EARLIEST_PENDING_UPLOAD) {
      answer.accept(ListedOffset.NONE);
    } else if (timestampMs == MAX_TIMESTAMP || timestampMs >= 0) {
      search(timestampMs, answer);
    } else {
      answer.accept(ListedOffset.refused(ErrorCode.UNSUPPORTED_VERSION));
    }
  }

  private void search(long timestampMs, Consumer<ListedOffset> answer) {
    Outcome<PartitionLog.Found> outcome =
        Outcome.of(
            found ->
                answer.accept(
                    new ListedOffset(
                        ErrorCode.NONE, found.timestampMs(), found.offset(), found.leaderEpoch())),
            _ -> answer.accept(ListedOffset.refused(ErrorCode.KAFKA_STORAGE_ERROR)));
    if (timestampMs == MAX_TIMESTAMP) {
      log.findMaxTimestamp(highWatermark(), outcome);
    } else {
      log.findTimestamp(timestampMs, highWatermark(), outcome);
    }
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
    if (epoch > history.latest()
        && epoch < leaderEpoch()
        && history.latest() != EpochHistory.NONE) {
      return new EpochEndAnswer(ErrorCode.NONE, history.latest(), log.endOffset());
    }
    EpochHistory.EpochEnd end = history.endOf(epoch, log.endOffset());
    return end == null
        ? new EpochEndAnswer(ErrorCode.NONE, -1, -1)
        : new EpochEndAnswer(ErrorCode.NONE, end.epoch(), end.endOffset());
  }

  /// The producers that the log remembers.
  KnownProducers producers() {
    return new KnownProducers(ErrorCode.NONE, log.producers().summaries());
  }

  /// Deletes the records before an offset, -1 for all that is committed.
  void deleteRecords(long beforeOffset, Consumer<DeletedRecords> answer) {
    long offset = beforeOffset == LATEST ? highWatermark() : beforeOffset;
    if (!settings.deletable()) {
      answer.accept(DeletedRecords.refused(ErrorCode.POLICY_VIOLATION));
    } else if (offset < 0 || offset > highWatermark()) {
      answer.accept(DeletedRecords.refused(ErrorCode.OFFSET_OUT_OF_RANGE));
    } else {
      log.deleteRecordsBefore(
          offset,
          Outcome.of(
              start -> answer.accept(new DeletedRecords(ErrorCode.NONE, start)),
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
