package barnabas.replica.leader;

import barnabas.log.AppendResult;
import barnabas.log.PartitionLog;
import barnabas.log.readiness.Need;
import barnabas.record.RecordBatch;
import barnabas.replica.common.CommittedLog;
import barnabas.replica.common.IsrRequests;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.common.RemoteReads;
import barnabas.replica.common.ReplicationContext;
import barnabas.replica.model.AppendAnswer;
import barnabas.replica.model.AppendRequest;
import barnabas.replica.model.DeletedRecords;
import barnabas.replica.model.EpochEndAnswer;
import barnabas.replica.model.ImportAnswer;
import barnabas.replica.model.ImportRequest;
import barnabas.replica.model.LeaderSettings;
import barnabas.replica.model.Leadership;
import barnabas.replica.model.ListedOffset;
import barnabas.replica.model.ReadAnswer;
import barnabas.replica.model.ReadRequest;
import barnabas.replica.model.Watch;
import barnabas.replica.sender.ReplicationSenders;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The leader role of a partition for one leader epoch: serves appends, reads and offset lookups.
/// Owned by the partition's loop.
///
/// [Appender] validates and appends, [CommitTracker] computes the high watermark, and [Followers]
/// tracks the other replicas.
public final class Leader {
  private static final Logger LOG = LoggerFactory.getLogger(Leader.class);

  private final LocalReplica replica;
  private final PartitionLog log;
  private final CommitTracker commits;
  private final CommittedLog committed;

  /// Whether a download of the epochs has failed, and no fetch has reported that yet.
  private boolean manifestFailed;

  private final LeaderContext context;
  private final RefusedProducers refused;

  /// Null until something is appended, and again after [#trim].
  private @Nullable Writers writers;

  private LeaderSettings settings;
  private @Nullable Followers followers;

  /// Whether a download has ended that a fetch may have missed between its read and its watch.
  private boolean downloaded;

  /// @param refused kept by the replica across leader epochs
  /// @param parked called when a request begins to wait, so that its timeout is checked
  /// @param advanced called when the high watermark has advanced
  public Leader(
      LocalReplica replica,
      PartitionLog log,
      LeaderContext context,
      RefusedProducers refused,
      Runnable parked,
      Runnable advanced) {
    Leadership leadership = replica.leadership();
    this.replica = replica;
    this.log = log;
    this.settings = replica.settings().leader();
    this.commits =
        new CommitTracker(
            context.loop(), log, leadership, settings.inSyncReplicasMin(), parked, advanced);
    this.committed =
        new CommittedLog(context.loop(), replica, log, commits::highWatermark, commits::isStopped);
    this.context = context;
    this.refused = refused;
  }

  private Writers writers() {
    if (writers == null) {
      var verifications = new Verifications(replica, log);
      writers =
          new Writers(
              new Appender(context, log, commits, verifications, settings, refused, replica),
              new Transactions(
                  context.loop(), log, commits, this::appendOwn, verifications, replica));
    }
    return writers;
  }

  /// Whether no append is in progress that needs the loaded log.
  public boolean isIdle() {
    return writers == null || writers.appender.isIdle();
  }

  /// Frees the memory for appends, unless the log's files are loaded: a small log gets few appends.
  public void trim() {
    if (!log.isReady(Need.FILES) && isIdle()) {
      writers = null;
      commits.trim();
    }
  }

  public void logElection() {
    Leadership leadership = commits.leadership();
    LOG.debug(
        "{}: leader of log {} in epoch {}, offsets {} to {}",
        replica.name(),
        log.id(),
        leadership.leaderEpoch(),
        log.startOffset(),
        log.endOffset());
    if (leadership.unclean()) {
      LOG.warn(
          "{}: unclean leader election in epoch {}: committed records from offset {} on may be lost; the log ends at {}",
          replica.name(),
          leadership.leaderEpoch(),
          log.committedHint(),
          log.endOffset());
    }
  }

  /// Starts to track followers. Called once, as soon as the partition has other replicas.
  public void replicate(
      ReplicationContext context, ReplicationSenders senders, IsrRequests requests) {
    followers = new Followers(replica, log, commits, context, senders, requests, this::resume);
    commits.replicate(followers);
  }

  /// Null before [#replicate].
  public @Nullable Followers followers() {
    return followers;
  }

  public long highWatermark() {
    return commits.highWatermark();
  }

  public long lastStableOffset() {
    return committed.readableEnd(true);
  }

  /// No replica that may be elected begins before this offset, so no later leader does.
  public long lowWatermark() {
    return Math.min(replica.startOffset(log), commits.lowWatermark());
  }

  /// See [CommitTracker#isEstablished].
  public boolean isEstablished() {
    return commits.isEstablished();
  }

