package barnabas.replica.leader;

import barnabas.log.PartitionLog;
import barnabas.log.file.EpochHistory;
import barnabas.log.readiness.Need;
import barnabas.metadata.image.RemotePointer;
import barnabas.replica.common.CommittedLog;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.common.Tiers;
import barnabas.replica.model.EpochEndAnswer;
import barnabas.replica.model.ListedOffset;
import barnabas.replica.remote.RemoteSearch;
import barnabas.wire.ErrorCode;
import barnabas.wire.OwnTimestamps;
import barnabas.world.Outcome;
import java.util.function.Consumer;

/// Answers a leader's ListOffsets and OffsetForLeaderEpoch requests, over both tiers. Used on the
/// partition's loop.
record OffsetLookup(
    LocalReplica replica,
    PartitionLog log,
    CommitTracker commits,
    CommittedLog committed,
    LeaderContext context) {
  static final long LATEST = -1;
  private static final long EARLIEST = -2;
  private static final long MAX_TIMESTAMP = -3;
  private static final long EARLIEST_LOCAL = -4;
  private static final long LATEST_TIERED = -5;
  private static final long EARLIEST_PENDING_UPLOAD = -6;

  /// Looks up the offset for a timestamp, among the records that the consumer may read.
  void list(long timestampMs, boolean readCommitted, Consumer<ListedOffset> answer) {
    if (dependsOnEnd(timestampMs) && !commits.isEstablished()) {
      answer.accept(ListedOffset.refused(ErrorCode.OFFSET_NOT_AVAILABLE));
    } else if (timestampMs == LATEST) {
      answer.accept(listed(committed.readableEnd(readCommitted), leaderEpoch()));
    } else if (timestampMs == MAX_TIMESTAMP || timestampMs >= 0) {
      search(timestampMs, committed.readableEnd(readCommitted), answer);
    } else if (timestampMs == EARLIEST_PENDING_UPLOAD
        && tiers().hasRemoteRecords()
        && tiers().pendingOffset() < log.endOffset()) {
      log.whenReady(
          new Need.Epoch(tiers().pointer().manifest().lastEpoch()),
          () -> answer.accept(boundary(timestampMs)),
          refusal -> answer.accept(ListedOffset.refused(refusal.code())));
    } else {
      answer.accept(boundary(timestampMs));
    }
  }

  /// The manifest knows the epochs that ended before the local log.
  void epochEnd(int epoch, Consumer<EpochEndAnswer> answer) {
    EpochEndAnswer local = committed.endOf(epoch);
    if (!replica.isTiered()
        || epoch < 0
        || local.offset() > log.startOffset()
        || !tiers().hasRemoteRecords()
        || epoch >= tiers().pointer().manifest().lastEpoch()) {
      answer.accept(local);
      return;
    }
    context
        .tiering()
        .get()
        .manifest(
            replica,
            Outcome.of(
                remote -> {
                  EpochHistory.EpochEnd end =
                      remote.epochs().endOf(epoch, remote.manifest().endOffset());
                  answer.accept(
                      end == null
                          ? local
                          : new EpochEndAnswer(ErrorCode.NONE, end.epoch(), end.endOffset()));
                },
                _ -> answer.accept(EpochEndAnswer.refused(ErrorCode.KAFKA_STORAGE_ERROR))));
  }

  private static boolean dependsOnEnd(long timestampMs) {
    return timestampMs == LATEST || timestampMs == MAX_TIMESTAMP;
  }

  private ListedOffset boundary(long timestampMs) {
    Tiers tiers = tiers();
    RemotePointer.Summary manifest = tiers.pointer().manifest();
    if (timestampMs == EARLIEST && tiers.startOffset() < log.startOffset()) {
      boolean known =
          tiers.startOffset() == manifest.startOffset()
              || manifest.startEpoch() == manifest.lastEpoch();
      return listed(tiers.startOffset(), known ? manifest.startEpoch() : -1);
    } else if (timestampMs == EARLIEST || timestampMs == EARLIEST_LOCAL) {
      return local(timestampMs == EARLIEST ? tiers.startOffset() : tiers.localStartOffset());
    } else if (timestampMs == OwnTimestamps.PURGED) {
      return listed(Math.max(log.purgedOffset(), manifest.compaction().purgedOffset()), -1);
    } else if (timestampMs == LATEST_TIERED) {
      return tiers.hasRemoteRecords()
          ? listed(manifest.endOffset() - 1, manifest.lastEpoch())
          : ListedOffset.NONE;
    } else if (timestampMs == EARLIEST_PENDING_UPLOAD) {
      // As in Kafka, an empty local log has none.
      return tiers.settings().enabled() && tiers.localStartOffset() < log.endOffset()
          ? local(tiers.pendingOffset())
          : ListedOffset.NONE;
    }
    return ListedOffset.refused(ErrorCode.UNSUPPORTED_VERSION);
  }

  /// The local log is searched first, since its start may advance meanwhile.
  private void search(long timestampMs, long end, Consumer<ListedOffset> answer) {
    boolean established = commits.isEstablished();
    Outcome<PartitionLog.Found> outcome =
        Outcome.of(
            found -> answer.accept(listed(found, established)),
            _ -> answer.accept(ListedOffset.refused(ErrorCode.KAFKA_STORAGE_ERROR)));
    Outcome<PartitionLog.Found> local =
        Outcome.of(
            found -> {
              if (found.offset() >= 0 && found.offset() < tiers().rewrittenOffset()) {
                // The local log is about to drop that record.
                answer.accept(ListedOffset.refused(ErrorCode.OFFSET_NOT_AVAILABLE));
                return;
              }
              searchRemote(
                  timestampMs,
                  found,
                  outcome,
                  () -> answer.accept(ListedOffset.refused(ErrorCode.REQUEST_TIMED_OUT)));
            },
            outcome::failed);
    if (timestampMs == MAX_TIMESTAMP) {
      log.findMaxTimestamp(end, local);
    } else {
      log.findTimestamp(timestampMs, end, local);
    }
  }

  private void searchRemote(
      long timestampMs,
      PartitionLog.Found local,
      Outcome<PartitionLog.Found> outcome,
      Runnable timedOut) {
    Tiers tiers = tiers();
    boolean largest = timestampMs == MAX_TIMESTAMP;
    long fromMs = largest ? Math.max(0, local.timestampMs()) : timestampMs;
    if (commits.isStopped()
        || tiers.startOffset() == tiers.localStartOffset()
        || tiers.pointer().manifest().maxTimestamp() < fromMs) {
      outcome.done(local);
      return;
    }
    var query =
        new RemoteSearch.Query(fromMs, largest, tiers.startOffset(), tiers.localStartOffset());
    context
        .tiering()
        .get()
        .search(
            replica,
            query,
            Outcome.of(
                remote -> outcome.done(remote.offset() < 0 ? local : remote), outcome::failed),
            timedOut);
  }

  /// @param complete whether all committed records were searched
  private ListedOffset listed(PartitionLog.Found found, boolean complete) {
    if (commits.isStopped()) {
      return ListedOffset.refused(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
    // The local log follows the pointer's start offset a moment later.
    return (found.offset() < 0 ? !complete : found.offset() < tiers().pointer().startOffset())
        ? ListedOffset.refused(ErrorCode.OFFSET_NOT_AVAILABLE)
        : new ListedOffset(
            ErrorCode.NONE, found.timestampMs(), found.offset(), found.leaderEpoch());
  }

  private static ListedOffset listed(long offset, int leaderEpoch) {
    return new ListedOffset(ErrorCode.NONE, -1, offset, leaderEpoch);
  }

  /// With the epoch of the record there; at the end of the log the leader's own.
  private ListedOffset local(long offset) {
    return listed(offset, offset >= log.endOffset() ? leaderEpoch() : log.epochs().epochAt(offset));
  }

  private int leaderEpoch() {
    return commits.leadership().leaderEpoch();
  }

  private Tiers tiers() {
    return Tiers.of(replica, log);
  }
}
