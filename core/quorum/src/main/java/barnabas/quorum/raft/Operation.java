package barnabas.quorum.raft;

import java.nio.ByteBuffer;

/// What a log entry holds.
public sealed interface Operation {

  /// What somebody proposed.
  ///
  /// @param bytes read-only; its position and limit are never moved
  record Proposed(ByteBuffer bytes) implements Operation {}

  /// Nothing but the proof, once it is committed, that a quorum follows this leader. Each term
  /// begins with one.
  record Barrier(int leaderId) implements Operation {}

  /// The voters from this entry on, whether it is committed or not.
  record Voters(VoterSet voters) implements Operation {}
}
