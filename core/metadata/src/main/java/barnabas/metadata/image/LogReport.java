package barnabas.metadata.image;

import barnabas.metadata.schema.PartitionSet;

/// The state of a replica's log at the start of its broker. Elections compare the reports of the
/// last known ELR (ADR 33).
///
/// @param lastEpoch the leader epoch of its last record; -1 if it has none
public record LogReport(int brokerId, int lastEpoch, long endOffset, Condition condition) {

  /// The signs of a loss, from the best to the worst. The ordinal is stored.
  public enum Condition {
    /// There is none. But after a crash, a lost end looks like one that was never written.
    UNVERIFIED,
    /// The journal is damaged, or records were acknowledged before their sync.
    SUSPECT,
    /// Records before the end offset can't be read.
    DAMAGED
  }

  static LogReport of(PartitionSet.Report stored) {
    if (stored.condition() < 0 || stored.condition() >= Condition.values().length) {
      throw new IllegalArgumentException("unknown log condition " + stored.condition());
    }
    return new LogReport(
        stored.brokerId(),
        stored.lastEpoch(),
        stored.endOffset(),
        Condition.values()[stored.condition()]);
  }

  PartitionSet.Report stored() {
    return new PartitionSet.Report(brokerId, lastEpoch, endOffset, (byte) condition.ordinal());
  }

  public boolean showsLoss() {
    return condition != Condition.UNVERIFIED;
  }

  /// Whether this log is complete, given that of another replica that had all committed records.
  public boolean isVerifiedBy(LogReport other) {
    return brokerId != other.brokerId && !isWorseThan(other) && !(showsLoss() && other.showsLoss());
  }

  /// The epoch comes before the length, since an older copy may have records that were truncated
  /// since.
  boolean isWorseThan(LogReport other) {
    if (isDamaged() != other.isDamaged()) {
      return isDamaged();
    }
    return isBehind(other);
  }

  /// Compares the ends only.
  boolean isBehind(LogReport other) {
    boolean byEpoch = lastEpoch != other.lastEpoch && Math.min(lastEpoch, other.lastEpoch) >= 0;
    return byEpoch ? lastEpoch < other.lastEpoch : endOffset < other.endOffset;
  }

  public boolean isDamaged() {
    return condition == Condition.DAMAGED;
  }

  /// The same, with at least the condition [Condition#SUSPECT].
  public LogReport suspected() {
    return showsLoss() ? this : new LogReport(brokerId, lastEpoch, endOffset, Condition.SUSPECT);
  }
}
