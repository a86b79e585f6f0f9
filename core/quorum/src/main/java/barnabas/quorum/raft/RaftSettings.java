package barnabas.quorum.raft;

import java.util.List;

/// The static settings of a Raft node.
///
/// @param self this node, with its controller listener if it has one
/// @param invited the nodes that become voters once they have caught up, unless they were removed
/// @param messageBytes no further entry or piece is added to a message of this size
public record RaftSettings(Voter self, List<Integer> invited, int messageBytes) {}
