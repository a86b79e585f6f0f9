package barnabas.replica;

import barnabas.log.AppendResult;
import barnabas.log.LogListener;
import barnabas.log.LogRemoval;
import barnabas.log.LogSettings;
import barnabas.log.PartitionLog;
import barnabas.log.file.LogId;
import barnabas.record.RecordBatch;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.world.Loop;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// One partition on this broker, in whatever role. Owned by the loop that it is placed on.
public final class Partition {
  private static final Logger LOG = LoggerFactory.getLogger(Partition.class);
  private static final Refusal DELETED =
      new Refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER, "the partition is deleted");

  private static final Refusal BUG_IN_APPEND =
      new Refusal(ErrorCode.KAFKA_STORAGE_ERROR, "a bug was met in an append");

  private static final Refusal STOPPED =
      new Refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER, "the broker stops");

  private final LogId id;
  private final String topic;
  private final Loop loop;
  private final BatchWork work;
  private final Runnable parked;
  private final BiConsumer<String, RuntimeException> bugs;
  private final List<PartitionListener> listeners = new ArrayList<>(0);
  private LeaderSettings settings;
  private LogSettings logSettings;
  private Leadership leadership;
  private final RefusedProducers refused = new RefusedProducers();
  private final PartitionCounts counts = new PartitionCounts();
  private Role role = new Role.Opening();
  private @Nullable PartitionLog log;
  private boolean deleted;

  /// Whether appends were undone since the last one that was kept: a full disk does so again and
  /// again.
  private boolean undoing;

  Partition(
      LogId id,
      String topic,
      Loop loop,
      BatchWork work,
      PartitionSettings settings,
      Leadership leadership,
      Runnable parked,
      BiConsumer<String, RuntimeException> bugs) {
    this.id = id;
    this.topic = topic;
    this.loop = loop;
    this.work = work;
    this.settings = settings.leader();
    this.logSettings = settings.log();
    this.leadership = leadership;
    this.parked = parked;
    this.bugs = bugs;
  }

  public LogId id() {
    return id;
  }

  public String topic() {
    return topic;
  }

  public Leadership leadership() {
    return leadership;
  }

  /// What was appended here.
  public PartitionCounts counts() {
    return counts;
  }

  /// What this broker is to the partition. Everything that depends on it comes through here, so
  /// that nobody can use the partition from another loop.
  private Role role() {
    loop.requireCurrent();
    return role;
  }

  /// Whether it serves nothing because of its log or its disk.
  public boolean isOffline() {
    return role() instanceof Role.Offline;
  }

  /// The end of what is committed, -1 while it does not lead.
  public long highWatermark() {
    return role() instanceof Role.Leading(Leader leader) ? leader.highWatermark() : -1;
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
    return log;
  }

  /// Puts a batch at the end. The listener hears once what became of it.
  public void append(AppendRequest request) {
    switch (role()) {
      case Role.Leading(Leader leader) -> append(leader.appender(), request);
      case Role.NotLeading other ->
          other.defer(() -> append(request), refusal -> refuse(request, refusal));
    }
  }

  private void append(Appender appender, AppendRequest request) {
    try {
      appender.append(request);
    } catch (RuntimeException bug) {
      failed(bug);
      if (request.listener().awaits(request.slot())) {
        request.answer(AppendAnswer.refused(ErrorCode.UNKNOWN_SERVER_ERROR, null));
      }
    }
  }

  /// A bug in an append may have left anything behind, so it costs the partition.
  void failed(RuntimeException bug) {
    bugs.accept("appending to " + topic + "-" + id.partition(), bug);
    fail(BUG_IN_APPEND.reason());
  }

  /// Puts a batch of the broker's own at the end, at once or not at all.
  public AppendResult appendOwn(RecordBatch batch) {
    return switch (role()) {
      case Role.Leading(Leader leader) -> appendOwn(leader.appender(), batch);
      case Role.NotLeading other -> new AppendResult.Refused(other.refusal());
    };
  }

  private AppendResult appendOwn(Appender appender, RecordBatch batch) {
    try {
      return appender.appendOwn(batch);
    } catch (RuntimeException bug) {
      failed(bug);
      return new AppendResult.Refused(BUG_IN_APPEND);
    }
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

  private void refuse(AppendRequest request, Refusal refusal) {
    refused.add(request.records());
    counts.refused();
    request.answer(AppendAnswer.refused(refusal.code(), refusal.reason()));
  }

  /// Reads what is committed. The answer may come before this returns.
  public void read(ReadRequest request, Consumer<ReadAnswer> answer) {
    switch (role()) {
      case Role.Leading(Leader leader) -> leader.read(request, answer);
      case Role.NotLeading other ->
          other.defer(
              () -> read(request, answer),
              refusal -> answer.accept(ReadAnswer.refused(refusal.code())));
    }
  }

  /// Has `moved` called once when there is something behind the high watermark that was seen, or
  /// when this broker stops leading; null if that is so already.
  public @Nullable Watch watch(long seenHighWatermark, Runnable moved) {
    if (role() instanceof Role.Leading(Leader leader)
        && leader.highWatermark() == seenHighWatermark) {
      return leader.progress().watch(moved);
    }
    return null;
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

  /// The producers that the log remembers.
  public void producers(Consumer<KnownProducers> answer) {
    switch (role()) {
      case Role.Leading(Leader leader) -> answer.accept(leader.producers());
      case Role.NotLeading other ->
          other.defer(
              () -> producers(answer),
              refusal -> answer.accept(KnownProducers.refused(refusal.code())));
    }
  }

  /// Deletes the records before an offset, -1 for all that is committed.
  public void deleteRecords(long beforeOffset, Consumer<DeletedRecords> answer) {
    switch (role()) {
      case Role.Leading(Leader leader) -> leader.deleteRecords(beforeOffset, answer);
      case Role.NotLeading other ->
          other.defer(
              () -> deleteRecords(beforeOffset, answer),
              refusal -> answer.accept(DeletedRecords.refused(refusal.code())));
    }
  }

  /// Has somebody hear of what becomes of this partition from now on.
  public void listen(PartitionListener listener) {
    listeners.add(listener);
  }

  /// Whether this broker leads and the log is open.
  public boolean isLeading() {
    return role() instanceof Role.Leading;
  }

  /// What the log tells.
  LogListener listener() {
    return new LogListener() {
      @Override
      public String name(LogId log) {
        return topic + "-" + log.partition();
      }

      @Override
      public void safe(long end) {
        undoing = false;
        if (role() instanceof Role.Leading(Leader leader)) {
          leader.progress().advance();
          progressed();
        }
      }

      @Override
      public void undone(long from, Refusal refusal) {
        LOG.atLevel(undoing ? Level.DEBUG : Level.WARN)
            .log(
                "{}-{}: appends from {} on undone: {}",
                topic,
                id.partition(),
                from,
                refusal.reason());
        undoing = true;
        if (role() instanceof Role.Leading(Leader leader)) {
          leader.appender().undone(from, refusal);
          listeners.forEach(listener -> listener.undone(refusal));
        }
      }

      @Override
      public void removed(LogRemoval removal) {
        LOG.info(
            "{}-{}: {} deletes {}{} records, offsets {} to {}, the newest of {}",
            topic,
            id.partition(),
            removal.reason(),
            logSettings.compaction().enabled() ? "at most " : "",
            removal.toOffset() - removal.fromOffset(),
            removal.fromOffset(),
            removal.toOffset() - 1,
            Instant.ofEpochMilli(removal.newestMs()));
      }

      @Override
      public void failed(Refusal refusal) {
        goOffline(refusal);
      }
    };
  }

  void opened(PartitionLog opened) {
    Role before = role();
    switch (before) {
      case Role.Opening opening -> {
        begin(opened);
        opening.end();
        progressed();
      }
      case Role.Offline(Refusal _, boolean awaited) -> {
        if (awaited) {
          LOG.info("{}-{}: its log could be opened at last", topic, id.partition());
          begin(opened);
          progressed();
        }
      }
      case Role.Leading _, Role.Elsewhere _ -> throw new IllegalStateException("opened twice");
    }
  }

  private void begin(PartitionLog opened) {
    log = opened;
    takeRole();
    listeners.forEach(PartitionListener::leads);
  }

  /// Gives it up because what it knows can't be trusted any more. What is stored stays; the next
  /// start begins with that.
  public void fail(String reason) {
    goOffline(new Refusal(ErrorCode.KAFKA_STORAGE_ERROR, reason));
  }

  /// Its log could not be opened.
  ///
  /// @param again whether that is tried again, so that [#opened] may still come
  void openFailed(IOException cause, boolean again) {
    if (role() instanceof Role.Opening || (isWanted() && !again)) {
      String words = "the log could not be opened: " + cause.getMessage();
      goOffline(new Refusal(ErrorCode.KAFKA_STORAGE_ERROR, words), again);
    }
  }

  void changed(PartitionSettings changedSettings, Leadership changedLeadership) {
    settings = changedSettings.leader();
    leadership = changedLeadership;
    PartitionLog open = log;
    if (open != null && !changedSettings.log().equals(logSettings)) {
      open.settings(changedSettings.log());
    }
    logSettings = changedSettings.log();
    if (role() instanceof Role.Leading(Leader leader)) {
      leader.changed(settings, leadership);
      progressed();
    }
  }

  void deleted() {
    LOG.info("{}-{}: deleted", topic, id.partition());
    deleted = true;
    goOffline(DELETED);
  }

  boolean isDeleted() {
    return deleted;
  }

  /// Whether its log is still to be opened.
  boolean isWanted() {
    return role() instanceof Role.Opening
        || (role() instanceof Role.Offline offline && offline.awaited());
  }

  LogSettings logSettings() {
    return logSettings;
  }

  void stopped() {
    goOffline(STOPPED);
  }

  void sweep() {
    PartitionLog open = log;
    if (open != null && role() instanceof Role.Leading(Leader leader)) {
      open.sweep(leader.highWatermark());
    }
  }

  /// Refuses what has waited too long; whether anything still waits is the result.
  boolean refuseOverdue(long nowNanos) {
    return role() instanceof Role.Leading(Leader leader)
        && leader.progress().refuseOverdue(nowNanos);
  }

  private void takeRole() {
    PartitionLog open = Objects.requireNonNull(log, "a role needs a log");
    Progress progress = new Progress(loop, open, leadership, settings.inSyncReplicasMin(), parked);
    Verifications verifications = new Verifications(this, open);
    var transactions = new Transactions(loop, open, progress, this, verifications, listeners);
    Appender appender =
        new Appender(loop, work, open, progress, verifications, settings, refused, counts, bugs);
    role = new Role.Leading(new Leader(open, progress, appender, transactions, settings));
    LOG.debug(
        "{}-{}: leads log {} in epoch {} from offset {} to {}",
        topic,
        id.partition(),
        open.id(),
        leadership.leaderEpoch(),
        open.startOffset(),
        open.endOffset());
  }

  private void goOffline(Refusal refusal) {
    goOffline(refusal, false);
  }

  /// @param awaited whether its log may still come
  private void goOffline(Refusal refusal, boolean awaited) {
    Role before = role();
    role = new Role.Offline(refusal, awaited);
    log = null;
    switch (before) {
      case Role.Leading(Leader leader) -> leader.stop(refusal);
      case Role.Opening opening -> opening.end();
      case Role.Elsewhere _, Role.Offline _ -> {}
    }
    if (refusal.code() == ErrorCode.KAFKA_STORAGE_ERROR) {
      LOG.error("{}-{}: offline: {}", topic, id.partition(), refusal.reason());
    } else if (before instanceof Role.Leading) {
      LOG.debug("{}-{}: leads no more: {}", topic, id.partition(), refusal.reason());
    }
    listeners.forEach(listener -> listener.resigned(refusal));
  }

  private void progressed() {
    long end = highWatermark();
    for (PartitionListener listener : listeners) {
      listener.committed(end);
    }
  }
}
