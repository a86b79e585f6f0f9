package barnabas.replica.leader;

import barnabas.log.PartitionLog;
import barnabas.log.file.Damage;
import barnabas.log.file.EpochHistory;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.common.LogComparison.Match;
import barnabas.world.Outcome;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Relates a leader's unreadable batches to its followers' logs.
record LeaderDamage(PartitionLog log) {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderDamage.class);

  /// Whether a later epoch may have begun in unreadable batches before the offset up to which a
  /// follower seems to agree. Its uncommitted records would then stay, or even replace those
  /// batches. A follower with that epoch would truncate its intact copy.
  ///
  /// @param hasOtherDonor whether a complete replica may repair the batches
  boolean hidesDivergence(Match match, boolean hasOtherDonor) {
    long end = match.offset();
    return log.producers().missed() != null
        && (surrounds(end) || ((hasOtherDonor || lacksEpochOf(match)) && overlaps(end - 1, end)));
  }

  /// Advances the start over damage that all followers have deleted, as when this replica has
  /// missed a DeleteRecords. Nothing could repair it, and consumers would stop there.
  ///
  /// A follower whose copy has stopped at the damage counts with the start that it had before. If
  /// it never had those records, it counts only while a hold needs the intact ones before them.
  void trimDeleted(List<FollowerState> followers, long highWatermark, LocalReplica replica) {
    Damage first = log.damages().getFirst();
    boolean isHeld =
        first.fromOffset() > log.startOffset() && replica.hold().covers(first.fromOffset());
    long followersStart = Long.MAX_VALUE;
    for (FollowerState each : followers) {
      if (each.startOffset() < 0 || each.safeOffset() > first.fromOffset()) {
        followersStart = Math.min(followersStart, each.startOffset());
      } else if (isHeld || each.deletedOffset() > first.fromOffset()) {
        followersStart =
            Math.min(followersStart, Math.max(each.startOffset(), each.deletedOffset()));
      }
    }
    long offset = Math.min(Math.min(followersStart, highWatermark), first.toOffset());
    if (followersStart < Long.MAX_VALUE
        && offset > Math.max(first.fromOffset(), log.startOffset())) {
      LOG.warn(
          "{}: {}; deleting the records before offset {}, as all followers have",
          log.name(),
          first,
          offset);
      log.deleteRecordsBefore(
          offset,
          Outcome.of(
              _ -> replica.startMoved(),
              cause -> LOG.warn("{}: cannot delete records", log.name(), cause)));
    }
  }

  /// Whether the follower's last epoch is unknown here.
  boolean lacksEpochOf(Match match) {
    return !match.certain() || log.epochs().epochAt(match.offset() - 1) == EpochHistory.NONE;
  }

  boolean overlaps(long from, long to) {
    return log.damages().stream()
        .anyMatch(each -> Math.max(from, each.fromOffset()) < Math.min(to, each.toOffset()));
  }

  private boolean surrounds(long offset) {
    return log.damages().stream()
        .anyMatch(each -> each.fromOffset() < offset && offset < each.toOffset());
  }
}
