package barnabas.coordinator.transaction;

import barnabas.coordinator.engine.ProducerIdentity;
import java.util.List;

/// A request to the coordinator to confirm that partitions belong to a producer's ongoing
/// transaction.
public record Verification(
    String transactionalId, ProducerIdentity producer, Kind kind, List<PartitionName> partitions) {
  public Verification {
    partitions = List.copyOf(partitions);
  }

  /// The action for a partition that is not in the transaction yet.
  public enum Kind {
    /// It is refused: a client of the older protocol should have added it.
    VERIFY,
    /// It is added, as such a client asks.
    ADD,
    /// It is added, because a client of transaction.version 2 writes to it.
    JOIN
  }
}
