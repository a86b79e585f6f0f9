package barnabas.broker;

import static barnabas.broker.OneNode.batch;
import static barnabas.broker.OneNode.fetch;
import static barnabas.broker.OneNode.produce;
import static barnabas.broker.StandbyRoles.error;
import static barnabas.metadata.image.StandbyState.PENDING_PARTITIONS;
import static barnabas.wire.ErrorCode.GROUP_ID_NOT_FOUND;
import static barnabas.wire.ErrorCode.INVALID_CONFIG;
import static barnabas.wire.ErrorCode.NONE;
import static barnabas.wire.ErrorCode.NOT_LEADER_OR_FOLLOWER;
import static barnabas.wire.ErrorCode.UNKNOWN_MEMBER_ID;
import static barnabas.wire.ErrorCode.UNKNOWN_TOPIC_ID;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.session.Interception;
import barnabas.metadata.command.AlterConfigs;
import barnabas.metadata.command.SetStandbyState;
import barnabas.metadata.command.TopicSettings;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.image.StandbyState.Role;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ActivityScope;
import barnabas.wire.AlterConfigsRequest;
import barnabas.wire.ConsumerGroupHeartbeatRequest;
import barnabas.wire.DescribeActivityRequest;
import barnabas.wire.DescribeActivityResponse;
import barnabas.wire.DescribeProducersRequest;
import barnabas.wire.ErrorCode;
import barnabas.wire.FetchRequest;
import barnabas.wire.FetchResponse;
import barnabas.wire.FindCoordinatorRequest;
import barnabas.wire.FindCoordinatorResponse;
import barnabas.wire.ImportRecordsRequest;
import barnabas.wire.IncrementalAlterConfigsRequest;
import barnabas.wire.OffsetCommitRequest;
import barnabas.wire.OffsetCommitResponse;
import barnabas.wire.OffsetForLeaderEpochRequest;
import barnabas.wire.OffsetForLeaderEpochRequest.OffsetForLeaderPartition;
import barnabas.wire.OffsetForLeaderEpochRequest.OffsetForLeaderTopic;
import barnabas.wire.Payload;
import barnabas.wire.Problem;
import barnabas.wire.ProblemKind;
import barnabas.wire.ProduceRequest;
import barnabas.wire.ProduceResponse;
import barnabas.wire.ResponseMessage;
import barnabas.wire.ShareGroupHeartbeatRequest;
import barnabas.wire.StreamsGroupHeartbeatRequest;
import barnabas.wire.TakeStandbyPointRequest;
import barnabas.wire.TakeStandbyPointResponse;
import barnabas.wire.TakeStandbyPointResponse.PointPartition;
import barnabas.wire.Uuid;
import barnabas.world.Network;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The rules of a former standby for the clients of its source.
class PromotedClusterTest {
  private static final String TOPIC = "flights";
  private static final Uuid FORMER_ID = new Uuid(7, 7);
  private static final Map<String, String> SETTINGS =
      Map.of("offsets.topic.num.partitions", "1", "log.retention.check.interval.ms", "1000");

  private final OneNode node =
      new OneNode(new SimWorld(1, SimTuning.CALM), Interception.NONE, SETTINGS);
  private final StandbyRoles roles = new StandbyRoles(node);

  @Test
  void onlyTheCommandUsesAPendingPartitionAlsoAfterARestart() {
    Uuid id = promoteWithPendingPartition();
    node.machine.kill();
    node.start();
    var member = new ShareCaller(node.caller(), "m", id, 1);
    member.join(TOPIC);

    assertThat(readErrors(node.caller())).containsOnly(NOT_LEADER_OR_FOLLOWER);
    assertThat(error(node.caller(), produce(TOPIC, 0, batch("a")), 12))
        .isEqualTo(NOT_LEADER_OR_FOLLOWER);
    assertThat(error(member.caller, member.request(1, 0))).isEqualTo(NOT_LEADER_OR_FOLLOWER);
    assertThat(error(node.caller(), imported(id, 0))).isEqualTo(NOT_LEADER_OR_FOLLOWER);
    assertThat(error(roles.command(), imported(id, 0))).isEqualTo(NONE);
    assertThat(readErrors(roles.command())).containsOnly(NONE);
    assertThat(error(roles.command(), imported(id, 1))).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(error(node.caller(), produce(TOPIC, 1, batch("a")), 12)).isEqualTo(NONE);
  }

