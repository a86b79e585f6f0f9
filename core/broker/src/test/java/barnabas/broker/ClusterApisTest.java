package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.measure.PartitionMetrics;
import barnabas.metadata.command.AlterConfigs;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.TopicNames;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.AddRaftVoterRequest;
import barnabas.wire.ApiVersionsRequest;
import barnabas.wire.ApiVersionsResponse;
import barnabas.wire.DescribeClusterRequest;
import barnabas.wire.DescribeClusterResponse;
import barnabas.wire.DescribeConfigsRequest;
import barnabas.wire.DescribeConfigsRequest.DescribeConfigsResource;
import barnabas.wire.DescribeConfigsResponse;
import barnabas.wire.DescribeQuorumRequest;
import barnabas.wire.DescribeQuorumResponse;
import barnabas.wire.DescribeTopicPartitionsRequest;
import barnabas.wire.DescribeTopicPartitionsResponse;
import barnabas.wire.ElectLeadersRequest;
import barnabas.wire.ElectLeadersResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.FetchRequest;
import barnabas.wire.FetchResponse;
import barnabas.wire.IncrementalAlterConfigsResponse;
import barnabas.wire.ListConfigResourcesRequest;
import barnabas.wire.ListConfigResourcesResponse;
import barnabas.wire.ListPartitionReassignmentsRequest;
import barnabas.wire.ListPartitionReassignmentsResponse;
import barnabas.wire.MetadataRequest;
import barnabas.wire.MetadataResponse;
import barnabas.wire.ProduceRequest;
import barnabas.wire.ProduceResponse;
import barnabas.wire.RemoveRaftVoterRequest;
import barnabas.wire.RequestMessage;
import barnabas.wire.ResponseMessage;
import barnabas.wire.UnregisterBrokerRequest;
import barnabas.wire.UnregisterBrokerResponse;
import barnabas.wire.UnregisterControllerRequest;
import barnabas.wire.UnregisterControllerResponse;
import barnabas.wire.Uuid;
import barnabas.world.Network;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the responses of one broker in a multi-node cluster to clients and administrators. Node 4
/// is not a voter.
@Tag("slow")
class ClusterApisTest {
  private final Nodes nodes = new Nodes(new SimWorld(1), 4);

  @Test
  void aTopicIsKnownEverywhereOnceItIsCreated() {
    Caller other = nodes.caller(4);

    OneNode.createTopic(nodes.caller(nodes.controller()), "flights", 1);

    MetadataResponse reported = metadata(other);
    assertThat(reported.topics()).hasSize(1);
    assertThat(reported.controllerId()).isEqualTo(nodes.controller());
  }

