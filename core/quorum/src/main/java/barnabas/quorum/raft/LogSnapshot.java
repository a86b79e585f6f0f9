package barnabas.quorum.raft;

import java.nio.ByteBuffer;
import java.util.List;

/// The state as of a committed entry, which replaces the log up to that entry.
///
/// @param term that entry's term
/// @param pieces their positions and limits must not be changed
public record LogSnapshot(long index, int term, VoterSet voters, List<ByteBuffer> pieces) {

  /// The state before the first entry.
  public static LogSnapshot first(VoterSet founders) {
    return new LogSnapshot(0, 0, founders, List.of());
  }
}
