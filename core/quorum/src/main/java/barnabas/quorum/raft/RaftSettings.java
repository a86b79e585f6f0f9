package barnabas.quorum.raft;

import java.util.List;

/// What a node is told when it starts.
///
/// @param self this node, with its controller listener if it has one
/// @param invited the nodes that get a vote once they have caught up, unless they were removed
/// @param messageBytes a message takes no further entry or piece once it has so many bytes
public record RaftSettings(Voter self, List<Integer> invited, int messageBytes) {}
