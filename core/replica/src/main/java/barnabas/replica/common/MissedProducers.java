package barnabas.replica.common;

import barnabas.log.PartitionLog;
import barnabas.log.file.Damage;
import barnabas.log.readiness.Need;
import org.jspecify.annotations.Nullable;

/// Tells whether a log's producer state lacks batches that its recovery could not read. Used on the
/// partition's loop.
public record MissedProducers(LocalReplica replica, PartitionLog log) {

  /// Whether another replica or the manifest may still complete the state. Until then, the state
  /// must neither decide on a batch or marker, nor be passed on.
  public boolean areAwaited() {
    return range() != null
        && (replica.repairState() != LocalReplica.RepairState.NONE
            || deleted() != null
            || Tiers.of(replica, log).lacksProducers());
  }

  /// The missed range if its batches are deleted, so that only another replica's state has them.
  public @Nullable Damage deleted() {
    return range() instanceof Damage missed
            && missed.toOffset() <= log.startOffset()
            && replica.leadership().isReplicated()
            && !Tiers.of(replica, log).lacksProducers()
        ? missed
        : null;
  }

  private @Nullable Damage range() {
    return log.isReady(Need.FILES) ? log.producers().missed() : null;
  }
}
