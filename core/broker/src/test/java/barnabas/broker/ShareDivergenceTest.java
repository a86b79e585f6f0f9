package barnabas.broker;

import static barnabas.broker.ShareCaller.ACCEPT;
import static barnabas.broker.ShareCaller.REJECT;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.command.ElectLeaders;
import barnabas.metadata.command.MovePartitions;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.Holds;
import barnabas.sim.ports.Mutant;
import barnabas.wire.AlterShareGroupOffsetsRequest;
import barnabas.wire.AlterShareGroupOffsetsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.FindCoordinatorRequest;
import barnabas.wire.FindCoordinatorResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A queue's partition, with the replicas 4 and 5, or its coordinator gets a leader that lacks
/// committed records.
final class ShareDivergenceTest {
  private static final String TOPIC = "jobs";
  private static final String OFFSETS = "__consumer_offsets";

  private final LostQuorum cluster = LostQuorum.withTwoCoordinatorReplicas();
  private final Nodes nodes = cluster.nodes;
  private int members;

  ShareDivergenceTest() {
    cluster.create(TOPIC, 4, 5);
    nodes.configure(ConfigResource.group("g"), "share.auto.offset.reset", "earliest");
    nodes
        .caller(1)
        .call(
            FindCoordinatorRequest.DEFAULT.withCoordinatorKeys(List.of("g")),
            FindCoordinatorResponse.class);
    move(OFFSETS, 1, 2);
    cluster.commit(TOPIC, "on both");
    nodes.stop(5);
    cluster.awaitInSync(TOPIC, 1);
    cluster.commit(TOPIC, "lost", "lost");
  }

  @Test
  void theRecordsAfterAnUncleanElectionAreDelivered() {
    finish(ACCEPT, "0x1", "1x1", "2x1");

    replaceLeader(4, 5);
    cluster.commit(TOPIC, "a", "b", "c");

    finish(ACCEPT, "1x1", "2x1", "3x1");
  }

  @Test
  void theHoldOfAQueueKeepsTheRecordsAfterAnUncleanElection() {
    finish(ACCEPT, "0x1", "1x1", "2x1");
    replaceLeader(4, 5);
    cluster.commit(TOPIC, "a", "b", "c");

    nodes.configure(ConfigResource.topic(TOPIC), Holds.GROUPS, "g");
    nodes.world.runFor(70_000);

    assertThat(nodes.<Long>poll(5, TOPIC, 0, partition -> partition.hold().offset())).isOne();
  }

  @Test
  void aResetDoesNotSkipTheRecordsAfterAnUncleanElection() {
    reset(3);

    replaceLeader(4, 5);
    cluster.commit(TOPIC, "a", "b", "c");

    finish(ACCEPT, "1x1", "2x1", "3x1");
  }

  @Test
  void aResetAfterAnUncleanElectionHoldsAtTheNextLeader() {
    replaceLeader(4, 5);
    cluster.commit(TOPIC, "a", "b", "c");

    reset(3);
    nodes.start(4);
    cluster.awaitInSync(TOPIC, 2);
    nodes.stop(5);

    finish(ACCEPT, "3x1");
  }

  @Test
  void theRecordsAfterARecoveryAreDelivered() {
    finish(ACCEPT, "0x1", "1x1", "2x1");

    cluster.end(1, 2, 3, 4);
    cluster.recover(1);
    List.of(2, 3, 5).forEach(cluster::rejoin);
    nodes.start(1, 2, 3, 5);
    elect();
    cluster.commit(TOPIC, "a", "b", "c");

    finish(ACCEPT, "1x1", "2x1", "3x1");
  }

  @Test
  void recordsThatASecondUncleanElectionBringsBackAreDelivered() {
    replaceLeader(4, 5);
    cluster.commit(TOPIC, "a", "b", "c");
    finish(ACCEPT, "0x1", "1x1", "2x1", "3x1");

    replaceLeader(5, 4);

    finish(ACCEPT, "1x1", "2x1");
  }

  @Test
  void aDeadLetterIsWrittenAfterTheCoordinatorHasLostAnEarlierOne() {
    nodes.start(5);
    move(TOPIC, 3);
    move(OFFSETS, 4, 5);
    cluster.create("dlq.g", 1);
    nodes.configure(ConfigResource.topic("dlq.g"), "errors.deadletterqueue.group.enable", "true");
    nodes.configure(ConfigResource.group("g"), "errors.deadletterqueue.topic.name", "dlq.g");
    finish(REJECT, "0x1");
    nodes.stop(5);
    finish(REJECT, "1x1");

    nodes.stop(3);
    replaceLeader(4, 5);
    nodes.start(3);
    finish(ACCEPT, "1x1");
    finish(REJECT, "2x1");

    assertThat(cluster.highWatermark("dlq.g")).isEqualTo(3);
  }

  @Test
  void aMutantThatKeepsAnEarlierLeadersProducerIsNoticed() throws ReflectiveOperationException {
    Object test =
        new Mutant("broker.share.DeadLetters", "isInherited", "broker")
            .create(ShareDivergenceTest.class);

    assertThat(Mutant.fails(test, "aDeadLetterIsWrittenAfterTheCoordinatorHasLostAnEarlierOne"))
        .isTrue();
  }

  private void reset(long offset) {
    var topic =
        new AlterShareGroupOffsetsRequest.TopicOffsets(
            TOPIC, List.of(new AlterShareGroupOffsetsRequest.PartitionOffset(0, offset, null)));
    var response =
        nodes
            .caller(nodes.state(OFFSETS, 0).leader())
            .call(
                new AlterShareGroupOffsetsRequest("g", List.of(topic)),
                AlterShareGroupOffsetsResponse.class);
    assertThat(ErrorCode.firstIn(response)).isEqualTo(ErrorCode.NONE);
  }

  private void move(String topic, Integer... target) {
    nodes.submit(
        new MovePartitions(
            List.of(new MovePartitions.Wanted(topic, 0, List.of(target))), true, "a test"));
    nodes.await("the move ends", () -> nodes.state(topic, 0).replicas().equals(List.of(target)));
  }

  private void replaceLeader(int leader, int successor) {
    nodes.stop(leader);
    nodes.start(successor);
    elect();
  }

  private void elect() {
    cluster.world.runFor(1_000);
    nodes.submit(new ElectLeaders(true, null));
    cluster.world.runFor(200);
  }

  /// A new worker must get these deliveries first, and acknowledges them.
  private void finish(int verdict, String... deliveries) {
    String id = "m" + members++;
    cluster.world.runFor(1_000);
    assertThat(atLeaderOf(OFFSETS, id).join(TOPIC).errorCode()).isZero();
    ShareCaller worker = atLeaderOf(TOPIC, id);
    assertThat(worker.fetch(deliveries.length, 1_000)).containsExactly(deliveries);
    worker.must(verdict, worker.records.getFirst().offset(), worker.records.getLast().offset());
    cluster.world.runFor(200);
  }

  private ShareCaller atLeaderOf(String topic, String memberId) {
    return new ShareCaller(
        nodes.caller(nodes.state(topic, 0).leader()), memberId, nodes.image().topic(TOPIC).id(), 1);
  }
}