  /// Applies a change of settings or metadata within the leader epoch.
  public void changed() {
    Leadership leadership = replica.leadership();
    LOG.debug("{}: {} becomes {}", log.id(), commits.leadership(), leadership);
    settings = replica.settings().leader();
    if (writers != null) {
      writers.appender.settings(settings);
    }
    commits.changed(leadership, settings.inSyncReplicasMin());
    if (followers != null) {
      followers.changed();
    }
    commits.advance();
  }

  /// Ends the leader epoch, and fails all waiting requests.
  public void stop(Refusal refusal) {
    AppendAnswer answer = AppendAnswer.unsettled(refusal.code(), refusal.reason());
    if (writers != null) {
      writers.appender.stop(answer);
    }
    commits.stop(answer);
    if (replica.isTiered()) {
      context.tiering().get().resigned(replica);
    }
    if (followers != null) {
      followers.stop();
    }
  }

  public void append(AppendRequest request) {
    if (isImporting() || settings.standbyEpoch() >= 0) {
      replica.counts().refused();
      request.answer(AppendAnswer.refused(whyClosed().code(), whyClosed().reason()));
      return;
    }
    try {
      writers().appender.append(request);
    } catch (RuntimeException bug) {
      replica.failAfterBug(bug);
      if (request.listener().awaits(request.slot())) {
        request.answer(AppendAnswer.refused(ErrorCode.UNKNOWN_SERVER_ERROR, null));
      }
    }
  }

  /// Appends a batch that the broker created, at once or not at all. The log's files must be
  /// loaded.
  public AppendResult appendOwn(RecordBatch batch) {
    if (isImporting()) {
      return new AppendResult.Refused(whyClosed());
    }
    try {
      replica.requestHealthCheck();
      return writers().appender.appendOwn(batch);
    } catch (RuntimeException bug) {
      replica.failAfterBug(bug);
      return new AppendResult.Refused(LocalReplica.APPEND_BUG);
    }
  }

  /// Whether the log is a copy of another, which nothing else may append to.
  public boolean isImporting() {
    return settings.importing();
  }

  private Refusal whyClosed() {
    return settings.standbyEpoch() >= 0 ? Importer.STANDBY : Importer.IMPORTING;
  }

  /// See `Partition.importBatches`.
  public void importBatches(ImportRequest request, Consumer<ImportAnswer> answer) {
    if (writers != null && writers.appender.hasWaitingBatches()) {
      // A batch that was admitted before the cluster was closed may yet be appended.
      answer.accept(ImportAnswer.refused(ErrorCode.LEADER_NOT_AVAILABLE));
      return;
    }
    try {
      replica.requestHealthCheck();
      new Importer(replica, log, commits, deletion()).append(request, answer);
    } catch (RuntimeException bug) {
      replica.failAfterBug(bug);
      // The caller answers the request.
      throw bug;
    }
  }

  public Transactions transactions() {
    return writers().transactions;
  }

  /// Runs a task once, when the high watermark advances, a download ends or the leader stops. Null
  /// if the caller should read again instead.
  public @Nullable Watch watch(Runnable moved) {
    boolean missed = downloaded;
    downloaded = false;
    return missed ? null : commits.watch(moved);
  }

  /// Recalculates the high watermark after the log's safe offset has advanced.
  public void advance() {
    commits.advance();
    trim();
  }

  /// Fails the appends from an offset on, which the log has rolled back.
  public void undone(long from, Refusal refusal) {
    writers().appender.undone(from, refusal);
  }

  /// Continues with paused appends, if the pause has ended.
  public void resume() {
    if (writers != null) {
      writers.appender.resume();
    }
  }

  /// Fails the requests that have timed out, and returns whether others still wait.
  public boolean refuseOverdue(long nowNanos) {
    return commits.refuseOverdue(nowNanos);
  }

  /// Removes the waiting appends, for this broker's next leader epoch.
  public CarriedAppends carryOver() {
    return commits.carryOver();
  }

  /// See [CommitTracker#takeOver].
  public boolean takeOver(CarriedAppends carried) {
    return commits.takeOver(carried);
  }

  /// See [CommitTracker#releaseCarried].
  public void releaseCarried() {
    commits.releaseCarried();
  }

  /// @param waits see `Partition.fetch`
  public void read(ReadRequest request, boolean waits, Consumer<ReadAnswer> answer) {
    if (committed.needsRemoteEpochs(request)) {
      validateRemotely(request, waits, answer);
      return;
    }
    ReadAnswer mismatch = committed.mismatch(request);
    readUnless(mismatch == null ? elsewhere(request) : mismatch, request, waits, answer);
  }

