package barnabas.tools.connection;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.facts.ClusterSnapshot.State;
import barnabas.admin.facts.QuorumSnapshot;
import barnabas.admin.text.Counts;
import barnabas.admin.text.ToolFailure;
import barnabas.client.Admin;
import barnabas.client.ClusterAdmin;
import barnabas.client.Reply;
import barnabas.wire.AddRaftVoterResponse;
import barnabas.wire.DescribeQuorumResponse.Listener;
import barnabas.wire.DescribeQuorumResponse.ReplicaState;
import barnabas.wire.ErrorCode;
import barnabas.wire.RemoveRaftVoterResponse;
import barnabas.wire.UnregisterBrokerResponse;
import barnabas.world.Network;
import java.util.List;
import java.util.function.BiConsumer;

/// Adds and removes voters and unregisters brokers, given only a node id: the quorum supplies the
/// directory id and address. Each method returns a message with the result. Owned by one command.
public final class NodeChanges {
  private final BlockingAdmin admin;
  private final QuorumSnapshot quorum;

  public NodeChanges(BlockingAdmin admin) {
    this.admin = admin;
    this.quorum = QuorumSnapshot.withLeader(admin);
  }

  public String addVoter(int nodeId) {
    if (quorum.voter(nodeId) != null) {
      throw new ToolFailure("node " + nodeId + " is a voter already");
    }
    ReplicaState observer = quorum.observer(nodeId);
    Listener listener = quorum.listener(nodeId);
    if (observer == null || listener == null || !quorum.isFetching(observer)) {
      throw new ToolFailure(
          "node "
              + nodeId
              + " is not a running controller; start it with controller in process.roles"
              + " and with controller.quorum.bootstrap.servers");
    }
    var address = new Network.Address(listener.host(), listener.port());
    change(
        ErrorCode.DUPLICATE_VOTER,
        AddRaftVoterResponse.DEFAULT,
        (one, reply) ->
            new ClusterAdmin(one)
                .addVoter(nodeId, observer.replicaDirectoryId(), listener.name(), address, reply));
    return "node " + nodeId + " is now a voter; " + tolerance(quorum.voterIds().size() + 1);
  }

  public String removeVoter(int nodeId) {
    ReplicaState voter = quorum.voter(nodeId);
    if (voter == null) {
      throw new ToolFailure("node " + nodeId + " is not one of the voters " + quorum.voterIds());
    }
    ClusterSnapshot cluster = ClusterSnapshot.of(admin, quorum);
    List<Integer> others = quorum.voterIds().stream().filter(id -> id != nodeId).toList();
    if (!areQuorum(cluster, others)) {
      throw new ToolFailure("without node " + nodeId + ", too few voters are running for a quorum");
    }
    change(
        ErrorCode.VOTER_NOT_FOUND,
        RemoveRaftVoterResponse.DEFAULT,
        (one, reply) ->
            new ClusterAdmin(one).removeVoter(nodeId, voter.replicaDirectoryId(), reply));
    return "node " + nodeId + " is no longer a voter; " + tolerance(others.size());
  }

  public String unregister(int brokerId) {
    ClusterSnapshot cluster = ClusterSnapshot.of(admin, quorum);
    if (!cluster.brokers().containsKey(brokerId)) {
      throw new ToolFailure(
          "there is no broker " + brokerId + "; the brokers are " + cluster.brokers().keySet());
    }
    if (cluster.state(brokerId) != State.DOWN) {
      throw new ToolFailure("broker " + brokerId + " is running; stop it first");
    }
    if (!cluster
        .partitions(one -> one.isOffline() && one.replicas().contains(brokerId))
        .isEmpty()) {
      throw new ToolFailure(
          "broker "
              + brokerId
              + " may have the last copy of an offline partition; './barnabas cluster' says what to do");
    }
    int replicas = cluster.partitions(one -> one.replicas().contains(brokerId)).size();
    String left =
        "; %s will lack a replica until a broker starts with this node.id"
            .formatted(Counts.partitions(replicas));
    return forget(brokerId) + (replicas == 0 ? "" : left);
  }

  /// Unregisters a broker whether or not it runs.
  public String forget(int brokerId) {
    change(
        ErrorCode.BROKER_ID_NOT_REGISTERED,
        UnregisterBrokerResponse.DEFAULT,
        (one, reply) -> new ClusterAdmin(one).unregister(brokerId, reply));
    return "broker " + brokerId + " is unregistered";
  }

  /// @param done the error that a retry gets if the first request succeeded but its response was
  ///   lost
  private <R> void change(ErrorCode done, R instead, BiConsumer<Admin, Reply<R>> request) {
    admin.apply(BlockingAdmin.unless(List.of(done), instead, request));
  }

  /// Whether a majority of these voters is running.
  public static boolean areQuorum(ClusterSnapshot cluster, List<Integer> voters) {
    return voters.stream().filter(id -> cluster.state(id) != State.DOWN).count()
        > voters.size() / 2;
  }

  public static String tolerance(int voters) {
    return "%d of %d voters may fail".formatted((voters - 1) / 2, voters);
  }
}
