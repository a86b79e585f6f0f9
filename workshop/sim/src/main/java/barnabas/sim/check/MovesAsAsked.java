package barnabas.sim.check;

import barnabas.client.TopicPartition;
import barnabas.metadata.image.PartitionState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Checks reassignments. A partition has its initial replicas or requested ones. A reassignment
/// removes no replica before it completes, and completes only when its new replicas are in sync.
/// The last accepted reassignment determines the final replicas.
public final class MovesAsAsked {

  private static final String PROMISE = "reassignments match their requests";

  private final Map<TopicPartition, Set<Set<Integer>>> allowed = new HashMap<>();
  private final Map<TopicPartition, List<Integer>> promised = new HashMap<>();
  private final Set<TopicPartition> unsure = new HashSet<>();

  /// A request for these replicas is about to leave, or the cluster may give them unasked.
  public void allow(TopicPartition name, List<Integer> replicas) {
    allowed.computeIfAbsent(name, _ -> new HashSet<>()).add(Set.copyOf(replicas));
  }

  /// @param target null if no replicas are promised any more, as after a cancellation
  public void accepted(TopicPartition name, @Nullable List<Integer> target) {
    promised.compute(name, (_, _) -> target);
  }

  /// A request got no clear answer, and may take effect at any time.
  public void leftOpen(TopicPartition name) {
    unsure.add(name);
  }

  public void changed(TopicPartition name, PartitionState was, PartitionState is) {
    if (was.move() == null) {
      allow(name, was.replicas());
    }
    Set<Set<Integer>> known = allowed.getOrDefault(name, Set.of());
    boolean whole =
        is.move() != null
            ? known.stream().anyMatch(is.replicas()::containsAll)
            : known.contains(Set.copyOf(is.replicas()));
    if (!whole) {
      throw new Violation(
          PROMISE, "%s was %s, and changed without a request to %s".formatted(name, was, is));
    }
    boolean shrunk = !is.replicas().containsAll(was.replicas());
    // One image may show the end of a move and then the growth of an internal topic.
    boolean endedFirst =
        is.partitionEpoch() > was.partitionEpoch() + 1
            && known.contains(
                is.replicas().stream()
                    .filter(id -> !is.adding().contains(id))
                    .collect(Collectors.toSet()));
    if (!endedFirst
        && !is.replicas().containsAll(was.original())
        && is.adding().stream()
            .anyMatch(id -> is.original().contains(id) && !was.original().contains(id))) {
      throw new Violation(
          PROMISE, "%s was %s, and has moved to empty replicas: %s".formatted(name, was, is));
    }
    if (shrunk && hasCompleteReplica(was) && !hasCompleteReplica(is)) {
      throw new Violation(
          PROMISE, "%s was %s, and has no complete replica: %s".formatted(name, was, is));
    }
  }

  /// The rules of one change that takes replicas away.
  ///
  /// @param minIsr no more than the partition's `min.insync.replicas`
  public void removed(TopicPartition name, PartitionState was, PartitionState is, int minIsr) {
    if (is.leaderEpoch() == was.leaderEpoch()) {
      throw new Violation(
          PROMISE, "%s was %s, and keeps its leader epoch: %s".formatted(name, was, is));
    }
    boolean oneChange = is.partitionEpoch() == was.partitionEpoch() + 1;
    if (oneChange && is.isr().size() < minIsr && !is.replicas().containsAll(was.isr())) {
      boolean fenced =
          is.replicas().stream().anyMatch(id -> was.isr().contains(id) && !is.isr().contains(id));
      // After an unclean election, the former ISR would discard the records that only it has.
      if (!fenced && is.uncleanEpoch() != is.leaderEpoch()) {
        throw new Violation(
            PROMISE, "%s was %s, and is below its minimum ISR: %s".formatted(name, was, is));
      }
    }
  }

  /// Only a move adds replicas to a user's topic, and it ends only when they have been in sync.
  public void requireFilled(TopicPartition name, PartitionState is) {
    if (is.move() == null && !is.adding().isEmpty()) {
      throw new Violation(
          PROMISE, "%s completed its reassignment too early: %s".formatted(name, is));
    }
  }

  /// Nothing moves any more.
  public void rests(TopicPartition name, PartitionState state) {
    List<Integer> target = promised.get(name);
    if (target != null && !unsure.contains(name) && !target.equals(state.replicas())) {
      throw new Violation(
          PROMISE,
          "%s should have been reassigned to %s, but is %s".formatted(name, target, state));
    }
  }

  private static boolean hasCompleteReplica(PartitionState state) {
    return !state.isr().isEmpty() || !state.elr().isEmpty();
  }
}
