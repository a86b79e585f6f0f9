package barnabas.coordinator.consumer;

import barnabas.coordinator.state.CurrentAssignment;
import barnabas.metadata.image.PartitionId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reconciles a member with its target assignment (KIP-848, "Member epoch bump"). The member first
/// revokes the partitions that are not in its target. Once it has acknowledged that, it gets the
/// target epoch and the free partitions of its target. It gets the others as their owners revoke
/// them.
///
/// One rule is stricter than in Apache Kafka: an assigned partition belongs to the member until it
/// acknowledges the revocation, even if its last heartbeat did not list the partition yet. The
/// member could have started to read it while that heartbeat was in flight.
final class Reconciliation {
  private Reconciliation() {}

  /// Computes the next step, which may change nothing.
  ///
  /// @param target the member's target assignment
  /// @param free whether a partition has no other owner
  /// @param owned the partitions that the member reports as owned; null if it never has
  static CurrentAssignment step(
      CurrentAssignment now,
      int targetEpoch,
      SortedSet<PartitionId> target,
      Predicate<PartitionId> free,
      @Nullable SortedSet<PartitionId> owned) {
    return switch (now.state()) {
      case STABLE -> now.epoch() == targetEpoch ? now : towards(now, targetEpoch, target, free);
      case UNREVOKED ->
          owned == null || !Collections.disjoint(owned, now.revoking().keySet())
              ? now
              : towards(now, targetEpoch, target, free);
      case UNRELEASED -> towards(now, targetEpoch, target, free);
    };
  }

  private static CurrentAssignment towards(
      CurrentAssignment now,
      int targetEpoch,
      SortedSet<PartitionId> target,
      Predicate<PartitionId> free) {
    SortedMap<PartitionId, Integer> kept = new TreeMap<>();
    SortedMap<PartitionId, Integer> surplus = new TreeMap<>();
    now.assigned()
        .forEach(
            (partition, since) ->
                (target.contains(partition) ? kept : surplus).put(partition, since));
    if (!surplus.isEmpty()) {
      return new CurrentAssignment(
          now.epoch(), now.previousEpoch(), CurrentAssignment.State.UNREVOKED, kept, surplus);
    }
    boolean all = true;
    for (PartitionId partition : target) {
      if (free.test(partition)) {
        kept.putIfAbsent(partition, targetEpoch);
      } else {
        all = false;
      }
    }
    return new CurrentAssignment(
        targetEpoch,
        now.epoch() == targetEpoch ? now.previousEpoch() : now.epoch(),
        all ? CurrentAssignment.State.STABLE : CurrentAssignment.State.UNRELEASED,
        kept,
        new TreeMap<>());
  }
}
