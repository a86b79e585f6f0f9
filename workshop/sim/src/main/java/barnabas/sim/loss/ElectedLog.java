package barnabas.sim.loss;

import barnabas.log.PartitionLog;
import barnabas.log.file.EpochHistory;
import barnabas.log.readiness.Need;

/// The log of a leader from an unclean election or a recovery.
///
/// @param epoch the election's leader epoch
/// @param complete false if `epochs` has only the first and the last one, as in an unloaded log
/// @param endOffset the end of the records from before the election
/// @param stableOffset the start of the first transaction that has no marker before that end
record ElectedLog(
    int epoch,
    EpochHistory epochs,
    boolean complete,
    long startOffset,
    long stableOffset,
    long endOffset,
    long nanos) {
  static ElectedLog of(int epoch, PartitionLog log, Uploaded remote, long nanos) {
    boolean discarded = remote.overrides(log);
    EpochHistory epochs = discarded ? remote.epochs() : remote.epochsWith(log);
    long end =
        epochs.entries().stream()
            .filter(each -> each.epoch() >= epoch)
            .mapToLong(EpochHistory.Entry::startOffset)
            .findFirst()
            .orElse(discarded ? remote.endOffset() : log.endOffset());
    if (discarded) {
      return ofRemote(epoch, remote, end, nanos);
    }
    return new ElectedLog(
        epoch,
        epochs,
        log.isReady(Need.READ),
        remote.startWith(log),
        log.lastStableOffset(end),
        end,
        nanos);
  }

  /// The log of a leader that has discarded its local records.
  static ElectedLog ofRemote(int epoch, Uploaded remote, long end, long nanos) {
    return new ElectedLog(epoch, remote.epochs(), true, remote.startOffset(), end, end, nanos);
  }

  /// Whether a record of an earlier leader is missing.
  boolean lacks(long offset, int recordEpoch) {
    int own = epochs.epochAt(offset);
    boolean known =
        offset >= startOffset
            && (complete || own == epochs.latest() || recordEpoch >= epochs.latest());
    return recordEpoch < epoch && (offset >= endOffset || (known && own != recordEpoch));
  }
}
