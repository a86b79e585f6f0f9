package barnabas.coordinator.consumer;

import barnabas.coordinator.state.CurrentAssignment;
import barnabas.metadata.image.PartitionId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A member's way to its target assignment (KIP-848, "Member epoch bump"). First it revokes the
/// partitions that are not in its target. Once it has confirmed that, it gets the target epoch and
/// those partitions of its target that are free. It gets the others as their owners revoke them.
///
/// One thing is stricter than in Apache Kafka: a partition that was assigned to a member stays its
/// own until the member confirms the revocation, even if its last heartbeat did not list the
/// partition yet. The member could begin to read it while that heartbeat is under way.
final class Reconciliation {
  private Reconciliation() {}

  /// The next step, possibly none.
  ///
  /// @param target what it is to read
  /// @param free whether nobody else has a partition
  /// @param owned what it says that it reads; null if it has never said so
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