  @Test
  void aPendingPartitionHasNoRetentionAndNoEndInAPointUntilItIsFinished() {
    Uuid id = promoteWithPendingPartition();
    assertThat(error(roles.command(), imported(id, 0))).isEqualTo(NONE);
    node.configure(TOPIC, "retention.ms", "1000");
    node.world.runFor(60_000);

    assertThat(node.metrics(TOPIC, 0).startOffset()).isZero();
    assertThat(ends()).containsExactly(-1L, 0L);
    assertThat(problems())
        .singleElement()
        .satisfies(each -> assertThat(each.toString()).contains("flights-0"));

    assertThat(error(roles.command(), setPending(""))).isEqualTo(NONE);
    node.world.runFor(60_000);

    assertThat(node.metrics(TOPIC, 0).startOffset()).isOne();
    assertThat(ends()).containsExactly(1L, 0L);
    assertThat(problems()).isEmpty();
    assertThat(error(node.caller(), produce(TOPIC, 0, batch("a")), 12)).isEqualTo(NONE);
    assertThat(error(roles.command(), imported(id, 0))).isEqualTo(ErrorCode.INVALID_REQUEST);
  }

  @Test
  void aLaterCommandTakesOverAPendingPartition() {
    Uuid id = promoteWithPendingPartition();
    Caller earlier = roles.command();

    roles.become(Role.PRIMARY);

    assertThat(error(earlier, imported(id, 0))).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(readErrors(earlier)).containsOnly(NOT_LEADER_OR_FOLLOWER);
    assertThat(error(roles.command(), imported(id, 0))).isEqualTo(NONE);
  }

  @Test
  void noOtherClientFinishesAPartitionAndNoneBecomesPendingLater() {
    promoteWithPendingPartition();
    var replacement = new AlterConfigsRequest.AlterConfigsResource((byte) 2, TOPIC, List.of());

    assertThat(error(node.caller(), setPending(""))).isEqualTo(ErrorCode.POLICY_VIOLATION);
    assertThat(
            error(node.caller(), AlterConfigsRequest.DEFAULT.withResources(List.of(replacement))))
        .isEqualTo(NONE);
    assertThat(error(roles.command(), setPending("0,1"))).isEqualTo(INVALID_CONFIG);
    assertThat(error(roles.command(), setPending("x"))).isEqualTo(INVALID_CONFIG);
    assertThat(StandbyState.pendingPartitions(node.image(), TOPIC)).containsExactly(0);
  }

