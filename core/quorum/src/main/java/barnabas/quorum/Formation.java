package barnabas.quorum;

import barnabas.link.Peer;
import barnabas.quorum.raft.Voter;
import barnabas.quorum.raft.VoterSet;
import barnabas.world.Network;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Decides which cluster a node without metadata belongs to, based on the handshakes of the nodes
/// it has contacted.
///
/// If any of them belongs to a cluster, the node joins it. A new cluster is formed only by the
/// configured voter with the lowest id, and only when all other voters report empty disks. A
/// majority would not be enough: two of three voters that had lost their disks would form a second
/// cluster.
///
/// @param clusterId the configured or stored cluster id; otherwise empty
/// @param blank whether this node's disk has never been part of a cluster
/// @param fence the node joins only a cluster with at least this many recoveries
record Formation(Discovery discovery, Voter self, String clusterId, boolean blank, int fence) {

  /// The node's next action.
  sealed interface Step {}

  /// Join or form a cluster.
  ///
  /// @param clusterId empty if a new one is to be generated
  record Join(String clusterId, VoterSet founders, String reason) implements Step {}

  /// Keep waiting.
  ///
  /// @param what completes the log message "node N waits for"
  record Wait(String what) implements Step {}

  record Refuse(String reason) implements Step {}

  /// @param missing the dialled nodes that have not answered
  /// @param retryOver whether unreachable nodes have been retried for long enough
  Step decide(
      Map<Network.Address, PeerInfo> answers, List<Channels.Missing> missing, boolean retryOver) {
    PeerInfo member = null;
    for (PeerInfo other : answers.values()) {
      if (other.hasJoined()
          && other.lineage().recoveries() >= fence
          && (member == null || other.lineage().supersedes(member.lineage()))) {
        member = other;
      }
    }
    if (member != null) {
      return join(member);
    }
    if (fence > 0) {
      return new Wait(
          "a node of the recovered cluster, which its controller.quorum.voters or"
              + " controller.quorum.bootstrap.servers must name");
    }
    if (!blank) {
      return new Wait("a voter from which to fetch the metadata that its log directory has lost");
    }
    if (discovery.voters().isEmpty()) {
      return new Wait("a cluster at " + discovery.bootstrap() + advice(answers));
    }
    if (!discovery.mayVote() || !discovery.voterIds().contains(self.nodeId())) {
      return new Wait("the voters " + discovery.voters() + " to form a cluster");
    }
    return discovery.isOnlyFirstVoter(self)
        ? formStandalone(answers, missing, retryOver)
        : form(answers);
  }

  /// A standalone node that has lost its disk must rejoin the cluster that was expanded from it.
  private Step formStandalone(
      Map<Network.Address, PeerInfo> answers, List<Channels.Missing> missing, boolean retryOver) {
    for (var answer : answers.entrySet()) {
      List<Integer> its = answer.getValue().greeting().configured();
      if (!answer.getValue().greeting().blank()) {
        return new Wait(answer.getKey() + ", which is joining a cluster or has lost its metadata");
      }
      if (!its.isEmpty() && !its.equals(discovery.voterIds())) {
        return new Refuse(
            ("node %d is configured as the only initial voter, but the node at %s has the"
                    + " initial voters %s. Set initial.controllers=standalone (--standalone) on one"
                    + " node only, and initial.controllers=none (--no-initial-controllers) on the"
                    + " others")
                .formatted(self.nodeId(), answer.getKey(), its));
      }
    }
    for (Channels.Missing peer : missing) {
      if (!peer.rejection().isEmpty()) {
        return new Wait(
            "%s, which may have a cluster already, to accept a connection: %s"
                .formatted(peer.address(), peer.rejection()));
      }
    }
    return missing.isEmpty() || (retryOver && missing.stream().allMatch(Channels.Missing::failed))
        ? form(answers)
        : new Wait(
            "answers from %s, which may have a cluster already"
                .formatted(missing.stream().map(Channels.Missing::address).toList()));
  }

  private Step join(PeerInfo member) {
    String its = member.greeting().clusterId();
    int id = member.key().nodeId();
    if (id == self.nodeId()) {
      return new Refuse(
          "node.id %d is already used by the controller at %s"
              .formatted(id, member.sender().address()));
    }
    return clusterId.isEmpty() || clusterId.equals(its)
        ? new Join(its, member.founders(), "node " + id + " belongs to it")
        : new Refuse("node %d belongs to cluster %s, not to %s".formatted(id, its, clusterId));
  }

  private Step form(Map<Network.Address, PeerInfo> answers) {
    SortedMap<Integer, Voter> founders = new TreeMap<>();
    SortedSet<String> clusterIds = new TreeSet<>(List.of(clusterId));
    List<String> awaited = new ArrayList<>();
    for (Peer voter : discovery.voters()) {
      PeerInfo its = answers.get(voter.address());
      if (voter.nodeId() == self.nodeId()) {
        founders.put(self.nodeId(), self);
      } else if (its == null || its.key().nodeId() != voter.nodeId()) {
        awaited.add(voter.toString());
      } else if (!its.greeting().blank()) {
        awaited.add(voter + ", which is joining a cluster or has lost its metadata");
      } else if (!its.greeting().configured().equals(discovery.voterIds())) {
        awaited.add(
            voter + ", whose controller.quorum.voters names " + its.greeting().configured());
      } else {
        founders.put(voter.nodeId(), its.sender());
        clusterIds.add(its.greeting().clusterId());
      }
    }
    clusterIds.remove("");
    if (!allHaveAnswered(awaited)) {
      return new Wait(
          String.join(" and ", awaited)
              + ": a new cluster forms only when all voters have started without metadata");
    }
    if (clusterIds.size() > 1) {
      return new Wait("the voters to be given the same cluster id; they have " + clusterIds);
    }
    if (founders.firstKey() != self.nodeId()) {
      return new Wait("node " + founders.firstKey() + " to reach all voters and form the cluster");
    }
    return new Join(
        clusterIds.isEmpty() ? "" : clusterIds.first(),
        new VoterSet(0, List.copyOf(founders.values())),
        "it is a new cluster, because all voters " + founders.keySet() + " have empty disks");
  }

  private static boolean allHaveAnswered(List<String> awaited) {
    return awaited.isEmpty();
  }

  /// Kafka's controllers learn the initial voters when their storage is formatted. Here they need a
  /// setting, which the message spells out with the ids known so far.
  private String advice(Map<Network.Address, PeerInfo> answers) {
    if (!discovery.mayVote()) {
      return "";
    }
    if (discovery.joinsOnly()) {
      return ": with initial.controllers=none, controller.quorum.bootstrap.servers must name"
          + " another controller of the cluster";
    }
    List<String> voters = new ArrayList<>();
    for (Network.Address address : discovery.bootstrap()) {
      PeerInfo its = answers.get(address);
      if (address.equals(self.address())) {
        voters.add(self.nodeId() + "@" + address);
      } else {
        voters.add((its == null ? "ID" : String.valueOf(its.key().nodeId())) + "@" + address);
      }
    }
    return ": controller.quorum.bootstrap.servers only finds an existing cluster. To form a new"
        + " one, start its controllers with controller.quorum.voters="
        + String.join(",", voters)
        + ", or give that list as initial.controllers";
  }
}
