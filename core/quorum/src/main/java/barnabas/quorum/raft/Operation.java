package barnabas.quorum.raft;

import java.nio.ByteBuffer;

/// The payload of a log entry.
public sealed interface Operation {

  /// Proposed application data.
  ///
  /// @param bytes read-only; its position and limit must not be changed
  record Proposed(ByteBuffer bytes) implements Operation {}

  /// A no-op entry. Its commit proves that a quorum follows this leader. Each term starts with one.
  record Barrier(int leaderId) implements Operation {}

  /// A new voter set, effective from this entry on, even before it is committed.
  record Voters(VoterSet voters) implements Operation {}
}
