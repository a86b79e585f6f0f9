package barnabas.replica;

import barnabas.log.PartitionLog;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.world.Outcome;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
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
  private final CommittedLog committed;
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
    this.committed =
        new CommittedLog(
            log, progress.leadership().leaderEpoch(), progress::highWatermark, progress::isStopped);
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
    ReadAnswer instead = committed.objection(request);
    if (instead == null) {
      instead = elsewhere(request);
    }
    if (instead == null) {
      committed.read(request, answer);
    } else {
      answer.accept(instead);
    }
  }

  /// The answer that sends a reader to another broker, null if it is served here.
  private @Nullable ReadAnswer elsewhere(ReadRequest request) {
    // An isolated leader serves what it has, but the log may go on at its successor.
    if (progress.isIsolated()
        && request.offset() >= committed.readableEnd(request.readCommitted())) {
      return ReadAnswer.refused(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
    Followers followers = progress.followers();
    FollowerState near = followers == null ? null : followers.nearTo(request);
    return near == null ? null : committed.empty(ErrorCode.NONE).preferring(near.brokerId());
  }

  /// The offset that belongs to a timestamp, among what the consumer may read.
  void listOffset(
      long timestampMs, int leaderEpoch, boolean readCommitted, Consumer<ListedOffset> answer) {
    ErrorCode epoch = committed.checkEpoch(leaderEpoch);
    if (epoch != ErrorCode.NONE) {
      answer.accept(ListedOffset.refused(epoch));
    } else if (dependsOnEnd(timestampMs) && !progress.isEstablished()) {
      answer.accept(ListedOffset.refused(ErrorCode.OFFSET_NOT_AVAILABLE));
    } else if (timestampMs == LATEST) {
      answer.accept(listed(committed.readableEnd(readCommitted), leaderEpoch()));
    } else if (timestampMs == EARLIEST || timestampMs == EARLIEST_LOCAL) {
      answer.accept(listed(log.startOffset(), epochAt(log.startOffset())));
    } else if (timestampMs == LATEST_TIERED || timestampMs == EARLIEST_PENDING_UPLOAD) {
      answer.accept(ListedOffset.NONE);
    } else if (timestampMs == MAX_TIMESTAMP || timestampMs >= 0) {
      search(timestampMs, committed.readableEnd(readCommitted), answer);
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
    ErrorCode error = committed.checkEpoch(currentLeaderEpoch);
    return error == ErrorCode.NONE ? committed.endOf(epoch) : EpochEndAnswer.refused(error);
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
}
