package barnabas.coordinator.transaction;

import barnabas.metadata.image.PartitionId;
import org.jspecify.annotations.Nullable;

/// Where a marker goes: a partition in one leader epoch. In any other it is refused, since only
/// this leader remembers what tells a late marker from a timely one (ADR 13).
///
/// @param leaderId -1 while the partition has no leader
public record Destination(PartitionId partition, int leaderId, int leaderEpoch) {
  /// Finds the leaders of a coordinator's partitions.
  public interface Finder {
    /// Where a partition's markers go now; null only if it is deleted.
    @Nullable Destination find(PartitionName partition);
  }
}
