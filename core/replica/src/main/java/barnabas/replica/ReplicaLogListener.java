package barnabas.replica;

import barnabas.log.LogListener;
import barnabas.log.PartitionLog;
import barnabas.log.file.LogId;
import barnabas.log.retention.Hold;
import barnabas.log.retention.LogRemoval;
import barnabas.replica.common.Tiers;
import barnabas.replica.follower.Follower;
import barnabas.replica.leader.Followers;
import barnabas.replica.leader.Leader;
import barnabas.wire.Refusal;
import barnabas.world.Loop;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Forwards a log's events to its replica's current role. Owned by the partition's loop.
final class ReplicaLogListener implements LogListener {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaLogListener.class);

  private final Loop loop;
  private final Replica replica;

  /// Whether the last appends were rolled back. A full disk repeats this, and only the first time
  /// is a warning.
  private boolean undoing;

  ReplicaLogListener(Loop loop, Replica replica) {
    this.loop = loop;
    this.replica = replica;
  }

  @Override
  public String name(LogId log) {
    return replica.name();
  }

  @Override
  public boolean isReplicated() {
    return replica.leadership().isReplicated();
  }

  @Override
  public long uploadedOffset() {
    if (!replica.settings().tier().enabled()) {
      return -1;
    }
    return replica.log() instanceof PartitionLog log ? Tiers.of(replica, log).uploadedOffset() : 0;
  }

  @Override
  public Hold hold() {
    return replica.hold();
  }

  @Override
  public Runnable beginRemoval() {
    return replica.beginRemoval();
  }

  @Override
  public boolean mayUnload() {
    return replica.mayUnload();
  }

  @Override
  public void residencyChanged() {
    replica.residencyChanged();
  }

  @Override
  public void written(long end) {
    Followers followers = replica.followers();
    if (followers != null) {
      followers.logMoved();
    }
    if (replica.role() instanceof Role.Opening || replica.awaitsRemoteLog()) {
      loop.post(replica::proceed);
    }
  }

  @Override
  public void safe(long end) {
    undoing = false;
    if (replica.role() instanceof Role.Leading(Leader leader)) {
      leader.advance();
    } else if (replica.role() instanceof Role.Following(Follower follower)) {
      follower.advance();
    }
  }

  @Override
  public void undone(long from, Refusal refusal) {
    LOG.atLevel(undoing ? Level.DEBUG : Level.WARN)
        .log("{}: appends from offset {} rolled back: {}", replica.name(), from, refusal.reason());
    undoing = true;
    replica.degrade(refusal.reason());
    if (replica.role() instanceof Role.Leading(Leader leader)) {
      leader.undone(from, refusal);
      replica.listeners().forEach(listener -> listener.undone(refusal));
    } else {
      replica.proceed();
    }
  }

  @Override
  public void removed(LogRemoval removal) {
    boolean losesHeld = uploadedOffset() < 0 && hold().covers(removal.toOffset());
    LOG.atLevel(losesHeld ? Level.WARN : Level.INFO)
        .log(
            "{}: {} deletes {}{}{} records, offsets {} to {}, the newest written at {}",
            replica.name(),
            removal.reason(),
            uploadedOffset() < 0 ? "" : "the local copy of ",
            replica.settings().log().compaction().enabled() ? "at most " : "",
            removal.toOffset() - removal.fromOffset(),
            removal.fromOffset(),
            removal.toOffset() - 1,
            Instant.ofEpochMilli(removal.newestMs()));
    replica.startMoved();
  }

  @Override
  public void switchEnded() {
    if (replica.role() instanceof Role.Leading(Leader leader)) {
      leader.resume();
    }
    replica.proceed();
  }

  @Override
  public void damaged() {
    replica.repair();
  }

  @Override
  public void failed(Refusal refusal) {
    replica.goOffline(refusal);
  }
}
