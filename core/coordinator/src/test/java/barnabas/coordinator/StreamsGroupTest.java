package barnabas.coordinator;

import static barnabas.wire.ErrorCode.COORDINATOR_NOT_AVAILABLE;
import static barnabas.wire.ErrorCode.FENCED_INSTANCE_ID;
import static barnabas.wire.ErrorCode.FENCED_MEMBER_EPOCH;
import static barnabas.wire.ErrorCode.GROUP_ID_NOT_FOUND;
import static barnabas.wire.ErrorCode.INVALID_REQUEST;
import static barnabas.wire.ErrorCode.NONE;
import static barnabas.wire.ErrorCode.STALE_MEMBER_EPOCH;
import static barnabas.wire.ErrorCode.UNKNOWN_MEMBER_ID;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.coordinator.membership.ClientIdentity;
import barnabas.coordinator.membership.ConsumerGroupSettings.Timeouts;
import barnabas.coordinator.membership.StreamsGroupSettings;
import barnabas.wire.ConsumerGroupHeartbeatRequest;
import barnabas.wire.ConsumerGroupHeartbeatResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.JoinGroupRequest;
import barnabas.wire.JoinGroupResponse;
import barnabas.wire.ListGroupsRequest;
import barnabas.wire.ListGroupsResponse;
import barnabas.wire.StreamsGroupHeartbeatRequest.Endpoint;
import barnabas.wire.StreamsGroupHeartbeatRequest.TopicInfo;
import barnabas.wire.StreamsGroupHeartbeatResponse;
import barnabas.wire.StreamsGroupTopologyDescriptionUpdateRequest;
import barnabas.wire.StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescription;
import barnabas.wire.StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescriptionSubtopology;
import barnabas.wire.StreamsGroupTopologyDescriptionUpdateResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// Tests the coordinator's responses to the members of a streams group, case by case.
class StreamsGroupTest {
  private final StreamsFixture group = new StreamsFixture(3);
  private final StreamsFixture.Member m = group.member("m", "p");
  private final StreamsFixture.Member n = group.member("n", "q");

  @Test
  void tasksWaitForSourceTopicsAndThenForInternalTopics() {
    group.topics.remove("in");
    group.topics.remove("log");

    var noSource = m.beat();
    assertThat(statuses(noSource)).containsExactly(1);
    assertThat(noSource.heartbeatIntervalMs()).isEqualTo(5_000);
    assertThat(group.describe().groupState()).isEqualTo("NotReady");

    group.topics.put("in", 2);
    assertThat(statuses(m.beat())).containsExactly(3);
    assertThat(group.coordinator.streams().missingTopics("g"))
        .containsExactly(TopicInfo.DEFAULT.withName("log").withPartitions(2));
    assertThat(m.active).isEmpty();

    group.topics.put("log", 2);
    assertThat(statuses(m.beat())).isEmpty();
    assertThat(m.active).containsExactly(0, 1);
    assertThat(group.describe().groupState()).isEqualTo("Stable");
  }

  @Test
  void theFirstAssignmentWaitsForTheInitialDelay() {
    group.settings = new StreamsGroupSettings(Timeouts.DEFAULT, 3_000, 0, List.of(), 2);

    assertThat(statuses(m.beat())).containsExactly(5);
    n.beat();
    assertThat(code(group.member("o", "r").beat())).isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
    assertThat(m.active).isEmpty();
    group.world.runFor(3_001);

    assertThat(statuses(m.beat())).isEmpty();
    n.beat();
    assertThat(m.active).hasSize(2).doesNotContainAnyElementsOf(n.active);
    assertThat(n.active).hasSize(2);
  }

  @Test
  void aNewMemberGetsATaskOnlyAfterItsOwnerHasRevokedIt() {
    m.beat();
    n.beat();
    m.beat();

    n.beat();
    assertThat(n.active).isEmpty();
    assertThat(group.commit("m", m.epoch, 3)).as("still its own").isEqualTo(NONE);
    assertThat(group.commit("n", n.epoch, 3)).isEqualTo(STALE_MEMBER_EPOCH);
    int oldEpoch = m.epoch;
    m.beat();
    n.beat();

    assertThat(m.active).containsExactly(0, 1);
    assertThat(n.active).containsExactly(2, 3);
    assertThat(group.commit("m", oldEpoch, 0)).as("has had it all along").isEqualTo(NONE);
    assertThat(group.commit("m", oldEpoch, 3)).isEqualTo(STALE_MEMBER_EPOCH);
    assertThat(group.commit("m", m.epoch + 1, 0)).isEqualTo(STALE_MEMBER_EPOCH);
    assertThat(group.commit("", -1, 0)).isEqualTo(UNKNOWN_MEMBER_ID);
  }

  @Test
  void aMemberThatDoesNotRevokeInTimeIsRemoved() {
    var stuck = m.request().withTopology(null).withMemberEpoch(m.beat().memberEpoch());
    stuck = stuck.withActiveTasks(m.request().activeTasks());
    n.beat();
    assertThat(code(group.send(stuck))).isEqualTo(NONE);

    group.world.runFor(StreamsFixture.REBALANCE_TIMEOUT_MS + 1);

    assertThat(code(group.send(stuck))).isEqualTo(UNKNOWN_MEMBER_ID);
    n.beat();
    assertThat(n.active).hasSize(4);
  }

