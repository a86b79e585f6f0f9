package barnabas.replica.leader;

import barnabas.log.PartitionLog;
import barnabas.log.file.EpochHistory;
import barnabas.replica.common.LogComparison.Match;

/// Decides whether a leader's unreadable batches prevent the comparison with a follower's log.
record LeaderDamage(PartitionLog log) {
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
