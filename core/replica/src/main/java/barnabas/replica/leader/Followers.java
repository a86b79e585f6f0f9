package barnabas.replica.leader;

import barnabas.log.PartitionLog;
import barnabas.log.producer.ProducerSnapshot;
import barnabas.log.readiness.Need;
import barnabas.metadata.image.Features;
import barnabas.replica.common.IsrRequests;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.common.LogComparison;
import barnabas.replica.common.LogComparison.Match;
import barnabas.replica.common.MissedProducers;
import barnabas.replica.common.ReplicationContext;
import barnabas.replica.common.Tiers;
import barnabas.replica.model.Leadership;
import barnabas.replica.model.ReadRequest;
import barnabas.replica.model.ReplicaStarts;
import barnabas.replica.schema.Delivery;
import barnabas.replica.schema.Poll;
import barnabas.replica.sender.ReplicationSenders;
import barnabas.replica.sender.SenderStream;
import barnabas.replica.sender.StreamAcceptor;
import barnabas.world.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Tracks a leader's followers: accepts their replication streams and combines their progress.
/// Owned by the partition's loop, for one leader epoch.
public final class Followers implements FollowerView, StreamAcceptor {
  private final LocalReplica replica;
  private final PartitionLog log;
  private final CommitTracker commits;
  private final ReplicationContext context;
  private final ReplicationSenders senders;
  private final List<FollowerState> all = new ArrayList<>(2);
  private final IsrPolicy isr;
  private final Drain drain;
  private int partitionEpoch = -1;
  private @Nullable LogVerification verification;
  private boolean offerDue;
  private boolean wasCompacted;
  private long spreadHighWatermark;
  private long spreadFullyReplicatedOffset;

  /// @param resumeAppends called when a pause of appends may have ended
  Followers(
      LocalReplica replica,
      PartitionLog log,
      CommitTracker commits,
      ReplicationContext context,
      ReplicationSenders senders,
      IsrRequests requests,
      Runnable resumeAppends) {
    this.replica = replica;
    this.log = log;
    this.commits = commits;
    this.context = context;
    this.senders = senders;
    this.drain = new Drain(replica, log, context, all, resumeAppends, this::reviewIsr);
    this.isr = new IsrPolicy(replica, log, commits, context, requests, all, drain);
    changed();
  }

  public Drain drain() {
    return drain;
  }

  /// See [IsrPolicy#isCutOff].
  public boolean isCutOff() {
    return isr.isCutOff();
  }

  @Override
  public boolean isIsolated() {
    return isr.isIsolated();
  }

  @Override
  public boolean pausesAppends() {
    return drain.pausesAppends();
  }

  @Override
  public boolean isElectionPending() {
    return drain.isOverdue();
  }

  @Override
  public void highWatermarkChecked() {
    spreadOffsets();
    drain.advance();
  }

  @Override
  public long safeOffset() {
    long least = Long.MAX_VALUE;
    for (FollowerState follower : all) {
      if (follower.isAwaited()) {
        least = Math.min(least, follower.safeOffset());
      }
    }
    return least;
  }

  /// The offset up to which all replicas have the committed log, including offline ones.
  public long fullyReplicatedOffset() {
    long least = commits.highWatermark();
    for (FollowerState follower : all) {
      least = Math.min(least, follower.safeOffset());
    }
    return Math.max(0, least);
  }

  /// Whether a follower may lack tombstones that this log has. Its configs may be stale.
  public boolean mayPurge() {
    return wasCompacted || all.stream().anyMatch(FollowerState::mayPurge);
  }

  /// Whether so many replicas' disks are nearly full that the others could not take writes alone. A
  /// replica that is down counts as one with space, so that a restart deletes nothing.
  public boolean lackSpace(boolean leaderLacks) {
    if (leaderLacks && !Features.reached(context.image(), Features.LEADER_HOLDS_LEVEL)) {
      // Followers of release 0.5 don't report their space.
      return true;
    }
    long withSpace =
        all.stream().filter(each -> !each.lacksSpace()).count() + (leaderLacks ? 0 : 1);
    return withSpace < commits.leadership().minIsr(replica.settings().leader().inSyncReplicasMin());
  }

  public ReplicaStarts reviewStarts() {
    return isr.reviewStarts();
  }

  @Override
  public long lowWatermark() {
    long least = log.startOffset();
    for (FollowerState follower : all) {
      if (isr.mayBeElected(follower)) {
        least = Math.min(least, follower.startOffset());
      }
    }
    return Math.max(0, least);
  }

  /// The follower to which a consumer is sent, null if it stays with the leader (KIP-392).
  @Nullable FollowerState nearTo(ReadRequest request) {
    List<Integer> near = request.nearBrokers();
    if (near.isEmpty() || near.contains(context.brokerId())) {
      return null;
    }
    for (FollowerState follower : all) {
      if (near.contains(follower.brokerId()) && follower.servesConsumersAt(request.offset())) {
        return follower;
      }
    }
    return null;
  }

