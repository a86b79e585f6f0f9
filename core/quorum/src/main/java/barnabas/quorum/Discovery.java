package barnabas.quorum;

import barnabas.link.Peer;
import barnabas.quorum.raft.Voter;
import barnabas.world.Network;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// The settings that determine how a node finds the quorum, and whether it may vote.
///
/// @param voters `controller.quorum.voters` or `initial.controllers`: the nodes that form a new
///   cluster
/// @param bootstrap `controller.quorum.bootstrap.servers`: where to ask for the leader
/// @param mayVote whether `process.roles` includes `controller`
/// @param autoJoin `controller.quorum.auto.join.enable`
/// @param joinsOnly `initial.controllers=none`: the node never forms a cluster
public record Discovery(
    List<Peer> voters,
    List<Network.Address> bootstrap,
    boolean mayVote,
    boolean autoJoin,
    boolean joinsOnly) {
  /// A node that knows of no others is the only voter of its own cluster.
  public static final Discovery ALONE = new Discovery(List.of(), List.of(), true);

  public Discovery {
    voters = List.copyOf(voters);
    bootstrap = List.copyOf(bootstrap);
  }

  public Discovery(List<Peer> voters, List<Network.Address> bootstrap, boolean mayVote) {
    this(voters, bootstrap, mayVote, false, false);
  }

  /// The ids of the configured voters, ascending.
  List<Integer> voterIds() {
    SortedSet<Integer> ids = new TreeSet<>();
    voters.forEach(voter -> ids.add(voter.nodeId()));
    return List.copyOf(ids);
  }

  /// Whether the settings name no other node, so that this one forms a cluster by itself.
  boolean isAlone(Voter self) {
    return mayVote
        && !joinsOnly
        && (voters.isEmpty() || isOnlyFirstVoter(self))
        && bootstrap.stream().allMatch(each -> each.equals(self.address()));
  }

  boolean isOnlyFirstVoter(Voter self) {
    return voterIds().equals(List.of(self.nodeId()));
  }
}
