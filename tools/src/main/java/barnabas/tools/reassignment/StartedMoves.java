package barnabas.tools.reassignment;

import barnabas.admin.facts.Move;
import barnabas.client.ReassignmentAdmin.Assignments;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.wire.Uuid;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The unfinished moves that one command has started. Owned by that command.
final class StartedMoves {
  private final SortedMap<TopicPartition, Started> moves = new TreeMap<>();

  private record Started(Move move, Uuid topicId) {}

  void add(Move move, Topology topology) {
    moves.put(move.partition(), new Started(move, topology.idOf(move.partition().topic())));
  }

  /// Forgets the moves that have ended.
  void retain(Assignments now) {
    moves.keySet().retainAll(now.moves().keySet());
    moves.values().removeIf(started -> !hasSameTopic(started, now));
  }

  /// The first move that another client has cancelled or changed. Deleting a topic ends its moves.
  /// A recreated topic of that name is left to the next plan.
  @Nullable Move firstDisturbed(Assignments now) {
    for (Started started : moves.values()) {
      Move move = started.move();
      List<Integer> target = now.target(move.partition());
      if (hasSameTopic(started, now) && !target.isEmpty() && !move.leadsTo(target)) {
        return move;
      }
    }
    return null;
  }

  /// The partitions that still have this command's target.
  Set<TopicPartition> undisturbed(Assignments now) {
    return moves.values().stream()
        .map(Started::move)
        .filter(move -> move.leadsTo(now.target(move.partition())))
        .map(Move::partition)
        .collect(Collectors.toSet());
  }

  private static boolean hasSameTopic(Started started, Assignments now) {
    return started.topicId().equals(now.topology().idOf(started.move().partition().topic()));
  }
}
