package barnabas.replica;

import barnabas.log.PartitionLog;
import barnabas.log.TierAccess;
import barnabas.log.file.Damage;
import barnabas.log.readiness.Need;
import barnabas.log.retention.Hold;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.common.LogComparison.Match;
import barnabas.replica.common.Tiers;
import barnabas.replica.follower.Follower;
import barnabas.replica.leader.Followers;
import barnabas.replica.leader.Leader;
import barnabas.replica.leader.RefusedProducers;
import barnabas.replica.model.AppendAnswer;
import barnabas.replica.model.AppendRequest;
import barnabas.replica.model.HoldState;
import barnabas.replica.model.Leadership;
import barnabas.replica.model.PartitionCounts;
import barnabas.replica.model.PartitionListener;
import barnabas.replica.model.PartitionSettings;
import barnabas.replica.repair.Repairs;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.world.Invariant;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This broker's replica of a partition: holds the log, and switches between the [Role]s that the
/// metadata assigns. Owned by the partition's loop.
///
/// A [Leader] or [Follower] lives for one leader epoch. It is stopped before the next one is
/// created, and changes nothing afterwards.
final class Replica implements LocalReplica, RequestTimeouts.Waiting {
  private static final Logger LOG = LoggerFactory.getLogger(Replica.class);
  private static final Refusal DELETED =
      new Refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER, "the partition is deleted");
  private static final Refusal STOPPED =
      new Refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER, "the broker is shutting down");

  private final PartitionId id;
  private final String topic;
  private final ReplicaContext context;
  private final RefusedProducers refused = new RefusedProducers();
  private final PartitionCounts counts = new PartitionCounts();
  private List<PartitionListener> listeners = List.of();
  private PartitionSettings settings;
  private Leadership leadership;

  /// Null until the topic has holds.
  private @Nullable HoldState holds;

  private Role role;
  private @Nullable PartitionLog log;
  private @Nullable ReplicaHealth health;
  private boolean deleted;

  /// Whether it has followed another leader. A reassignment may have made it the only replica
  /// since.
  private boolean followed;

  /// Whether the listeners were notified of the current leadership.
  private boolean announced;

  Replica(
      PartitionId id,
      String topic,
      ReplicaContext context,
      PartitionSettings settings,
      Leadership leadership) {
    this.id = id;
    this.topic = topic;
    this.context = context;
    this.settings = settings;
    this.leadership = leadership;
    this.role = firstRole();
    configureHolds();
  }

  @Override
  public PartitionId id() {
    return id;
  }

  @Override
  public String topic() {
    return topic;
  }

  @Override
  public PartitionCounts counts() {
    return counts;
  }

  @Override
  public PartitionSettings settings() {
    return settings;
  }

  @Override
  public Leadership leadership() {
    return leadership;
  }

  @Override
  public Hold hold() {
    if (holds == null || settings.holds().groups().isEmpty()) {
      return Hold.NONE;
    }
    return obeysLeader() ? Hold.UNLIMITED : holds.hold();
  }

  /// Any other replica removes held records only after its leader has. So the limits of a hold, and
  /// a full disk, can't leave the replicas with different records.
  private boolean obeysLeader() {
    return !(role instanceof Role.Leading);
  }

  @Override
  public @Nullable HoldState holds() {
    return holds;
  }

  private void configureHolds() {
    long nowNanos = context.leaders().loop().nanos();
    if (holds != null) {
      holds.configure(settings.holds(), nowNanos);
    } else if (!settings.holds().groups().isEmpty()) {
      holds = new HoldState(settings.holds(), nowNanos);
    }
  }

  /// Tells the leader whether this replica's disk is nearly full. The leader lets the holds give
  /// way if so many disks are that the partition would soon refuse writes.
  void reviewSpace() {
    if (holds == null || log == null) {
      return;
    }
    boolean lacks = new TierAccess(log).spaceMargin() < 0;
    if (role() instanceof Role.Following(Follower follower)) {
      follower.noteSpace(lacks);
    } else if (role instanceof Role.Leading(Leader leader)) {
      holds.noteSpace(
          leader.followers() instanceof Followers followers ? followers.lackSpace(lacks) : lacks);
    }
  }

  @Override
  public List<PartitionListener> listeners() {
    return listeners;
  }

  void addListener(PartitionListener listener) {
    listeners = Stream.concat(listeners.stream(), Stream.of(listener)).toList();
  }

  @Override
  public @Nullable PartitionLog log() {
    return log;
  }

  /// The current role. Also asserts that the caller is on the partition's loop.
  Role role() {
    context.leaders().loop().requireCurrent();
    return role;
  }

  /// Null unless it leads other replicas.
  @Nullable Followers followers() {
    return role() instanceof Role.Leading(Leader leader) ? leader.followers() : null;
  }

  /// Null if the partition has no other replica.
  private @Nullable ReplicaHealth health() {
    Replicator replicator = health == null ? replicator() : null;
    if (replicator != null) {
      health = new ReplicaHealth(this, replicator);
    }
    return health;
  }

  /// Frees the memory of a health state that has nothing to remember.
  void forgetHealth() {
    health = null;
  }

  @Override
  public void requestHealthCheck() {
    ReplicaHealth watched = health();
    if (watched != null) {
      watched.requestCheck();
    }
  }

  boolean isDeleted() {
    return deleted;
  }

  /// Whether its log is still to be opened.
  boolean isWanted() {
    return role() instanceof Role.Offline offline ? offline.awaited() : log == null;
  }

  void opened(PartitionLog opened) {
    Invariant.check(log == null, "a log must be opened only once", id);
    if (!isWanted()) {
      return;
    }
    if (role instanceof Role.Offline) {
      LOG.info("{}: log opened after a retry", name());
      role = firstRole();
    }
    log = opened;
    residencyChanged();
    repair();
    configureLog();
    proceed();
  }

  /// @param again whether it is retried, so that [#opened] may still be called
  void openFailed(IOException cause, boolean again) {
    if (isWanted() && !(again && role instanceof Role.Offline)) {
      String message = "the log could not be opened: " + cause.getMessage();
      goOffline(new Refusal(ErrorCode.KAFKA_STORAGE_ERROR, message), again);
    }
  }

  void changed(PartitionSettings changedSettings, Leadership next) {
    Leadership before = leadership;
    before.requireSuccessor(next, context.brokerId(), id);
    settings = changedSettings;
    configureHolds();
    leadership = next;
    repair();
    if (next.leaderEpoch() > before.leaderEpoch() && !(role() instanceof Role.Offline)) {
      Role first = firstRole();
      if (first instanceof Role.Opening opening) {
        opening.carryOverFrom(role());
      }
      resign(first, Leadership.NOT_LEADER);
    } else if (role() instanceof Role.Leading(Leader leader)) {
      Invariant.check(
          next.inSync().contains(context.brokerId()), "the leader must be in the ISR", id);
      counts.isrChanged(before.inSync(), next.inSync());
      leader.changed();
      serveFollowers(leader);
    }
    configureLog();
    proceed();
    if (next.remote().endOffset() > before.remote().endOffset()) {
      context.leaders().tiering().get().uploaded(this);
    }
    if (next.remote().startOffset() > before.remote().startOffset()) {
      startMoved();
    }
  }

  @SuppressWarnings("ReferenceEquality") // Settings and pointers stay until they change.
  boolean has(PartitionSettings other, Leadership next) {
    return settings == other
        && leadership.partitionEpoch() == next.partitionEpoch()
        && leadership.leaderEpoch() == next.leaderEpoch()
        && leadership.remote() == next.remote();
  }

  @Override
  public void proceed() {
    requestHealthCheck();
    PartitionLog open = log;
    if (open == null) {
      return;
    }
    if (isTiered() || awaitsRemoteLog()) {
      checkTiers(Tiers.of(this, open));
    }
    if (role() instanceof Role.Opening opening) {
      if (!(isOrWasReplicated() || isTiered()) || isAtRest(open)) {
        lead(open, opening);
      }
    } else if (role instanceof Role.Elsewhere && !awaitsRemoteLog()) {
      follow(open);
    } else if (role instanceof Role.Following(Follower follower)) {
      follower.resume();
    }
    if (isTiered()) {
      context.leaders().tiering().get().changed(this);
    }
  }

  /// An elected replica refuses requests until its log continues the remote records.
  private void checkTiers(Tiers tiers) {
    if ((role instanceof Role.Opening || awaitsRemoteLog()) && isAtRest(tiers.log())) {
      if (!tiers.mayLead()) {
        resign(new Role.Elsewhere(), Leadership.NOT_LEADER);
        return;
      }
      tiers.log().noteCommitted(tiers.committedOffset());
      role = awaitsRemoteLog() ? firstRole() : role;
    }
  }

  @Override
  public boolean isLeading() {
    return role() instanceof Role.Leading;
  }

  @Override
  public boolean awaitsRemoteLog() {
    return role() instanceof Role.Elsewhere && leadership.leaderId() == context.brokerId();
  }

  @Override
  public void startMoved() {
    Followers followers = followers();
    if (followers != null) {
      followers.logMoved();
    } else if (role instanceof Role.Following(Follower follower)) {
      follower.advance();
    }
  }

  void deleted() {
    deleted = true;
    goOffline(DELETED);
  }

  void stopped() {
    goOffline(STOPPED);
  }

  void goOffline(Refusal refusal) {
    goOffline(refusal, false);
  }

  /// @param awaited whether its log may still be opened
  private void goOffline(Refusal refusal, boolean awaited) {
    log = null;
    context.loaded().remove(this);
    if (deleted) {
      context.troubled().remove(this);
    } else if (refusal.code() != STOPPED.code()) {
      context.troubled().add(this);
    }
    resign(new Role.Offline(refusal, awaited), refusal);
    if (refusal.code() == ErrorCode.KAFKA_STORAGE_ERROR) {
      LOG.error("{}: offline: {}", name(), refusal.reason());
      degrade("the log is offline");
    }
  }

  @Override
  public void degrade(String reason) {
    ReplicaHealth degraded = health();
    if (degraded != null) {
      degraded.failed(reason);
    }
  }

  @Override
  public boolean isDegraded() {
    return health != null && health.isDegraded();
  }

  @Override
  public void failAfterBug(RuntimeException bug) {
    context.leaders().bugs().accept("appending to " + name(), bug);
    goOffline(APPEND_BUG);
  }

  /// Fails an append that reached this replica while it is not the leader.
  void refuse(AppendRequest request, Refusal refusal) {
    refused.add(request.records());
    counts.refused();
    request.answer(AppendAnswer.refused(refusal.code(), refusal.reason()));
  }

  /// Starts a repair of the log's corrupt records, if there are other replicas.
  void repair() {
    if (Repairs.firstDamage(this) instanceof Damage first) {
      context.troubled().add(this);
      if (replicator() instanceof Replicator replicator) {
        replicator.repairs().add(this, first);
      }
    }
  }

  @Override
  public RepairState repairState() {
    return replicator() instanceof Replicator own ? own.repairs().state(this) : RepairState.NONE;
  }

  @Override
  public Match match(int brokerId) {
    return followers() instanceof Followers followers ? followers.match(brokerId) : Match.NONE;
  }

  /// Whether nothing here needs the log to stay loaded.
  boolean mayUnload() {
    Replicator replicator = replicator();
    return !InternalTopic.isWrittenByBrokers(topic)
        && (!(role() instanceof Role.Leading(Leader leader)) || leader.isIdle())
        && !(role() instanceof Role.Following(Follower follower) && follower.awaitsRepeat())
        && (replicator == null || !replicator.repairs().has(this));
  }

  void residencyChanged() {
    if (log != null && log.isReady(Need.FILES)) {
      context.loaded().add(this);
      return;
    }
    context.loaded().remove(this);
    if (role() instanceof Role.Leading(Leader leader)) {
      leader.trim();
    }
  }

  @Override
  public void sweep() {
    if (log != null) {
      reviewSpace();
      log.sweep(log.committedHint(), fullyReplicatedOffset());
      repair();
    }
  }

  @Override
  public boolean refuseOverdue(long nowNanos) {
    return role() instanceof Role.Leading(Leader leader) && leader.refuseOverdue(nowNanos);
  }

  private long fullyReplicatedOffset() {
    if (!leadership.isReplicated()) {
      return Long.MAX_VALUE;
    }
    if (role() instanceof Role.Following(Follower follower)) {
      return follower.fullyReplicatedOffset();
    }
    Followers followers = followers();
    return followers == null ? 0 : followers.fullyReplicatedOffset();
  }

  private @Nullable Replicator replicator() {
    return leadership.isReplicated() ? context.replicator().get() : null;
  }

  private boolean isOrWasReplicated() {
    return leadership.isReplicated() || followed;
  }

  private Role firstRole() {
    return leadership.leaderId() == context.brokerId() ? new Role.Opening() : new Role.Elsewhere();
  }

  @SuppressWarnings("ReferenceEquality") // The first use of a record's equals slows the start.
  private void configureLog() {
    if (log != null && log.settings() != settings.log()) {
      log.settings(settings.log());
    }
  }

  /// Whether the log end offset can no longer decrease through a truncation or a rollback.
  /// Followers compare their logs with it.
  private static boolean isAtRest(PartitionLog log) {
    return log.acceptsAppends() && log.writtenOffset() == log.endOffset();
  }

  private void lead(PartitionLog open, Role.Opening opening) {
    Invariant.equal(
        leadership.leaderId(), context.brokerId(), "the leader must be the elected broker", id);
    Invariant.check(
        leadership.inSync().contains(leadership.leaderId()), "the leader must be in the ISR", id);
    if (isOrWasReplicated()) {
      // Another leader may have accepted the batches that were rejected here.
      refused.clear();
    }
    if (holds != null) {
      // Only a leader is told of a group that has moved back.
      holds.revoke(context.leaders().loop().nanos());
    }
    var leader = new Leader(this, open, context.leaders(), refused, this::parked, this::committed);
    boolean carries = leader.takeOver(opening.carried());
    role = new Role.Leading(leader);
    leader.logElection();
    serveFollowers(leader);
    committed();
    opening.end();
    if (carries) {
      leader.releaseCarried();
    }
  }

  private void serveFollowers(Leader leader) {
    Replicator replicator = replicator();
    if (replicator == null) {
      return;
    }
    if (leader.followers() == null) {
      leader.replicate(replicator.context(), replicator.senders(), replicator.requests());
      replicator.context().events().add("elected as leader", this);
    }
    replicator.senders().offer(id());
  }

  private void follow(PartitionLog open) {
    Invariant.check(
        leadership.leaderId() != context.brokerId(), "a broker must not follow itself", id);
    Replicator replicator = replicator();
    if (replicator != null && leadership.leaderId() != PartitionState.NO_LEADER) {
      Follower follower = replicator.follower(this, open);
      role = new Role.Following(follower);
      followed = true;
      replicator.context().events().add("following broker " + leadership.leaderId(), this);
      follower.start();
    }
  }

  /// Sets the next role first, since a failed request may be retried from its callback.
  private void resign(Role next, Refusal refusal) {
    Role before = role();
    role = next;
    announced = false;
    switch (before) {
      case Role.Leading(Leader leader) -> {
        LOG.debug("{}: no longer the leader: {}", name(), refusal.reason());
        leader.stop(refusal);
      }
      case Role.Opening opening -> opening.end();
      case Role.Following(Follower follower) -> follower.stop();
      case Role.Elsewhere _, Role.Offline _ -> {}
    }
    if (holds != null) {
      holds.noteSpace(false);
      holds.abandonRemovals();
    }
    listeners.forEach(listener -> listener.resigned(refusal));
  }

  private void parked() {
    context.timeouts().watch(this);
    requestHealthCheck();
  }

  private void committed() {
    if (role() instanceof Role.Leading(Leader leader) && leader.isEstablished()) {
      if (!announced) {
        announced = true;
        listeners.forEach(PartitionListener::leads);
      }
      for (PartitionListener listener : listeners) {
        listener.committed(leader.highWatermark());
      }
    }
  }
}
