package barnabas.tools.reassignment;

import barnabas.admin.facts.Move;
import barnabas.client.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Queue of planned moves that limits how many run at once. Owned by one command.
///
/// With few moves at a time, they complete one after another: old replicas free their space early,
/// and a cancellation loses little work.
final class MoveQueue {
  static final int MOVES_MAX = 200;
  static final int LARGE_PER_BROKER_MAX = 4;
  static final long LARGE_BYTES = 16 << 20;

  private List<Move> waiting;

  MoveQueue(List<Move> moves) {
    this.waiting = moves;
  }

  List<Move> waiting() {
    return waiting;
  }

  /// Removes and returns the moves that may start now. A new target for a partition that is already
  /// moving is always allowed, since its old target may be a dead broker.
  List<Move> take(List<Move> underWay) {
    Set<TopicPartition> moving = underWay.stream().map(Move::partition).collect(Collectors.toSet());
    Map<Integer, Integer> large = new HashMap<>();
    underWay.forEach(move -> count(move, large));
    List<Move> taken = new ArrayList<>();
    List<Move> left = new ArrayList<>();
    for (Move move : waiting) {
      if (moving.contains(move.partition())
          || (underWay.size() + taken.size() < MOVES_MAX && fits(move, large))) {
        taken.add(move);
        count(move, large);
      } else {
        left.add(move);
      }
    }
    waiting = left;
    return taken;
  }

  private static boolean fits(Move move, Map<Integer, Integer> large) {
    return burdened(move).stream().allMatch(id -> large.getOrDefault(id, 0) < LARGE_PER_BROKER_MAX);
  }

  private static void count(Move move, Map<Integer, Integer> large) {
    burdened(move).forEach(id -> large.merge(id, 1, Integer::sum));
  }

  private static List<Integer> burdened(Move move) {
    return move.replicaBytes() < LARGE_BYTES ? List.of() : move.adding();
  }
}