  @Test
  void aBrokerThatDoesNotLeadNamesTheLeaderOnTheSameListener() {
    Uuid id = nodes.createTopic("flights", 1);
    int leader = nodes.state("flights", 0).leader();
    FetchRequest byName = OneNode.fetch("flights", 0, 0);
    FetchRequest fetch = byName.withTopics(List.of(byName.topics().getFirst().withTopicId(id)));
    ProduceRequest produce = OneNode.produce("flights", 0, OneNode.batch("a"));

    for (int other : IntStream.rangeClosed(1, 4).filter(each -> each != leader).toArray()) {
      Caller caller = nodes.outsideCaller(other);
      var produced = caller.call(produce, 12, ProduceResponse.class);
      var fetched = caller.call(fetch, FetchResponse.class);

      assertThat(OneNode.only(produced).currentLeader().leaderId()).isEqualTo(leader);
      assertThat(OneNode.only(fetched).currentLeader().leaderId()).isEqualTo(leader);
      assertThat(produced.nodeEndpoints().getFirst().port()).isEqualTo(9094);
      assertThat(fetched.nodeEndpoints().getFirst().host()).isEqualTo(Nodes.host(leader));
      assertThat(OneNode.only(caller.call(produce, 3, ProduceResponse.class)).errorCode())
          .isEqualTo(OneNode.only(caller.call(byName, 4, FetchResponse.class)).errorCode())
          .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER.code());
    }
  }

  @Test
  void aFencedBrokerIsLeftOutAndItsReplicasAreOffline() {
    create("alone", 4);
    create("flights", 4, 1, 2);

    nodes.kill(4);
    nodes.world.runFor(1_000);

    MetadataResponse reported = metadata(nodes.caller(3));
    var alone = reported.topics().getFirst().partitions().getFirst();
    assertThat(reported.brokers()).extracting(each -> each.nodeId()).containsExactly(1, 2, 3);
    assertThat(alone.errorCode()).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE.code());
    assertThat(alone.leaderId()).isEqualTo(-1);
    assertThat(reported.topics().getLast().partitions().getFirst().offlineReplicas())
        .containsExactly(4);
    assertThat(fenced()).containsExactly(false, false, false, true);
    assertThat(nodes.snapshot(3).cluster().leaderlessPartitions()).isOne();
    assertThat(
            Stream.of(1, 2, 3)
                .flatMap(each -> nodes.snapshot(each).shards().stream())
                .flatMap(each -> each.partitions().stream())
                .filter(PartitionMetrics::atMinIsr))
        .hasSize(1);
  }

  @Test
  void aPartitionWithoutALeaderIsDescribedWithoutAnError() {
    create("alone", 4);
    nodes.kill(4);
    nodes.world.runFor(1_000);

    var reported =
        nodes
            .caller(3)
            .call(DescribeTopicPartitionsRequest.DEFAULT, DescribeTopicPartitionsResponse.class);

    var alone = reported.topics().getFirst().partitions().getFirst();
    assertThat(alone.errorCode()).isZero();
    assertThat(alone.leaderId()).isEqualTo(-1);
  }

  @Test
  void aBrokerThatIsGoneCanBeUnregistered() {
    nodes.stop(4);

    var answer =
        nodes
            .caller(1)
            .call(new UnregisterBrokerRequest(4, List.of()), UnregisterBrokerResponse.class);

    assertThat(answer.errorCode()).isZero();
    assertThat(fenced()).hasSize(3);
  }

  @Test
  void aControllerCanBeUnregisteredUnlessItVotes() {
    Caller caller = nodes.caller(1);

    var voter = caller.call(new UnregisterControllerRequest(2), UnregisterControllerResponse.class);
    var other = caller.call(new UnregisterControllerRequest(9), UnregisterControllerResponse.class);

    assertThat(voter.errorMessage()).contains("is a voter");
    assertThat(other.errorCode()).isZero();
  }

  @Test
  void thePreferredLeaderIsElectedOnceItIsInSync() {
    create("flights", 4, 1, 2);
    nodes.stop(4);
    assertThat(elect()).isEqualTo(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE);

    nodes.start(4);
    nodes.await("in sync", () -> nodes.state("flights", 0).isr().size() == 3);

    assertThat(elect()).isEqualTo(ErrorCode.NONE);
    assertThat(nodes.state("flights", 0).leader()).isEqualTo(4);
    assertThat(elect()).isEqualTo(ErrorCode.ELECTION_NOT_NEEDED);
  }

  @Test
  void aVoterIsRemovedAndAddedThroughAnyBroker() {
    var voter = quorum().currentVoters().get(nodes.controller() % 3);
    var remove =
        new RemoveRaftVoterRequest(null, voter.replicaId(), voter.replicaDirectoryId(), List.of());
    var listener =
        new AddRaftVoterRequest.Listener(
            "CONTROLLER", Nodes.host(voter.replicaId()), 9093, List.of());
    var add =
        new AddRaftVoterRequest(
            null,
            10_000,
            voter.replicaId(),
            voter.replicaDirectoryId(),
            List.of(listener),
            true,
            List.of());

    assertThat(errors(remove.withClusterId("another")))
        .containsExactly(ErrorCode.INCONSISTENT_CLUSTER_ID);
    assertThat(errors(add)).containsExactly(ErrorCode.DUPLICATE_VOTER);
    assertThat(errors(remove)).isEmpty();
    nodes.world.runFor(2_000);
    assertThat(quorum().observers()).hasSize(2);
    assertThat(errors(add.withListeners(List.of()))).containsExactly(ErrorCode.INVALID_REQUEST);
    assertThat(errors(add)).isEmpty();
    assertThat(quorum().currentVoters()).hasSize(3);
  }

  @Test
  void theControllerListenerDescribesControllersAndServesNoRecords() {
    Caller caller =
        new Caller(nodes.world.node("client"), new Network.Address(Nodes.host(2), 9093));

    var versions = caller.call(ApiVersionsRequest.DEFAULT, 2, ApiVersionsResponse.class);
    var reported =
        caller.call(
            DescribeClusterRequest.DEFAULT.withEndpointType((byte) 2),
            DescribeClusterResponse.class);
    var old = caller.call(DescribeClusterRequest.DEFAULT, 0, DescribeClusterResponse.class);
    caller.send(OneNode.fetch("flights", 0, 0), 4);

    assertThat(old.errorCode()).isEqualTo(ErrorCode.INVALID_REQUEST.code());
    assertThat(versions.apiKeys()).hasSize(28);
    assertThat(reported.controllerId()).isEqualTo(nodes.controller());
    assertThat(reported.brokers())
        .extracting(each -> each.port())
        .containsExactly(9093, 9093, 9093);
    assertThat(caller.awaitClosed()).isTrue();
  }

  @Test
  void eachControllerListenerChangesAndDescribesConfigsAndListsReassignments() {
    create("flights", 4);
    for (int id = 1; id <= 3; id++) {
      Caller caller =
          new Caller(nodes.world.node("client"), new Network.Address(Nodes.host(id), 9093));
      var topic =
          DescribeConfigsResource.DEFAULT
              .withResourceType((byte) 2)
              .withResourceName("flights")
              .withConfigurationKeys(List.of("retention.ms"));

      caller.call(
          Requests.alterConfig(2, "flights", "retention.ms", "100" + id),
          IncrementalAlterConfigsResponse.class);
      var described =
          caller.call(
              DescribeConfigsRequest.DEFAULT.withResources(List.of(topic)),
              DescribeConfigsResponse.class);
      var moves =
          caller.call(
              ListPartitionReassignmentsRequest.DEFAULT, ListPartitionReassignmentsResponse.class);

      assertThat(described.results().getFirst().configs().getFirst().value()).isEqualTo("100" + id);
      assertThat(moves.errorCode()).isZero();
    }
  }

  @Test
  void aControllerListenerLeavesLongAnswersToTheBrokers() {
    Caller controller =
        new Caller(nodes.world.node("client"), new Network.Address(Nodes.host(2), 9093));
    var groups =
        IntStream.range(0, 5_001)
            .mapToObj(i -> ConfigResource.group("g" + i))
            .map(
                group ->
                    new AlterConfigs.Change(
                        group,
                        List.of(
                            new AlterConfigs.Operation(
                                "consumer.session.timeout.ms",
                                AlterConfigs.ChangeKind.SET,
                                "50000"))))
            .toList();
    nodes.submit(new AlterConfigs(groups, false, false));
    var broker = DescribeConfigsResource.DEFAULT.withResourceType((byte) 4).withResourceName("2");
    var configs = DescribeConfigsRequest.DEFAULT.withResources(Collections.nCopies(100, broker));
    var list = ListConfigResourcesRequest.DEFAULT;

    var described = controller.call(configs, DescribeConfigsResponse.class).results();
    var listed = controller.call(list, ListConfigResourcesResponse.class);

    assertThat(described.getFirst().errorCode()).isZero();
    assertThat(described.getLast().errorMessage()).contains("ask a broker");
    assertThat(listed.errorCode()).isEqualTo(ErrorCode.INVALID_REQUEST.code());
    assertThat(nodes.caller(2).call(configs, DescribeConfigsResponse.class).results())
        .allMatch(each -> each.errorCode() == 0);
    assertThat(nodes.caller(2).call(list, ListConfigResourcesResponse.class).configResources())
        .hasSizeGreaterThan(5_001);
  }

  @Test
  void withoutAQuorumABrokerStillTellsWhatItKnows() {
    create("flights", 4);
    Caller caller = nodes.caller(4);
    nodes.isolate(4);
    metadata(caller);
    long beganNanos = nodes.world.nanos();

    assertThat(metadata(caller).topics()).hasSize(1);
    assertThat(nodes.world.nanos() - beganNanos).isLessThan(50_000_000L);
    assertThat(quorum().leaderId()).isEqualTo(-1);
  }

  private void create(String name, Integer... replicas) {
    nodes.submit(Requests.assignTopic(name, 1, List.of(replicas)));
    nodes.world.runFor(100);
  }

  private static MetadataResponse metadata(Caller caller) {
    return caller.call(MetadataRequest.DEFAULT.withTopics(null), MetadataResponse.class);
  }

  private List<Boolean> fenced() {
    return nodes
        .caller(2)
        .call(
            DescribeClusterRequest.DEFAULT.withIncludeFencedBrokers(true),
            DescribeClusterResponse.class)
        .brokers()
        .stream()
        .map(each -> each.isFenced())
        .toList();
  }

  private ErrorCode elect() {
    var wanted = new ElectLeadersRequest.TopicPartitions("flights", List.of(0), List.of());
    var answer =
        nodes
            .caller(3)
            .call(
                ElectLeadersRequest.DEFAULT.withTopicPartitions(List.of(wanted)),
                ElectLeadersResponse.class);
    return ErrorCode.of(
        answer.replicaElectionResults().getFirst().partitionResult().getFirst().errorCode());
  }

  private DescribeQuorumResponse.PartitionData quorum() {
    var log =
        new DescribeQuorumRequest.TopicData(
            TopicNames.CLUSTER_METADATA,
            List.of(DescribeQuorumRequest.PartitionData.DEFAULT),
            List.of());
    return nodes
        .caller(4)
        .call(DescribeQuorumRequest.DEFAULT.withTopics(List.of(log)), DescribeQuorumResponse.class)
        .topics()
        .getFirst()
        .partitions()
        .getFirst();
  }

  private List<ErrorCode> errors(RequestMessage request) {
    List<ErrorCode> errors = new ArrayList<>();
    nodes
        .caller(4)
        .call(request, ResponseMessage.class)
        .errors(code -> errors.add(ErrorCode.of(code)));
    return errors;
  }
}
