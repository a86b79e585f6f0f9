package barnabas.quorum.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What [Raft] wants done. Effects are carried out in their order, and none waits for another: a
/// message that depends on a sync comes only after [Raft#stored].
public sealed interface Effect {

  /// Send a message, or lose it.
  record Send(NodeKey to, RaftMessage message) implements Effect {}

  /// Write and sync, then call [Raft#stored]. No other one comes until then.
  ///
  /// @param entries they replace what is stored from the first one's index on
  /// @param snapshot if there is one, it replaces the whole log, together with `behindSnapshot`;
  ///   `entries` are then needed only if there is no room for that
  record Store(
      Ballot ballot,
      List<LogEntry> entries,
      @Nullable LogSnapshot snapshot,
      List<LogEntry> behindSnapshot)
      implements Effect {}

  /// Replace the state by a snapshot.
  record Restore(LogSnapshot snapshot) implements Effect {}

  /// Apply the next committed entry. It need not be on this node's own disk yet.
  record Apply(LogEntry entry) implements Effect {}

  /// Tell who leads, or that nobody does. A node is named to itself only once it has applied all
  /// that was committed before its term.
  record Announce(int term, @Nullable NodeKey leader, String reason) implements Effect {}

  /// Answer the reads for which [Raft#read] gave this round.
  record Confirm(long round) implements Effect {}

  /// Stop for good: the leader contradicts a committed entry, so a majority has lost data.
  record Halt(long index) implements Effect {}
}
