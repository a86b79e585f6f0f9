package barnabas.sim.check;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// A node that has won a term has synced its own vote: none of its later processes is in an earlier
/// term, where it could vote again.
public final class VotesAreKept {
  private static final String PROMISE = "votes are kept";

  private final Map<Integer, Long> termsWon = new HashMap<>();
  private final Set<Integer> excused = new HashSet<>();

  /// A node is in a term.
  ///
  /// @param leaderId whom it takes for that term's leader, or -1
  public void sees(int nodeId, long term, int leaderId) {
    termsWon.merge(leaderId, term, Math::max);
    long won = termsWon.getOrDefault(nodeId, term);
    if (term < won && !excused.contains(nodeId)) {
      throw new Violation(
          PROMISE, "node %d has won term %d, and is in term %d".formatted(nodeId, won, term));
    }
  }

  public void lostDisk(int nodeId) {
    excused.add(nodeId);
  }
}