  /// Applies new metadata and settings. A new partition epoch ends all ISR proposals.
  void changed() {
    wasCompacted |= replica.settings().log().compaction().enabled();
    Leadership leadership = commits.leadership();
    if (leadership.partitionEpoch() != partitionEpoch) {
      Invariant.ordered(
          partitionEpoch, leadership.partitionEpoch(), "partition epochs must rise", log.id());
      partitionEpoch = leadership.partitionEpoch();
      assign(leadership.replicas());
      Invariant.equal(
          all.size() + 1, leadership.replicas().size(), "each replica must be tracked", log.id());
      isr.settled();
      drain.partitionEpochChanged();
    }
    brokersChanged();
    eachStream(SenderStream::resume);
  }

  public void brokersChanged() {
    for (FollowerState follower : all) {
      follower.registered(context.image().brokers().get(follower.brokerId()));
      isr.consider(follower);
      watchUnlessAtRest(follower);
    }
    isr.review();
  }

  @Override
  public boolean admits(SenderStream stream) {
    FollowerState follower = find(stream.followerId());
    return follower != null
        && isOfThisEpoch(stream)
        && isOfRegisteredProcess(stream, follower)
        && follower.isNewest(stream.position().stream())
        && canCompare(follower, stream)
        && !awaitsVerification(follower, stream.position())
        && (!needsProducers(correction(follower, stream.position())) || hasProducers());
  }

  /// Offers the stream again after the repair or the load that the comparison needs.
  private boolean canCompare(FollowerState follower, SenderStream stream) {
    if (!log.damages().isEmpty() && awaitsRepair(follower, stream.position())) {
      offerLater();
      return false;
    }
    return isLoaded(new Need.Epoch(stream.position().lastEpoch()));
  }

  private boolean hasProducers() {
    if (new MissedProducers(replica, log).areAwaited()) {
      offerLater();
      return false;
    }
    return isLoaded(Need.FILES);
  }

  private boolean isLoaded(Need need) {
    if (log.isReady(need)) {
      return true;
    }
    log.whenReady(need, () -> senders.offer(replica.id()), _ -> offerLater());
    return false;
  }

  private boolean awaitsRepair(FollowerState follower, Poll.Open position) {
    var damage = new LeaderDamage(log);
    Match match = comparison().match(position);
    boolean hasOtherDonor =
        all.stream().anyMatch(each -> each != follower && isr.mayBeElected(each));
    if (isr.mayLead(follower, position.endOffset())
        || !damage.hidesDivergence(match, hasOtherDonor)) {
      return false;
    }
    follower.match(!hasOtherDonor && damage.lacksEpochOf(match) ? match : Match.NONE);
    return true;
  }

  /// Compaction of either log may rest on lost records. Leader epochs don't show that: a replica
  /// can have copied a compacted prefix without the records that superseded the removed ones.
  private boolean mayDifferByCompaction(Poll.Open position) {
    return log.mayBeCompacted()
        && commits.leadership().mayHaveLostRecordsOf(position.lastEpoch())
        && position.startOffset() < position.endOffset();
  }

  private boolean mustCopyAgain(FollowerState follower, Poll.Open position) {
    return ((mayDifferByCompaction(position) && !position.resumes())
            || (isr.lacksHeldRecords(position.startOffset()) && isr.knowsWhatIsNeeded()))
        && !isr.mayBeElected(follower);
  }

  /// A log that a follower discards may be the only intact copy, so this log is verified and
  /// repaired first.
  private boolean awaitsVerification(FollowerState follower, Poll.Open position) {
    if (!mustCopyAgain(follower, position)
        && (!mayDifferByCompaction(position) || comparison().correction(position, false) == null)) {
      return false;
    }
    if (verification == null) {
      verification =
          new LogVerification(context.loop(), log, commits, () -> senders.offer(replica.id()));
      verification.start();
    }
    follower.match(mustCopyAgain(follower, position) ? comparison().match(position) : Match.NONE);
    if (replica.expectsRepair()
        || new LeaderDamage(log).overlaps(position.startOffset(), follower.match().offset())) {
      offerLater();
      return true;
    }
    return !verification.isDone();
  }

  /// For a follower that waits for a repair, the offset up to which its log agrees with this one.
  /// Both may have forgotten the high watermark.
  public Match match(int brokerId) {
    return find(brokerId) instanceof FollowerState follower ? follower.match() : Match.NONE;
  }

  private Delivery.@Nullable Correction correction(FollowerState follower, Poll.Open position) {
    Delivery.Correction byEpochs =
        comparison().correction(position, isr.mayLead(follower, position.endOffset()));
    Delivery.Correction local =
        byEpochs == null && mustCopyAgain(follower, position) ? comparison().restart() : byEpochs;
    return new TailCopy(Tiers.of(replica, log))
        .amend(
            local, position, isr.mayLead(follower, position.endOffset()), follower.restartOffset());
  }