  @Test
  void aStandbyBecomesActiveInOneStepWhenTheOwnerTimesOutAtANewCoordinator() {
    group.settings = new StreamsGroupSettings(Timeouts.DEFAULT, 0, 1, List.of(), 10);
    group.settle(m, n);
    assertThat(n.standby).isEqualTo(m.active).hasSize(2);
    var before = group.describe();

    group.restart();
    assertThat(group.describe()).isEqualTo(before);
    group.world.runFor(40_000);
    n.beat();
    group.world.runFor(10_000);
    n.beat();

    assertThat(n.active).hasSize(4);
    assertThat(n.standby).isEmpty();
    assertThat(code(m.beat())).isEqualTo(UNKNOWN_MEMBER_ID);
  }

  @Test
  void aLostResponseIsRepeatedAndAnyOtherEpochIsFenced() {
    group.settle(m, n);
    group.send(n.request().withMemberEpoch(-1));

    var lost = group.send(m.request());

    assertThat(m.beat().activeTasks()).isEqualTo(lost.activeTasks());
    assertThat(m.active).hasSize(4);
    assertThat(code(group.send(m.request().withMemberEpoch(m.epoch + 1))))
        .isEqualTo(FENCED_MEMBER_EPOCH);
  }

  @Test
  void aStaticMembersSuccessorGetsItsTasksWithoutARebalance() {
    m.instanceId = "i";
    group.settle(m, n);
    var successor = group.member("m2", "p");
    successor.instanceId = "i";
    assertThat(code(successor.beat())).isEqualTo(ErrorCode.UNRELEASED_INSTANCE_ID);

    group.send(m.request().withMemberEpoch(-2));
    successor.beat();

    assertThat(successor.active).isEqualTo(m.active).hasSize(2);
    assertThat(successor.epoch).isEqualTo(m.epoch);
    assertThat(code(m.beat())).isEqualTo(FENCED_INSTANCE_ID);
  }

  @Test
  void aShutdownRequestHoldsUntilTheGroupIsEmpty() {
    group.settle(m, n);

    group.send(m.request().withMemberEpoch(-1).withShutdownApplication(true));
    group.restart();

    assertThat(statuses(n.beat())).containsExactly(4);
    group.send(n.request().withMemberEpoch(-1));
    assertThat(statuses(group.member("o", "r").beat())).isEmpty();
  }

  @Test
  void everyMemberLearnsTheEndpointsOncePerChange() {
    group.settle(m, n);
    int known = m.beat().endpointInformationEpoch();

    group.send(n.request().withUserEndpoint(new Endpoint("h", 80)));

    var told = group.send(m.request().withEndpointInformationEpoch(known));
    assertThat(told.partitionsByUserEndpoint()).hasSize(1);
    assertThat(told.partitionsByUserEndpoint().getFirst().activePartitions())
        .containsExactly(new StreamsGroupHeartbeatResponse.TopicPartition("in", n.active));
    var again = m.request().withEndpointInformationEpoch(told.endpointInformationEpoch());
    assertThat(group.send(again).partitionsByUserEndpoint()).isNull();
  }

  @Test
  void onlyAnEmptyGroupTakesAnotherTopology() {
    m.beat();
    var other = n.request().withTopology(StreamsFixture.topology("other"));

    assertThat(code(group.send(other))).isEqualTo(INVALID_REQUEST);
    group.send(m.request().withMemberEpoch(-1));

    assertThat(code(group.send(other))).isEqualTo(NONE);
    assertThat(group.describe().topology().subtopologies().getFirst().sourceTopics())
        .containsExactly("other");
  }

  @Test
  void oneMemberIsAskedForTheDescriptionWhichOutlivesTheCoordinator() {
    assertThat(m.beat().topologyDescriptionRequired()).isTrue();
    assertThat(n.beat().topologyDescriptionRequired()).isFalse();
    assertThat(group.describe().topologyDescriptionStatus()).isEqualTo((byte) 1);
    var nodes =
        new TopologyDescription(
            List.of(new TopologyDescriptionSubtopology("0", List.of())), List.of());

    assertThat(update("stranger", 0, nodes)).isEqualTo(UNKNOWN_MEMBER_ID);
    assertThat(update("m", 1, nodes)).isEqualTo(INVALID_REQUEST);
    assertThat(update("m", 0, nodes)).isEqualTo(NONE);
    group.restart();

    assertThat(group.describe().topologyDescription().subtopologies().getFirst().subtopologyId())
        .isEqualTo("0");
    assertThat(n.beat().topologyDescriptionRequired()).isFalse();
  }

