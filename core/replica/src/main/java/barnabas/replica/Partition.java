package barnabas.replica;

import barnabas.log.AppendResult;
import barnabas.log.PartitionLog;
import barnabas.log.TierAccess;
import barnabas.log.file.LogId;
import barnabas.log.readiness.Need;
import barnabas.log.retention.Hold;
import barnabas.record.RecordBatch;
import barnabas.replica.common.Tiers;
import barnabas.replica.follower.Follower;
import barnabas.replica.leader.Followers;
import barnabas.replica.leader.Leader;
import barnabas.replica.model.AppendRequest;
import barnabas.replica.model.DeletedRecords;
import barnabas.replica.model.EpochEndAnswer;
import barnabas.replica.model.HoldState;
import barnabas.replica.model.ImportAnswer;
import barnabas.replica.model.ImportRequest;
import barnabas.replica.model.KnownProducers;
import barnabas.replica.model.Leadership;
import barnabas.replica.model.ListedOffset;
import barnabas.replica.model.Marker;
import barnabas.replica.model.OpenTransaction;
import barnabas.replica.model.PartitionCounts;
import barnabas.replica.model.PartitionListener;
import barnabas.replica.model.ReadAnswer;
import barnabas.replica.model.ReadRequest;
import barnabas.replica.model.Verifier;
import barnabas.replica.model.Watch;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One partition on this broker, as request handlers and coordinators use it. Depending on the
/// [Replica]'s role, a call is served, deferred until the log is open, or fails. Owned by the
/// partition's loop.
public final class Partition {
  private final LogId id;
  private final Replica replica;

  /// Its index in the list of [Partitions].
  int position;

  Partition(Replica replica) {
    this.id = new LogId(replica.id().topicId(), replica.id().index());
    this.replica = replica;
  }

  public LogId id() {
    return id;
  }

  public String topic() {
    return replica.topic();
  }

  public Leadership leadership() {
    return replica.leadership();
  }

  public PartitionCounts counts() {
    return replica.counts();
  }

  /// The records that the topic's holds keep, as far as this replica knows their positions.
  public Hold hold() {
    return holds() instanceof HoldState state ? state.hold() : Hold.NONE;
  }

  /// Null if the topic has had no holds since this replica was opened.
  public @Nullable HoldState holds() {
    return replica.holds();
  }

  /// Acts on a poll of the holds: reviews the disks' space, and the followers' log start offsets.
  public void holdsPolled() {
    replica.reviewSpace();
    if (replica.followers() instanceof Followers followers) {
      followers.reviewIsr();
    }
  }

  /// Whether the partition is offline because of its log or disk.
  public boolean isOffline() {
    return role() instanceof Role.Offline;
  }

  /// The high watermark; -1 unless this broker is the leader.
  public long highWatermark() {
    return role() instanceof Role.Leading(Leader leader) ? leader.highWatermark() : -1;
  }

  /// Whether this broker leads, and its high watermark includes all that was ever committed.
  public boolean isEstablishedLeader() {
    return role() instanceof Role.Leading(Leader leader) && leader.isEstablished();
  }

  /// The offset after the last tombstone or marker that compaction has removed, in either tier.
  public long purgedOffset() {
    return Math.max(
        log() instanceof PartitionLog log ? log.purgedOffset() : 0,
        leadership().remote().compaction().purgedOffset());
  }

  /// The high watermark as far as this replica knows it, in any role; -1 without a log.
  public long knownHighWatermark() {
    PartitionLog log = log();
    return log == null ? -1 : log.committedHint();
  }

  /// The offsets by which a follower lags behind the leader's last reported end; 0 in other roles.
  public long replicaLag() {
    return role() instanceof Role.Following(Follower follower) ? follower.lag() : 0;
  }

  /// The last stable offset; -1 unless this broker is the leader.
  public long lastStableOffset() {
    return role() instanceof Role.Leading(Leader leader) ? leader.lastStableOffset() : -1;
  }

  /// The open transactions, oldest first; empty unless this broker is the leader, and during an
  /// import, whose transactions have no coordinator here.
  public List<OpenTransaction> openTransactions() {
    return role() instanceof Role.Leading(Leader leader)
            && !leader.isImporting()
            && !mustWaitFor(Need.FILES)
        ? leader.transactions().open()
        : List.of();
  }

  /// The first offset of the local log or of remote storage; 0 without a log.
  public long startOffset() {
    return log() instanceof PartitionLog log ? replica.startOffset(log) : 0;
  }

  /// See [Leader#lowWatermark]; 0 unless this broker is the leader.
  public long lowWatermark() {
    return role() instanceof Role.Leading(Leader leader) ? leader.lowWatermark() : 0;
  }

  /// Null unless its topic is tiered and its log is open.
  public @Nullable Tiers tiers() {
    return replica.settings().tier().enabled() && log() instanceof PartitionLog log
        ? Tiers.of(replica, log)
        : null;
  }

