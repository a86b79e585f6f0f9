package barnabas.broker;

import static barnabas.broker.ThreeReplicas.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.command.UnregisterBroker;
import barnabas.metadata.image.Cordons;
import barnabas.replica.Partition;
import barnabas.wire.AlterPartitionReassignmentsRequest;
import barnabas.wire.AlterPartitionReassignmentsRequest.ReassignablePartition;
import barnabas.wire.AlterPartitionReassignmentsRequest.ReassignableTopic;
import barnabas.wire.AlterPartitionReassignmentsResponse;
import barnabas.wire.IncrementalAlterConfigsResponse;
import barnabas.wire.ListPartitionReassignmentsRequest;
import barnabas.wire.ListPartitionReassignmentsRequest.ListPartitionReassignmentsTopics;
import barnabas.wire.ListPartitionReassignmentsResponse;
import barnabas.wire.ListPartitionReassignmentsResponse.OngoingPartitionReassignment;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// Tests partition reassignment through the wire protocol.
class ReassignmentTest {
  private final ThreeReplicas three = new ThreeReplicas(4, Map.of());
  private final Nodes nodes = three.nodes;

  @Test
  void aMoveIsListedUntilTheNewReplicaHasAllAndOutlastsTheController() {
    three.commit("a", "b");
    List.of(1, 2, 3).forEach(broker -> three.cut(broker, 4));
    move(List.of(4, 2, 3));
    int controller = nodes.controller();
    nodes.kill(controller);
    nodes.start(controller);
    assertThat(listed())
        .containsExactly(
            new OngoingPartitionReassignment(
                0, List.of(4, 2, 3, 1), List.of(4), List.of(1), List.of()));

    three.world.wires().healAll();
    three.awaitIsr(4, 2, 3);

    assertThat(listed()).isEmpty();
    assertThat(three.<Boolean>poll(1, Objects::isNull)).isTrue();
    assertThat(three.<Long>poll(4, each -> each.log().endOffset())).isEqualTo(2);
  }

  @Test
  void withoutAQuorumOnlyNamedPartitionsAreListed() {
    List.of(1, 2, 3).forEach(nodes::kill);
    var all = ListPartitionReassignmentsRequest.DEFAULT.withTimeoutMs(4_000);
    var named =
        all.withTopics(List.of(new ListPartitionReassignmentsTopics(TOPIC, List.of(0), List.of())));
    var caller = nodes.caller(4);

    assertThat(caller.call(named, ListPartitionReassignmentsResponse.class).errorCode()).isZero();
    assertThat(caller.call(all, ListPartitionReassignmentsResponse.class).errorCode()).isNotZero();
  }

  @Test
  void aPartitionTakesWritesOnItsWayFromThreeReplicasToOneAndBack() {
    three.commit("a");

    move(List.of(2));
    three.commit("b");
    three.cut(2, 1);
    three.cut(2, 3);
    move(List.of(1, 2, 3));
    three.commit("c");
    assertThat(nodes.snapshot(2).shards())
        .allSatisfy(
            shard -> assertThat(shard.partitions()).noneMatch(each -> each.underReplicated()));
    three.world.wires().healAll();

    three.assertAllHave(3);
  }

  @Test
  void aReplicaThatIsRemovedAndAddedAgainCopiesAll() {
    three.commit("a");

    move(List.of(1, 2));
    move(List.of(1, 2, 3));
    three.commit("b");

    three.assertAllHave(2);
  }

  @Test
  void aFollowerThatBecomesTheOnlyReplicaFinishesItsWritesFirst() {
    int follower = nodes.controller() == 2 ? 3 : 2;
    three.commit("a");
    three.freezeDisk(follower, 500);
    // It waits for the disk, because the reserve has to grow.
    three.send(1, -1, "b".repeat(200_000));

    move(List.of(follower));
    assertThat(three.leader()).isEqualTo(1);
    // Without its leader the move waits for no drain.
    nodes.submit(new UnregisterBroker(1));
    three.world.runFor(20);
    assertThat(three.poll(follower, Partition::leadership).leaderId()).isEqualTo(follower);
    assertThat(three.poll(follower, Partition::isLeading)).isFalse();
    three.world.runFor(1_000);
    three.commit("c");

    assertThat(three.poll(follower, Partition::highWatermark)).isEqualTo(3);
  }

  @Test
  void aBrokerIsCordonedOnceAllItsDirectoriesAre() {
    nodes.stop(4);
    nodes.directories(4, "data", "more");
    nodes.start(4);

    assertThat(cordon(4, "data,other")).contains("'other' is not among [data, more]");
    assertThat(cordon(1, "data")).contains("Only the broker itself");
    assertThat(cordon(4, "data,data/")).isNull();
    assertThat(nodes.snapshot(4).cluster().cordonedBrokers()).isZero();
    assertThat(cordon(4, "data,more")).isNull();
    assertThat(nodes.snapshot(4).cluster().cordonedBrokers()).isOne();
  }

  /// Sets the cordon of broker 4, and gives the error message.
  private String cordon(int through, String paths) {
    var request = Requests.alterConfig(4, "4", Cordons.KEY, paths);
    return nodes
        .caller(through)
        .call(request, IncrementalAlterConfigsResponse.class)
        .responses()
        .getFirst()
        .errorMessage();
  }

  private void move(List<Integer> target) {
    var partition = new ReassignablePartition(0, target, List.of());
    var request =
        AlterPartitionReassignmentsRequest.DEFAULT.withTopics(
            List.of(new ReassignableTopic(TOPIC, List.of(partition), List.of())));
    var answer = nodes.caller(4).call(request, AlterPartitionReassignmentsResponse.class);
    assertThat(answer.responses().getFirst().partitions().getFirst().errorCode()).isZero();
    three.world.runFor(20);
  }

  private List<OngoingPartitionReassignment> listed() {
    var answer =
        nodes
            .caller(3)
            .call(
                ListPartitionReassignmentsRequest.DEFAULT,
                ListPartitionReassignmentsResponse.class);
    assertThat(answer.errorCode()).isZero();
    return answer.topics().stream().flatMap(topic -> topic.partitions().stream()).toList();
  }
}
