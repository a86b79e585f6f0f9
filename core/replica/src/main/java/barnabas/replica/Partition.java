package barnabas.replica;

import barnabas.log.AppendResult;
import barnabas.log.PartitionLog;
import barnabas.log.file.LogId;
import barnabas.record.RecordBatch;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One partition on this broker, as clients and coordinators see it: each call goes to the leader,
/// waits for it or is refused, by the role of its [Replica]. Owned by the loop that it is placed
/// on.
public final class Partition {
  private final LogId id;
  private final Replica replica;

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

  /// What was appended here.
  public PartitionCounts counts() {
    return replica.counts();
  }

  /// Whether it serves nothing because of its log or its disk.
  public boolean isOffline() {
    return role() instanceof Role.Offline;
  }

  /// The end of what is committed, -1 while it does not lead.
  public long highWatermark() {
    return role() instanceof Role.Leading(Leader leader) ? leader.highWatermark() : -1;
  }

  /// The end of what this replica has and knows to be committed, in any role; -1 without a log.
  public long knownHighWatermark() {
    PartitionLog log = log();
    return log == null ? -1 : log.committedHint();
  }

  /// By how many offsets it is behind the leader's end, as last heard; 0 unless it follows.
  public long replicaLag() {
    return role() instanceof Role.Following(Follower follower) ? follower.lag() : 0;
  }

  /// The end of what `read_committed` may read, -1 while it does not lead.
  public long lastStableOffset() {
    return role() instanceof Role.Leading(Leader leader) ? leader.lastStableOffset() : -1;
  }

  /// The oldest first; none while it does not lead.
  public List<OpenTransaction> openTransactions() {
    return role() instanceof Role.Leading(Leader leader) ? leader.transactions().open() : List.of();
  }

  /// The log, null until it is open and after it failed.
  public @Nullable PartitionLog log() {
    return replica.log();
  }

  /// Puts a batch at the end. The listener hears once what became of it.
  public void append(AppendRequest request) {
    switch (role()) {
      case Role.Leading(Leader leader) -> leader.append(request);
      case Role.NotLeading other ->
          other.defer(() -> append(request), refusal -> replica.refuse(request, refusal));
    }
  }

  /// Puts a batch of the broker's own at the end, at once or not at all.
  public AppendResult appendOwn(RecordBatch batch) {
    return switch (role()) {
      case Role.Leading(Leader leader) -> leader.appendOwn(batch);
      case Role.NotLeading other -> new AppendResult.Refused(other.refusal());
    };
  }

  /// Ends a producer's transaction. The answer is NONE once the marker is synced and committed,
  /// INVALID_PRODUCER_EPOCH or TRANSACTION_COORDINATOR_FENCED if it is outdated, else worth a
  /// retry.
  public void appendMarker(Marker marker, Consumer<ErrorCode> answer) {
    switch (role()) {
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

  /// Reads what is committed. The answer may come before this returns.
  public void read(ReadRequest request, Consumer<ReadAnswer> answer) {
    switch (role()) {
      case Role.Leading(Leader leader) -> leader.read(request, answer);
      case Role.Following(Follower follower) -> follower.read(request, answer);
      case Role.NotLeading other ->
          other.defer(
              () -> read(request, answer),
              refusal -> answer.accept(ReadAnswer.refused(refusal.code())));
    }
  }

  /// Has `moved` called once when there is something behind the high watermark that was seen, or
  /// when this broker stops serving it; null if that is so already.
  public @Nullable Watch watch(long seenHighWatermark, Runnable moved) {
    if (role() instanceof Role.Leading(Leader leader)
        && leader.highWatermark() == seenHighWatermark) {
      return leader.watch(moved);
    }
    return role() instanceof Role.Following(Follower follower)
        ? follower.watch(seenHighWatermark, moved)
        : null;
  }

  /// The offset that belongs to a timestamp or to one of Kafka's special timestamps.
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

  /// Where an epoch ended (KIP-320).
  public void epochEnd(int currentLeaderEpoch, int epoch, Consumer<EpochEndAnswer> answer) {
    switch (role()) {
      case Role.Leading(Leader leader) -> answer.accept(leader.epochEnd(currentLeaderEpoch, epoch));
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
    } else {
      answer.accept(
          new KnownProducers(ErrorCode.NONE, Objects.requireNonNull(log).producers().summaries()));
    }
  }

  /// Deletes the records before an offset, -1 for all that is committed.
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

  /// Has somebody hear of what becomes of this partition from now on.
  public void listen(PartitionListener listener) {
    replica.listeners().add(listener);
  }

  /// Whether this broker leads and the log is open.
  public boolean isLeading() {
    return role() instanceof Role.Leading;
  }

  /// Gives it up because what it knows can't be trusted any more. What is stored stays; the next
  /// start begins with that.
  public void fail(String reason) {
    replica.goOffline(new Refusal(ErrorCode.KAFKA_STORAGE_ERROR, reason));
  }

  Replica replica() {
    return replica;
  }

  private Role role() {
    return replica.role();
  }
}