  /// Whether a [#read] of this offset depends on remote storage.
  public boolean isOnlyRemote(long offset) {
    return tiers() instanceof Tiers tiers
        && tiers.isUploaded(offset)
        && offset < tiers.localStartOffset();
  }

  /// An estimate of the part of its local log that a new replica copies.
  public long tailBytes() {
    if (tiers() instanceof Tiers tiers
        && tiers.hasRemoteRecords()
        && tiers.settings().copiesTail()) {
      return new TierAccess(tiers.log()).sizeFrom(tiers.pendingOffset()).bytes();
    }
    return log() instanceof PartitionLog log ? log.sizeBytes() : 0;
  }

  /// The log, null until it is open and after it failed.
  public @Nullable PartitionLog log() {
    return replica.log();
  }

  /// Appends a producer's batch. The request's listener receives the result once.
  public void append(AppendRequest request) {
    switch (role()) {
      case Role.Leading(Leader leader) -> leader.append(request);
      case Role.NotLeading other ->
          other.defer(() -> append(request), refusal -> replica.refuse(request, refusal));
    }
  }

  /// Appends a batch that the broker created, at once or not at all. Only for the topics in which
  /// brokers keep their state, whose logs stay loaded.
  public AppendResult appendOwn(RecordBatch batch) {
    return switch (role()) {
      case Role.Leading(Leader leader) -> leader.appendOwn(batch);
      case Role.NotLeading other -> new AppendResult.Refused(other.refusal());
    };
  }

  /// Appends batches of another log to a topic that is being imported. The answer follows once they
  /// are committed.
  public void importBatches(ImportRequest request, Consumer<ImportAnswer> answer) {
    switch (role()) {
      case Role.Leading _ when mustWaitFor(Need.FILES) ->
          whenReady(
              Need.FILES,
              () -> importBatches(request, answer),
              refusal -> answer.accept(ImportAnswer.refused(refusal)));
      case Role.Leading(Leader leader) -> leader.importBatches(request, answer);
      case Role.NotLeading other ->
          other.defer(
              () -> importBatches(request, answer),
              refusal -> answer.accept(ImportAnswer.refused(refusal)));
    }
  }

  /// Ends a producer's transaction. The answer is NONE once the marker is synced and committed,
  /// INVALID_PRODUCER_EPOCH or TRANSACTION_COORDINATOR_FENCED if it is outdated, else worth a
  /// retry.
  public void appendMarker(Marker marker, Consumer<ErrorCode> answer) {
    switch (role()) {
      // No transaction of this cluster is open here, and a marker would take an offset.
      case Role.Leading(Leader leader) when leader.isImporting() -> answer.accept(ErrorCode.NONE);
      case Role.Leading _ when mustWaitFor(Need.FILES) ->
          whenReady(
              Need.FILES,
              () -> appendMarker(marker, answer),
              refusal -> answer.accept(refusal.code()));
      case Role.Leading(Leader leader) -> leader.transactions().appendMarker(marker, answer);
      case Role.NotLeading other ->
          other.defer(() -> appendMarker(marker, answer), refusal -> answer.accept(refusal.code()));
    }
  }

  /// Checks a producer's epoch, and has its transaction verified unless it is open here. Within
  /// `then(null)` the caller may [#appendOwn] a transactional batch without a sequence.
  public void inTransaction(
      long producerId, short epoch, Verifier verifier, Consumer<@Nullable Refusal> then) {
    switch (role()) {
      case Role.Leading(Leader leader) ->
          leader.transactions().enter(producerId, epoch, verifier, then);
      case Role.NotLeading other ->
          other.defer(() -> inTransaction(producerId, epoch, verifier, then), then);
    }
  }

  /// Reads committed records. The result may arrive before this returns.
  public void read(ReadRequest request, Consumer<ReadAnswer> answer) {
    read(request, true, answer);
  }

  /// Like [#read], but it never waits for remote storage. After an answer that
  /// [ReadAnswer#isDownloading], a [#watch] notifies of the download's end.
  public void fetch(ReadRequest request, Consumer<ReadAnswer> answer) {
    read(request, false, answer);
  }

  private void read(ReadRequest request, boolean waits, Consumer<ReadAnswer> answer) {
    Need epoch = new Need.Epoch(request.lastFetchedEpoch());
    if (mustWaitFor(epoch)) {
      whenReady(
          epoch,
          () -> read(request, waits, answer),
          refusal -> answer.accept(ReadAnswer.refused(refusal.code())));
      return;
    }
    // Consumers end at CORRUPT_MESSAGE, but retry after a storage error.
    Consumer<ReadAnswer> done =
        read ->
            answer.accept(
                read.error() == ErrorCode.CORRUPT_MESSAGE && replica.expectsRepair()
                    ? ReadAnswer.refused(ErrorCode.KAFKA_STORAGE_ERROR)
                    : read);
    switch (role()) {
      case Role.Leading(Leader leader) -> leader.read(request, waits, done);
      case Role.Following(Follower follower) -> follower.read(request, done);
      case Role.NotLeading other ->
          other.defer(
              () -> read(request, waits, answer),
              refusal -> answer.accept(ReadAnswer.refused(refusal.code())));
    }
  }