  private static boolean needsProducers(Delivery.@Nullable Correction correction) {
    return correction != null && correction.restartOffset() > 0;
  }

  private LogComparison comparison() {
    return new LogComparison(log.epochs(), log.startOffset(), log.writtenOffset(), purgedOffset());
  }

  private void offerLater() {
    if (!offerDue) {
      offerDue = true;
      context
          .loop()
          .after(
              ReplicationContext.TICK_MS,
              () -> {
                offerDue = false;
                senders.offer(replica.id());
              });
    }
  }

  @Override
  public void serve(SenderStream stream) {
    FollowerState follower = Objects.requireNonNull(find(stream.followerId()));
    Invariant.check(!commits.isStopped(), "a stopped leader must not serve a follower", log.id());
    Poll.Open position = stream.position();
    follower.opened(position.stream());
    if (position.startOffset() > log.startOffset()) {
      // Beyond the match, it has deleted other records than this log has.
      follower.noteDeleted(Math.min(position.startOffset(), comparison().match(position).offset()));
    }
    replica.requestHealthCheck();
    Delivery.Correction correction = correction(follower, position);
    if (correction != null) {
      follower.restartOffset(correction.restartOffset());
      stream.end(
          needsProducers(correction)
              ? correction.withProducers(
                  ProducerSnapshot.before(correction.restartOffset(), log.producers()))
              : correction);
      return;
    }
    if (position.damaged() && position.endOffset() < log.writtenOffset()) {
      log.suspect(position.endOffset());
    }
    follower.lastEpoch(position.lastEpoch());
    follower.beganLater(
        !replica.settings().holds().groups().isEmpty()
            && position.startOffset() > log.startOffset());
    follower.served(stream, log.writtenOffset());
    stream.serve(new FollowerSource(replica, log, commits, context, isr, this, follower));
  }

  /// Notifies the streams of a new log start offset or of new records.
  public void logMoved() {
    context.noteProduced();
    eachStream(SenderStream::wake);
    replica.requestHealthCheck();
  }

  /// Sends the high watermark to the followers if it has changed.
  private void spreadOffsets() {
    long everywhere = fullyReplicatedOffset();
    if (spreadHighWatermark != commits.highWatermark()
        || spreadFullyReplicatedOffset != everywhere) {
      Invariant.ordered(
          spreadHighWatermark,
          commits.highWatermark(),
          "the high watermark must not decrease",
          log.id());
      spreadHighWatermark = commits.highWatermark();
      spreadFullyReplicatedOffset = everywhere;
      eachStream(SenderStream::offsetsMoved);
    }
  }

  public void tick() {
    for (FollowerState follower : all) {
      follower.tick(
          log.writtenOffset(), follower.stream() != null || senders.reach(follower.brokerId()));
      watchUnlessAtRest(follower);
    }
    isr.tick();
    commits.advance();
    if (!log.damages().isEmpty() && !isTieringEnding()) {
      new LeaderDamage(log).trimDeleted(all, commits.highWatermark(), replica);
    }
  }

  /// The followers may then lack records that they have not deleted: the store has those for them.
  private boolean isTieringEnding() {
    return replica.isTiered() && Tiers.of(replica, log).isEnding();
  }

  void stop() {
    drain.stop();
    eachStream(SenderStream::end);
  }

  public void reviewIsr() {
    isr.review();
  }

  private void watchUnlessAtRest(FollowerState follower) {
    if (!follower.isAtRest(log.writtenOffset())) {
      replica.requestHealthCheck();
    }
  }

  private boolean isOfThisEpoch(SenderStream stream) {
    return stream.position().leaderEpoch() == commits.leadership().leaderEpoch();
  }

  private static boolean isOfRegisteredProcess(SenderStream stream, FollowerState follower) {
    return stream.followerEpoch() == follower.brokerEpoch();
  }

  long purgedOffset() {
    return Math.min(log.purgedOffset(), commits.highWatermark());
  }

  private void assign(List<Integer> replicas) {
    eachStream(
        stream -> {
          if (!replicas.contains(stream.followerId())) {
            stream.end(Delivery.Correction.DEFAULT);
          }
        });
    all.removeIf(follower -> !replicas.contains(follower.brokerId()));
    for (int brokerId : replicas) {
      if (brokerId != context.brokerId() && find(brokerId) == null) {
        all.add(new FollowerState(brokerId));
      }
    }
  }

  private @Nullable FollowerState find(int brokerId) {
    for (FollowerState follower : all) {
      if (follower.brokerId() == brokerId) {
        return follower;
      }
    }
    return null;
  }

  private void eachStream(Consumer<SenderStream> task) {
    for (FollowerState follower : all) {
      SenderStream stream = follower.stream();
      if (stream != null) {
        task.accept(stream);
      }
    }
  }
}
