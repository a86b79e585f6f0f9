package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.measure.Lag;
import barnabas.metadata.command.DeleteTopics;
import barnabas.metadata.config.InternalTopic;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ConsumerGroupHeartbeatResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.FindCoordinatorRequest;
import barnabas.wire.FindCoordinatorResponse;
import barnabas.wire.ListGroupsRequest;
import barnabas.wire.ListGroupsResponse;
import barnabas.wire.OffsetFetchRequest;
import barnabas.wire.OffsetFetchResponse;
import barnabas.wire.Uuid;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A group's coordinator moves with its partition.
class ClusterGroupsTest {
  private Nodes nodes;

  @Test
  void offsetsMoveWithTheCoordinatorAndBack() {
    begin(3);

    for (long offset = 1; offset <= 4; offset++) {
      int former = coordinator();
      assertThat(commit(former, offset)).isEqualTo(ErrorCode.NONE);
      nodes.kill(former);
      nodes.start(former);
      nodes.await(
          "all in sync",
          () -> nodes.state(InternalTopic.CONSUMER_OFFSETS.topicName(), 0).isr().size() == 3);

      assertThat(committed()).isEqualTo(offset);
      assertThat(commit(former, 0)).isEqualTo(ErrorCode.NOT_COORDINATOR);
    }
  }

  @Test
  void onlyTheCoordinatorListsAGroupAndTellsItsLagInAllPartitions() {
    begin(3);
    for (int partition = 0; partition < 3; partition++) {
      nodes.produce("flights", partition, "a", "b", "c");
    }

    commit(coordinator(), 1);

    for (int id = 1; id <= 3; id++) {
      var listed = nodes.caller(id).call(ListGroupsRequest.DEFAULT, ListGroupsResponse.class);
      assertThat(listed.errorCode()).isZero();
      assertThat(listed.groups()).hasSize(id == coordinator() ? 1 : 0);
      assertThat(nodes.snapshot(id).lag().lags().values())
          .extracting(Lag::records)
          .isEqualTo(id == coordinator() ? List.of(2L, 2L, 2L) : List.of());
    }
  }

  @Test
  void aDeposedCoordinatorTellsNoOldOffsetAndLetsNoCommitWaitForEver() {
    begin(3);
    int deposed = coordinator();
    commit(deposed, 1);

    nodes.isolate(deposed);
    nodes.await("a new coordinator", () -> coordinator() != deposed);
    nodes.world.runFor(10);
    assertThat(commit(coordinator(), 2)).isEqualTo(ErrorCode.NONE);

    assertThat(ErrorCode.of(fetch(deposed).errorCode())).matches(ErrorCode::retriable);
    assertThat(commit(deposed, 3)).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assertThat(committed()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"early", "late"})
  void aDeposedCoordinatorNeitherKeepsNorExpelsAMember(String member) {
    begin(3);
    int deposed = coordinator();
    int earlyEpoch = heartbeat(deposed, "early", 0).memberEpoch();
    nodes.isolate(deposed);
    nodes.world.runFor(5_000);
    int lateEpoch = heartbeat(coordinator(), "late", 0).memberEpoch();

    var answer = heartbeat(deposed, member, member.equals("early") ? earlyEpoch : lateEpoch);

    assertThat(List.of(earlyEpoch, lateEpoch)).allMatch(epoch -> epoch > 0);
    assertThat(answer.errorCode()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE.code());
  }

  @ParameterizedTest
  @CsvSource({"47000, NONE", "49000, UNKNOWN_MEMBER_ID"})
  void aNewCoordinatorAddsItsPredecessorsLeaseToTheFirstSession(int silentMs, ErrorCode error) {
    begin(3);
    int former = coordinator();
    int epoch = heartbeat(former, "m", 0).memberEpoch();
    nodes.kill(former);
    nodes.world.runFor(silentMs);

    assertThat(heartbeat(coordinator(), "m", epoch).errorCode()).isEqualTo(error.code());
  }

  @Test
  void offsetsAreServedWithoutAController() {
    begin(3);
    for (int from = 1; from <= 3; from++) {
      for (int to = 1; to <= 3; to++) {
        nodes.world.wires().cutDirection(Nodes.host(from), Nodes.host(to), 9093);
      }
    }
    nodes.world.runFor(5_000);

    assertThat(commit(coordinator(), 5)).isEqualTo(ErrorCode.NONE);
    assertThat(committed()).isEqualTo(5);
  }

  @Test
  void withTooFewReplicasOffsetsAreReadButNotCommitted() {
    begin(1);
    commit(coordinator(), 1);

    nodes.stop(2);
    nodes.world.runFor(500);
    nodes.stop(3);
    nodes.world.runFor(500);

    assertThat(commit(1, 2)).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assertThat(committed()).isEqualTo(1);
  }

  @Test
  void offsetsOfATopicThatWasDeletedWhileNothingCouldBeStoredAreGone() {
    begin(1);
    commit(coordinator(), 1);
    nodes.stop(2);
    nodes.stop(3);

    nodes.submit(new DeleteTopics(List.of(new DeleteTopics.Wanted("flights", Uuid.ZERO))));
    nodes.start(2, 3);
    nodes.world.runFor(1_000);

    assertThat(fetch(coordinator())).isEqualTo(OffsetFetchResponse.DEFAULT);
  }

  private void begin(int voters) {
    nodes = new Nodes(new SimWorld(1), 3, voters, Map.of("offsets.topic.num.partitions", "1"));
    var found =
        nodes
            .caller(2)
            .call(FindCoordinatorRequest.DEFAULT.withKey("g"), 3, FindCoordinatorResponse.class);
    assertThat(found.host()).isEqualTo(Nodes.host(coordinator()));
    nodes.createTopic("flights", 3);
  }

  private int coordinator() {
    return nodes.state(InternalTopic.CONSUMER_OFFSETS.topicName(), 0).leader();
  }

  private ErrorCode commit(int broker, long offset) {
    return nodes
        .caller(broker)
        .commit(Requests.commit("g", "flights", IntStream.range(0, 3), offset, ""), 8);
  }

  private OffsetFetchResponse fetch(int broker) {
    return nodes
        .caller(broker)
        .call(
            OffsetFetchRequest.DEFAULT.withGroupId("g").withTopics(null),
            7,
            OffsetFetchResponse.class);
  }

  private long committed() {
    OffsetFetchResponse answer = fetch(coordinator());
    assertThat(answer.errorCode()).isZero();
    return answer.topics().getFirst().partitions().getFirst().committedOffset();
  }

  private ConsumerGroupHeartbeatResponse heartbeat(int broker, String member, int epoch) {
    return nodes
        .caller(broker)
        .call(
            Requests.subscribe(member, "flights", 60_000).withMemberEpoch(epoch),
            ConsumerGroupHeartbeatResponse.class);
  }
}