  @Test
  void aPendingPartitionIsReplicated() {
    var nodes = new Nodes(new SimWorld(1, SimTuning.CALM), 3);
    StandbyState state = StandbyState.NONE;
    for (Role role : List.of(Role.STANDBY, Role.PROMOTING, Role.PRIMARY)) {
      state = state.next(role, "test", StandbyRoles.SOURCE);
      nodes.submit(new SetStandbyState(state.text(), 1, 0, false));
      if (role == Role.PROMOTING) {
        nodes.submit(Requests.assignTopic(TOPIC, 1, List.of(1, 2, 3), PENDING_PARTITIONS, "0"));
        nodes.stop(3);
      }
    }
    nodes.world.runFor(1_000);
    var command =
        new Caller(
            nodes.world.node("client"), new Network.Address(Nodes.host(1), 9092), state.clientId());

    assertThat(error(command, imported(nodes.image().topic(TOPIC).id(), 0))).isEqualTo(NONE);
    nodes.start(3);

    nodes.await("all are in sync", () -> nodes.state(TOPIC, 0).isr().size() == 3);
    assertThat(nodes.<Long>poll(3, TOPIC, 0, each -> each.log().endOffset())).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theSourcesMembersAreToldToJoinAgain(boolean hasOffsets) {
    promote();
    Caller caller = coordinator();
    if (hasOffsets) {
      assertThat(caller.commit(Requests.commit("g", TOPIC, 0), 9)).isEqualTo(NONE);
    }

    assertThat(memberErrors(caller)).containsOnly(UNKNOWN_MEMBER_ID);
    assertThat(error(caller, Requests.subscribe("m", TOPIC, 10_000))).isEqualTo(NONE);
    assertThat(error(caller, new ShareGroupHeartbeatRequest("g", "m", 0, null, List.of(TOPIC))))
        .isEqualTo(GROUP_ID_NOT_FOUND);
  }

  @Test
  void aClusterThatHasOnlyGivenPointsKeepsKafkasAnswers() {
    node.createTopic(TOPIC, 2, TopicSettings.FORMER_IDS, FORMER_ID + ":0,0");
    ends();

    assertThat(memberErrors(coordinator())).containsOnly(GROUP_ID_NOT_FOUND);
    assertThat(error(node.caller(), fetchByFormerId())).isEqualTo(UNKNOWN_TOPIC_ID);
  }

  @Test
  void aFormerIdStandsForItsTopicAndIsAnswered() {
    promote();
    node.submit(
        Requests.setConfig(
            ConfigResource.topic(TOPIC),
            TopicSettings.FORMER_IDS,
            new Uuid(8, 8) + ":0,0 " + FORMER_ID + ":0,0"));
    node.submit(
        new AlterConfigs(
            List.of(
                new AlterConfigs.Change(
                    ConfigResource.topic(TOPIC),
                    List.of(
                        new AlterConfigs.Operation(
                            StandbyState.SOURCE_TOPIC_ID, AlterConfigs.ChangeKind.DELETE, null)))),
            false,
            false));
    node.stop();
    node.start();
    ProduceRequest write = produce(TOPIC, 0, batch("a"));
    OffsetCommitRequest commit = Requests.commit("g", TOPIC, 1);

    var produced =
        node.caller()
            .call(
                write.withTopicData(List.of(write.topicData().getFirst().withTopicId(FORMER_ID))),
                ProduceResponse.class);
    var fetched = node.caller().call(fetchByFormerId(), FetchResponse.class);
    var committed =
        coordinator()
            .call(
                commit.withTopics(List.of(commit.topics().getFirst().withTopicId(FORMER_ID))),
                OffsetCommitResponse.class);

    assertThat(Stream.<ResponseMessage>of(produced, fetched, committed).map(ErrorCode::firstIn))
        .containsOnly(NONE);
    assertThat(produced.responses().getFirst().topicId()).isEqualTo(FORMER_ID);
    assertThat(fetched.responses().getFirst().topicId()).isEqualTo(FORMER_ID);
    assertThat(committed.topics().getFirst().topicId()).isEqualTo(FORMER_ID);
    assertThat(OneNode.only(fetched).highWatermark()).isOne();
  }

  @Test
  void aFormerIdCountsOnlyWhileOneTopicClaimsIt() {
    promote();
    assertThat(error(node.caller(), fetchByFormerId())).isEqualTo(NONE);

    node.createTopic("restored", 1, TopicSettings.FORMER_IDS, FORMER_ID + ":0");
    assertThat(error(node.caller(), fetchByFormerId())).isEqualTo(UNKNOWN_TOPIC_ID);

    node.deleteTopic("restored");
    assertThat(error(node.caller(), fetchByFormerId())).isEqualTo(NONE);

    node.deleteTopic(TOPIC);
    node.createTopic(TOPIC, 1);
    assertThat(error(node.caller(), fetchByFormerId())).isEqualTo(UNKNOWN_TOPIC_ID);
  }

  @Test
  void readingTheStagingTopicAlsoNeedsAlterOnTheCluster() {
    var guarded = new GuardedNode();
    String topic = StandbyState.STAGING_TOPIC;
    var member = new ShareCaller(guarded.node.caller(), "m", guarded.node.createTopic(topic, 1), 1);
    member.join(topic);

    guarded.grant("ALL TOPIC", "ALL GROUP", "DESCRIBE CLUSTER");
    assertThat(error(guarded.caller, fetch(topic, 0, 0), 12))
        .isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    assertThat(error(member.caller, member.request(1, 0)))
        .isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    guarded.grant("ALTER CLUSTER");
    assertThat(error(guarded.caller, fetch(topic, 0, 0), 12))
        .isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    guarded.grant("ALTER CLUSTER", "READ TOPIC");
    assertThat(error(guarded.caller, fetch(topic, 0, 0), 12)).isEqualTo(NONE);
  }

  private Uuid beginPromotion() {
    roles.become(Role.STANDBY);
    Uuid id = node.createTopic(TOPIC, 2, StandbyState.SOURCE_TOPIC_ID, FORMER_ID.toString());
    roles.become(Role.PROMOTING);
    return id;
  }

  private void promote() {
    beginPromotion();
    roles.become(Role.PRIMARY);
  }

  private Uuid promoteWithPendingPartition() {
    Uuid id = beginPromotion();
    assertThat(error(roles.command(), setPending("0"))).isEqualTo(NONE);
    roles.become(Role.PRIMARY);
    return id;
  }

  private Caller coordinator() {
    Caller caller = node.caller();
    caller.call(
        FindCoordinatorRequest.DEFAULT.withCoordinatorKeys(List.of("g")),
        FindCoordinatorResponse.class);
    return caller;
  }

  /// The answers to members that have joined in another cluster.
  private static List<ErrorCode> memberErrors(Caller caller) {
    return List.of(
        error(
            caller,
            ConsumerGroupHeartbeatRequest.DEFAULT
                .withGroupId("g")
                .withMemberId("m")
                .withMemberEpoch(3)),
        error(caller, new ShareGroupHeartbeatRequest("g", "m", 3, null, null)),
        // Kafka Streams leaves its group when its producer has been refused.
        error(
            caller,
            StreamsGroupHeartbeatRequest.DEFAULT
                .withGroupId("g")
                .withMemberId("m")
                .withMemberEpoch(-1)),
        error(
            caller,
            StreamsGroupHeartbeatRequest.DEFAULT
                .withGroupId("g")
                .withMemberId("m")
                .withMemberEpoch(3)),
        error(
            caller,
            Requests.commit("g", TOPIC, 0).withMemberId("m").withGenerationIdOrMemberEpoch(3),
            9));
  }

  private static List<ErrorCode> readErrors(Caller caller) {
    var epoch = new OffsetForLeaderTopic(TOPIC, List.of(OffsetForLeaderPartition.DEFAULT));
    var producers = new DescribeProducersRequest.TopicRequest(TOPIC, List.of(0));
    return List.of(
        error(caller, fetch(TOPIC, 0, 0), 12),
        error(caller, Requests.listOffsets(TOPIC, -1)),
        error(
            caller,
            OffsetForLeaderEpochRequest.DEFAULT.withReplicaId(-1).withTopics(List.of(epoch))),
        error(caller, new DescribeProducersRequest(List.of(producers))));
  }

  private static FetchRequest fetchByFormerId() {
    FetchRequest request = fetch(TOPIC, 0, 0);
    return request.withTopics(List.of(request.topics().getFirst().withTopicId(FORMER_ID)));
  }

  private static ImportRecordsRequest imported(Uuid id, int partition) {
    return new ImportRecordsRequest(
        List.of(
            new ImportRecordsRequest.ImportedPartition(
                TOPIC, id, partition, 0, 0, Payload.of(batch("a")))));
  }

  private static IncrementalAlterConfigsRequest setPending(String indexes) {
    return Requests.alterConfig(2, TOPIC, PENDING_PARTITIONS, indexes);
  }

  private List<Long> ends() {
    var point = node.caller().call(TakeStandbyPointRequest.DEFAULT, TakeStandbyPointResponse.class);
    return point.topics().getFirst().partitions().stream().map(PointPartition::endOffset).toList();
  }

  private List<Problem> problems() {
    var request = DescribeActivityRequest.DEFAULT.withScope(ActivityScope.NODE.code());
    return node.caller().call(request, DescribeActivityResponse.class).problems().stream()
        .map(Problem::of)
        .filter(each -> each.kind() == ProblemKind.PARTITIONS_PENDING)
        .toList();
  }
}