  /// Runs `moved` once, when the high watermark advances or this broker stops serving the
  /// partition. Returns null if that has already happened.
  public @Nullable Watch watch(long seenHighWatermark, Runnable moved) {
    if (role() instanceof Role.Leading(Leader leader)
        && leader.highWatermark() == seenHighWatermark) {
      return leader.watch(moved);
    }
    return role() instanceof Role.Following(Follower follower)
        ? follower.watch(seenHighWatermark, moved)
        : null;
  }

  /// Looks up the offset for a timestamp, or for one of Kafka's special timestamps.
  public void listOffset(long timestampMs, int leaderEpoch, Consumer<ListedOffset> answer) {
    listOffset(timestampMs, leaderEpoch, false, answer);
  }

  /// The same, with `stable` among the records before the last stable offset.
  public void listOffset(
      long timestampMs, int leaderEpoch, boolean stable, Consumer<ListedOffset> answer) {
    switch (role()) {
      case Role.Leading(Leader leader) ->
          leader.listOffset(timestampMs, leaderEpoch, stable, answer);
      case Role.NotLeading other ->
          other.defer(
              () -> listOffset(timestampMs, leaderEpoch, stable, answer),
              refusal -> answer.accept(ListedOffset.refused(refusal.code())));
    }
  }

  /// Looks up the end offset of a leader epoch (KIP-320).
  public void epochEnd(int currentLeaderEpoch, int epoch, Consumer<EpochEndAnswer> answer) {
    switch (role()) {
      case Role.Leading _ when mustWaitFor(new Need.Epoch(epoch)) ->
          whenReady(
              new Need.Epoch(epoch),
              () -> epochEnd(currentLeaderEpoch, epoch, answer),
              refusal -> answer.accept(EpochEndAnswer.refused(refusal.code())));
      case Role.Leading(Leader leader) -> leader.epochEnd(currentLeaderEpoch, epoch, answer);
      case Role.NotLeading other ->
          other.defer(
              () -> epochEnd(currentLeaderEpoch, epoch, answer),
              refusal -> answer.accept(EpochEndAnswer.refused(refusal.code())));
    }
  }

  /// The producers that the log remembers, in any role: tools look for hanging transactions in all
  /// replicas of a broker (KIP-664).
  public void producers(Consumer<KnownProducers> answer) {
    PartitionLog log = log();
    if (log == null && role() instanceof Role.NotLeading other) {
      other.defer(
          () -> producers(answer),
          refusal -> answer.accept(KnownProducers.refused(refusal.code())));
    } else if (log != null && log.endOffset() == 0 && !log.isReady(Need.READ)) {
      answer.accept(new KnownProducers(ErrorCode.NONE, List.of()));
    } else if (mustWaitFor(Need.READ)) {
      whenReady(
          Need.READ,
          () -> producers(answer),
          refusal -> answer.accept(KnownProducers.refused(refusal.code())));
    } else {
      answer.accept(
          new KnownProducers(ErrorCode.NONE, Objects.requireNonNull(log).producers().summaries()));
    }
  }

  /// Deletes the records before an offset, -1 for the high watermark.
  ///
  /// @param timeoutMs how long to wait for the other replicas
  public void deleteRecords(long beforeOffset, int timeoutMs, Consumer<DeletedRecords> answer) {
    switch (role()) {
      case Role.Leading(Leader leader) -> leader.deleteRecords(beforeOffset, timeoutMs, answer);
      case Role.NotLeading other ->
          other.defer(
              () -> deleteRecords(beforeOffset, timeoutMs, answer),
              refusal -> answer.accept(DeletedRecords.refused(refusal.code())));
    }
  }

  /// Registers a listener for leadership changes and commits.
  public void listen(PartitionListener listener) {
    replica.addListener(listener);
  }

  /// Whether this broker leads and the log is open.
  public boolean isLeading() {
    return role() instanceof Role.Leading;
  }

  /// Takes the partition offline because its state in memory can't be trusted. The next start
  /// recovers it from disk.
  public void fail(String reason) {
    replica.goOffline(new Refusal(ErrorCode.KAFKA_STORAGE_ERROR, reason));
  }

  private boolean mustWaitFor(Need need) {
    return log() instanceof PartitionLog log && !log.isReady(need);
  }

  /// Repeats a call once the log is loaded. The role may have changed by then.
  private void whenReady(Need need, Runnable call, Consumer<Refusal> refused) {
    PartitionLog log = Objects.requireNonNull(log());
    Consumer<Refusal> failed =
        refusal ->
            refused.accept(role() instanceof Role.Offline offline ? offline.refusal() : refusal);
    log.whenReady(need, call, failed);
    replica.requestHealthCheck();
  }

  Replica replica() {
    return replica;
  }

  private Role role() {
    return replica.role();
  }
}
