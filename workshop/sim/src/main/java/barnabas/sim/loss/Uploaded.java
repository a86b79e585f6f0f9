package barnabas.sim.loss;

import barnabas.log.PartitionLog;
import barnabas.log.file.EpochHistory;
import barnabas.log.readiness.Need;
import java.util.List;

/// The offsets of a partition's records in the remote store, which no election may lose.
public record Uploaded(long startOffset, long endOffset, EpochHistory epochs) {
  static final Uploaded NONE = new Uploaded(0, 0, new EpochHistory(List.of()));

  /// The first offset of either tier.
  long startWith(PartitionLog log) {
    return precedes(log) ? startOffset : log.startOffset();
  }

  /// The leader epochs of both tiers.
  EpochHistory epochsWith(PartitionLog log) {
    if (!precedes(log)) {
      return new EpochHistory(log.epochs().entries());
    }
    var joined = new EpochHistory(epochs.entries());
    joined.cutFrom(log.startOffset());
    // After a crash, an emptied log may have an earlier epoch than its deleted records.
    if (log.startOffset() < log.endOffset()) {
      log.epochs().entries().forEach(each -> joined.wrote(each.epoch(), each.startOffset()));
    }
    return joined;
  }

  /// Whether a log must be discarded before it leads.
  boolean overrides(PartitionLog log) {
    return log.endOffset() < endOffset
        || (Math.max(startOffset, log.startOffset()) < endOffset
            && log.isReady(new Need.Epoch(epochs.latest()))
            && log.epochs().epochAt(endOffset - 1) != epochs.latest());
  }

  private boolean precedes(PartitionLog log) {
    return startOffset < log.startOffset() && log.startOffset() <= endOffset;
  }
}
