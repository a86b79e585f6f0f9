package barnabas.quorum.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Passes the lead on when a leader stops, is removed, or can't write (dissertation, section 3.10).
/// Owned by its [Raft], for one term.
///
/// The leader takes no further proposals, commits those that it has, and steps down in favour of a
/// voter that has them all. Without such a voter it goes on leading, unless it was removed.
final class Handover {
  private final RaftState state;
  private final Leading leading;
  private boolean underWay;

  /// Until the attempt under way ends, or else until the next may begin.
  private int ticksLeft;

  Handover(RaftState state, Leading leading) {
    this.state = state;
    this.leading = leading;
  }

  boolean isUnderWay() {
    return underWay;
  }

  void tick() {
    ticksLeft = Math.max(0, ticksLeft - 1);
  }

  /// Takes the next step.
  ///
  /// @return why the leader has to step down now; null if it goes on
  @Nullable String advance() {
    String reason = reason();
    NodeKey successor = reason == null ? null : successor();
    if (successor == null) {
      underWay = false;
      return state.mayLead() ? null : reason;
    }
    boolean leaves = state.hasResigned() || !state.mayLead();
    if (!underWay && (ticksLeft == 0 || leaves)) {
      underWay = true;
      ticksLeft = Ticks.HANDOVER;
    }
    if (underWay && (isSettled(successor) || (leaves && ticksLeft == 0))) {
      state.send(successor, new TakeOver(state.term(), List.of()));
      return reason + ", and hands over to node " + successor.nodeId();
    }
    if (underWay && ticksLeft == 0) {
      underWay = false;
      ticksLeft = Ticks.HANDOVER_PAUSE;
    }
    return null;
  }

  private @Nullable String reason() {
    if (!state.mayLead()) {
      return "it is no longer a voter";
    }
    if (state.hasResigned()) {
      return "it is stopping";
    }
    if (state.writes.lasts(Ticks.HUNG_DISK)) {
      return "it has a disk that hangs";
    }
    return state.writes.isFull() ? "it has a full disk" : null;
  }

  private boolean isSettled(NodeKey successor) {
    long lastIndex = state.log.lastIndex();
    return state.log.commitIndex() == lastIndex
        && leading.is(successor, progress -> progress.storedIndex() == lastIndex);
  }

  /// Of the voters that could lead, the one that has synced most.
  private @Nullable NodeKey successor() {
    NodeKey best = null;
    long bestIndex = -1;
    for (Voter voter : state.log.voters().voting()) {
      Progress its = leading.progress(voter.key());
      if (its != null && its.isCaughtUp() && its.isFit() && its.storedIndex() > bestIndex) {
        best = voter.key();
        bestIndex = its.storedIndex();
      }
    }
    return best;
  }
}
