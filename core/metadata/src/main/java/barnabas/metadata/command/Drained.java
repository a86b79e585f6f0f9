package barnabas.metadata.command;

import static java.util.stream.Collectors.toMap;

import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import java.util.Collection;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// The set of drained partitions: those whose leaders have stopped appending, and whose successors
/// have all their records. A planned leader change applies only to these, so that no record
/// acknowledged with `acks=1` is lost (ADR 21). Immutable.
@FunctionalInterface
public interface Drained {
  Drained NONE = (_, _) -> null;
  Drained ALL = (_, _) -> _ -> true;

  /// The replicas that have all of the leader's records; null if the leader is not drained.
  @Nullable IntPredicate successors(PartitionId id, PartitionState partition);

  /// A drain is valid only in its partition epoch.
  static Drained of(Collection<Handover> handovers) {
    Map<PartitionId, Handover> byId = handovers.stream().collect(toMap(Handover::id, each -> each));
    return (id, partition) -> {
      Handover drain = byId.get(id);
      return drain == null || drain.partitionEpoch() != partition.partitionEpoch()
          ? null
          : replica -> replica == drain.successorId();
    };
  }
}