  @Test
  void aGroupChangesItsTypeOnlyWithoutMembersAndKeepsItsOffsets() {
    m.beat();
    group.commit("m", m.epoch, 0);
    assertThat(consumer(0)).isEqualTo(GROUP_ID_NOT_FOUND);
    assertThat(classicJoin()).isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    assertThat(types()).containsExactly("streams");

    group.send(m.request().withMemberEpoch(-1));
    assertThat(consumer(0)).isEqualTo(NONE);
    assertThat(code(n.beat())).isEqualTo(GROUP_ID_NOT_FOUND);
    consumer(-1);
    assertThat(code(n.beat())).isEqualTo(NONE);
    group.send(n.request().withMemberEpoch(-1));
    assertThat(classicJoin()).isEqualTo(ErrorCode.MEMBER_ID_REQUIRED);

    assertThat(types()).containsExactly("classic");
    assertThat(group.coordinator.stored().hasOffset("g", "in", 0)).isTrue();
  }

  @Test
  void anEmptyGroupExpiresWithItsOffsetsAndFreesItsMemory() {
    m.beat();
    group.commit("m", m.epoch, 0);
    assertThat(delete()).isEqualTo(ErrorCode.NON_EMPTY_GROUP);
    for (int i = 0; i < 200; i++) {
      group.world.runFor(30_000);
      m.beat();
    }

    group.send(m.request().withMemberEpoch(-1));
    group.world.runFor(3_000_000);
    assertThat(group.coordinator.stored().hasOffset("g", "in", 0)).isTrue();
    group.world.runFor(800_000);

    assertThat(types()).isEmpty();
    assertThat(group.memory.fitsStored(StreamsFixture.MEMORY_BYTES)).isTrue();
  }

  @Test
  void joinsAreRefusedAtTheMemoryLimitUntilAGroupIsDeleted() {
    group.topics.put("in", 1_500);
    group.topics.put("log", 1_500);
    m.beat();
    var second = n.request().withGroupId("h");

    assertThat(code(group.send(second))).isEqualTo(COORDINATOR_NOT_AVAILABLE);
    group.send(m.request().withMemberEpoch(-1));
    assertThat(delete()).isEqualTo(NONE);

    assertThat(code(group.send(second))).isEqualTo(NONE);
  }

  @Test
  void malformedHeartbeatsAreRefused() {
    var join = m.request();

    assertThat(
            List.of(
                join.withMemberId(""),
                join.withTopology(null),
                join.withRebalanceTimeoutMs(-1),
                join.withStandbyTasks(null),
                join.withMemberEpoch(1),
                join.withTopology(null).withMemberEpoch(-2)))
        .allSatisfy(request -> assertThat(code(group.send(request))).isEqualTo(INVALID_REQUEST));
    assertThat(types()).isEmpty();
  }

  private ErrorCode update(String memberId, int epoch, TopologyDescription nodes) {
    var request = new StreamsGroupTopologyDescriptionUpdateRequest("g", memberId, epoch, nodes);
    StreamsGroupTopologyDescriptionUpdateResponse response =
        StreamsFixture.answer(
            done -> group.coordinator.streamsDescriptions().update(request, done));
    return ErrorCode.of(response.errorCode());
  }

  private ErrorCode consumer(int epoch) {
    var request =
        ConsumerGroupHeartbeatRequest.DEFAULT
            .withGroupId("g")
            .withMemberId("c")
            .withMemberEpoch(epoch)
            .withRebalanceTimeoutMs(1_000)
            .withSubscribedTopicNames(List.of("in"))
            .withTopicPartitions(List.of());
    var client = new ClientIdentity("c", "/h");
    ConsumerGroupHeartbeatResponse response =
        StreamsFixture.answer(
            done -> group.coordinator.consumerHeartbeat(request, (short) 1, client, done));
    return ErrorCode.of(response.errorCode());
  }

  private ErrorCode classicJoin() {
    var request =
        JoinGroupRequest.DEFAULT
            .withGroupId("g")
            .withProtocolType("consumer")
            .withSessionTimeoutMs(10_000)
            .withProtocols(
                List.of(
                    new JoinGroupRequest.JoinGroupRequestProtocol("a", ByteBuffer.allocate(0))));
    var client = new ClientIdentity("c", "/h");
    JoinGroupResponse response =
        StreamsFixture.answer(
            done -> group.coordinator.joinGroup(request, (short) 9, client, done));
    return ErrorCode.of(response.errorCode());
  }

  private ErrorCode delete() {
    return StreamsFixture.answer(
        (Consumer<ErrorCode> done) -> group.coordinator.deleteGroup("g", done));
  }

  private List<String> types() {
    ListGroupsResponse response =
        StreamsFixture.answer(
            done -> group.coordinator.listGroups(ListGroupsRequest.DEFAULT, done));
    return response.groups().stream().map(ListGroupsResponse.ListedGroup::groupType).toList();
  }

  private static List<Integer> statuses(StreamsGroupHeartbeatResponse response) {
    assertThat(code(response)).isEqualTo(NONE);
    return response.status().stream().map(status -> (int) status.statusCode()).toList();
  }

  private static ErrorCode code(StreamsGroupHeartbeatResponse response) {
    return ErrorCode.of(response.errorCode());
  }
}