  /// A fetch that may not wait finds the manifest in the cache when it is repeated.
  private void validateRemotely(ReadRequest request, boolean waits, Consumer<ReadAnswer> answer) {
    if (manifestFailed) {
      manifestFailed = false;
      answer.accept(committed.empty(ErrorCode.KAFKA_STORAGE_ERROR));
      return;
    }
    boolean[] open = {true};
    lookup()
        .epochEnd(
            request.lastFetchedEpoch(),
            end -> {
              ErrorCode error =
                  commits.isStopped() ? ErrorCode.NOT_LEADER_OR_FOLLOWER : end.error();
              if (open[0]) {
                open[0] = false;
                readUnless(
                    error == ErrorCode.NONE
                        ? committed.mismatch(request, end)
                        : ReadAnswer.refused(error),
                    request,
                    waits,
                    answer);
              } else {
                manifestFailed = error != ErrorCode.NONE;
                if (!manifestFailed) {
                  notifyOfDownload();
                }
              }
            });
    if (open[0] && !waits) {
      open[0] = false;
      answer.accept(committed.empty(committed.checkEpoch(request.leaderEpoch())).downloading());
    }
  }

  private void readUnless(
      @Nullable ReadAnswer instead,
      ReadRequest request,
      boolean waits,
      Consumer<ReadAnswer> answer) {
    if (instead == null) {
      committed.read(
          request,
          replica.isTiered() ? new CommittedLog.Remote(this::remote, waits) : null,
          answer);
    } else {
      answer.accept(instead);
    }
  }

  /// The response that redirects a consumer to another broker; null if it is served here.
  private @Nullable ReadAnswer elsewhere(ReadRequest request) {
    // An isolated leader serves what it has, but the log may go on at its successor.
    if (commits.isIsolated()
        && request.offset() >= committed.readableEnd(request.readCommitted())) {
      return ReadAnswer.refused(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
    // A follower without the epochs of the store would send the consumer back.
    boolean stays =
        replica.leadership().mayHaveReplacedRemotely(request.lastFetchedEpoch(), log.settings());
    FollowerState near = followers == null || stays ? null : followers.nearTo(request);
    return near == null ? null : committed.empty(ErrorCode.NONE).preferring(near.brokerId());
  }

  /// Looks up the offset for a timestamp, among the records that the consumer may read.
  public void listOffset(
      long timestampMs, int leaderEpoch, boolean readCommitted, Consumer<ListedOffset> answer) {
    ErrorCode epoch = committed.checkEpoch(leaderEpoch);
    if (epoch != ErrorCode.NONE) {
      answer.accept(ListedOffset.refused(epoch));
    } else {
      lookup().list(timestampMs, readCommitted, answer);
    }
  }

  /// Looks up the end offset of a leader epoch.
  public void epochEnd(int currentLeaderEpoch, int epoch, Consumer<EpochEndAnswer> answer) {
    ErrorCode error = committed.checkEpoch(currentLeaderEpoch);
    if (error == ErrorCode.NONE) {
      lookup().epochEnd(epoch, answer);
    } else {
      answer.accept(EpochEndAnswer.refused(error));
    }
  }

  /// Deletes the records before an offset, -1 for the high watermark.
  public void deleteRecords(long beforeOffset, int timeoutMs, Consumer<DeletedRecords> answer) {
    long offset = beforeOffset == OffsetLookup.LATEST ? highWatermark() : beforeOffset;
    if (!settings.deletable()) {
      answer.accept(DeletedRecords.refused(ErrorCode.POLICY_VIOLATION));
    } else if (!commits.isEstablished()
        && (beforeOffset == OffsetLookup.LATEST || offset > highWatermark())) {
      answer.accept(DeletedRecords.refused(ErrorCode.LEADER_NOT_AVAILABLE));
    } else if (offset < 0 || offset > highWatermark()) {
      answer.accept(DeletedRecords.refused(ErrorCode.OFFSET_OUT_OF_RANGE));
    } else {
      long before = replica.startOffset(log);
      deletion()
          .deleteBefore(
              offset,
              error -> {
                if (error == ErrorCode.NONE) {
                  awaitDeletion(before, timeoutMs, answer);
                } else {
                  answer.accept(DeletedRecords.refused(error));
                }
              });
    }
  }

  private void awaitDeletion(long startBefore, int timeoutMs, Consumer<DeletedRecords> answer) {
    long start = replica.startOffset(log);
    // Kafka Streams asks again and again, mostly for what is gone already.
    if (start > startBefore) {
      LOG.info("{}: log start offset raised to {} by DeleteRecords", log.name(), start);
    }
    commits.awaitDeletion(
        Math.min(start, log.startOffset()),
        timeoutMs,
        error -> answer.accept(new DeletedRecords(error, error == ErrorCode.NONE ? start : -1)));
  }

  private RemoteReads remote() {
    return context.tiering().get().reader(replica, this::notifyOfDownload);
  }

  private void notifyOfDownload() {
    downloaded = true;
    commits.notifyWatches();
  }

  private OffsetLookup lookup() {
    return new OffsetLookup(replica, log, commits, committed, context);
  }

  private RecordDeletion deletion() {
    return new RecordDeletion(replica, log, commits, context);
  }

  private record Writers(Appender appender, Transactions transactions) {}
}
