package barnabas.quorum.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// An action that [Raft] asks its driver to perform. Effects are executed in order, without waiting
/// for each other: a message that depends on a sync is emitted only after [Raft#stored].
public sealed interface Effect {

  /// Send a message, best effort.
  record Send(NodeKey to, RaftMessage message) implements Effect {}

  /// Write and sync, then call [Raft#stored]. No further store is emitted until then.
  ///
  /// @param entries replace the stored entries from the first one's index on
  /// @param snapshot if present, replaces the whole log together with `behindSnapshot`; `entries`
  ///   are then needed only if the disk is too full for the snapshot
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

  /// Announce the leader, or that there is none. A node is announced to itself only once it has
  /// applied all entries committed before its term.
  record Announce(int term, @Nullable NodeKey leader, String reason) implements Effect {}

  /// Complete the reads for which [Raft#read] returned this round.
  record Confirm(long round) implements Effect {}

  /// Stop permanently: the leader contradicts a committed entry, so a majority has lost data.
  record Halt(long index) implements Effect {}
}
