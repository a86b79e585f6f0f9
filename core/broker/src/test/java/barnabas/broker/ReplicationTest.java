package barnabas.broker;

import static barnabas.broker.ThreeReplicas.idempotent;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.shard.Shard;
import barnabas.log.file.LogId;
import barnabas.metadata.image.ClusterDelta;
import barnabas.metadata.schema.PartitionSet;
import barnabas.replica.Partition;
import barnabas.replica.model.DeletedRecords;
import barnabas.replica.model.ListedOffset;
import barnabas.sim.ports.Mutant;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.DeleteTopicsRequest;
import barnabas.wire.DeleteTopicsResponse;
import barnabas.wire.ErrorCode;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// What is acknowledged is on all in-sync replicas, and logs converge after any change of leader.
class ReplicationTest {
  private final ThreeReplicas three = new ThreeReplicas();
  private final Nodes nodes = three.nodes;
  private final SimWorld world = three.world;

  @Test
  void anAcknowledgementWaitsForTheDiskOfEveryFollowerInSync() {
    three.freezeDisk(3, 1_000);

    var all = three.send(1, -1, "a");
    var one = three.send(1, 1, "b");
    world.runFor(500);

    assertThat(one.isAnswered()).isTrue();
    assertThat(all.isAnswered()).isFalse();
    assertThat(three.poll(1, Partition::highWatermark)).isZero();
    assertThat(all.error()).isEqualTo(ErrorCode.NONE);
    three.assertAllHave(2);
  }

  @Test
  void recordsTravelWhileEarlierOnesAreUnconfirmedAndTakeOneRoundTrip() {
    world.wires().slow("node-1", "node-3", 50_000_000);
    world.wires().slow("node-3", "node-1", 50_000_000);

    three.send(1, -1, "a");
    var second = three.send(1, -1, "b");
    world.runFor(100);

    assertThat(second.isAnswered()).isTrue();
  }

  @Test
  void aKilledLeaderIsReplacedWithoutAPause() {
    for (int round = 0; round < 3; round++) {
      int old = three.leader();
      long allowedMs = old == nodes.controller() ? 400 : 200;
      long began = world.nanos();

      nodes.kill(old);
      three.awaitIsr(IntStream.of(1, 2, 3).filter(id -> id != old).boxed().toArray(Integer[]::new));
      three.commit("a");

      assertThat((world.nanos() - began) / 1_000_000).isLessThan(allowedMs);
      nodes.start(old);
      three.assertAllHave(round + 1);
    }
  }

  /// The first case of KIP-101.
  @Test
  void aRestartedFollowerKeepsWhatItDidNotKnowToBeCommitted() {
    three.commit("a", "b");
    assertThat(three.poll(2, Partition::knownHighWatermark)).isZero();

    IntStream.of(1, 2, 3).forEach(id -> nodes.machine(id).cutPower());
    nodes.start(2, 3);
    three.awaitIsr(2, 3);
    nodes.start(1);

    three.assertAllHave(2);
  }

  @Test
  void anIsolatedLeaderAcknowledgesNothingAndLosesItsTail() {
    three.commit("a");
    nodes.isolate(1);

    var stale = three.send(1, -1, "x", "y", "z");
    three.awaitIsr(2, 3);
    three.commit("b");

    assertThat(stale.error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(three.send(1, 1, "x").error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(three.poll(1, Partition::highWatermark)).isEqualTo(1);
    world.wires().healAll();
    three.assertAllHave(2);
    assertThat(three.poll(1, Partition::counts).read().truncatedRecords()).isEqualTo(3);
  }

  /// KIP-279.
  @Test
  void tailsOfTwoQuickFailOversConverge() {
    three.commit("a");
    three.cut(1, 2);
    three.cut(1, 3);
    three.cut(2, 3);
    three.send(1, 1, "x", "x", "x");
    nodes.kill(1);
    three.awaitIsr(2, 3);
    int second = three.leader();
    three.send(second, 1, "y");
    nodes.start(1);

    nodes.kill(second);
    three.awaitIsr(5 - second);
    three.send(5 - second, 1, "z", "z");
    world.wires().healAll();
    nodes.start(second);

    three.assertAllHave(3);
  }

  @Test
  void aNewLeaderTellsNeitherItsEndNorADuplicateBeforeThatIsCommitted() {
    three.cut(2, 3);
    three.send(1, -1, idempotent(0)).answer();
    nodes.kill(1);
    three.awaitIsr(2, 3);

    var again = three.send(three.leader(), -1, idempotent(0));

    assertThat(again.isAnswered()).isFalse();
    assertThat(latest().error()).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE);
    world.wires().healAll();
    assertThat(again.answer().baseOffset()).isZero();
    assertThat(latest().offset()).isEqualTo(1);
  }

  @Test
  void aProducersSecondBatchDoesNotOvertakeAFirstThatWentElsewhere() {
    assertThat(three.send(2, -1, idempotent(0)).error())
        .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);

    assertThat(three.send(1, -1, idempotent(1)).error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);

    assertThat(three.send(1, -1, idempotent(0)).answer().baseOffset()).isZero();
    assertThat(three.send(1, -1, idempotent(1)).answer().baseOffset()).isEqualTo(1);
  }

  @Test
  void aForgottenProducerGoesOnWithItsRetry() {
    three.send(1, -1, idempotent(40)).answer();

    assertThat(three.send(1, -1, idempotent(40)).error()).isEqualTo(ErrorCode.NONE);
  }

  /// After OUT_OF_ORDER_SEQUENCE_NUMBER, librdkafka would send both in a new epoch, in which no
  /// replica that has them recognizes them.
  @Test
  void theLaterBatchesOfAForgottenProducerAreRetriedToo() {
    three.send(1, -1, idempotent(40)).answer();

    assertThat(three.send(1, -1, idempotent(41)).error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);

    assertThat(three.send(1, -1, idempotent(40)).answer().baseOffset()).isZero();
    assertThat(three.send(1, -1, idempotent(41)).answer().baseOffset()).isOne();
  }

  @Test
  void aTestRevealsThatLaterBatchesAreNotRetried() throws Exception {
    Object mutant =
        new Mutant(
                "replica.leader.RefusedProducers", "addRetried", "replica", "coordinator", "broker")
            .create(getClass());

    assertThat(Mutant.fails(mutant, "theLaterBatchesOfAForgottenProducerAreRetriedToo")).isTrue();
  }

  @Test
  void aRefusalAsAFollowerIsNotHeldAgainstAProducerLater() {
    three.send(2, -1, idempotent(5));
    three.send(3, -1, idempotent(5));
    nodes.stop(1);
    three.awaitIsr(2, 3);

    three.send(three.leader(), -1, idempotent(40)).answer();

    assertThat(three.send(three.leader(), -1, idempotent(40)).error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aDeletionIsAnsweredOnceItSurvivesTheLeader() {
    three.commit("a", "b", "c");
    three.freezeDisk(2, 1_000);

    List<DeletedRecords> deleted = deleteBefore(2);
    world.runFor(500);
    assertThat(deleted).isEmpty();
    nodes.await("the deletion", () -> !deleted.isEmpty());
    nodes.kill(1);

    assertThat(deleted).containsExactly(new DeletedRecords(ErrorCode.NONE, 2));
    assertThat(three.poll(2, Partition::log).startOffset()).isEqualTo(2);
    assertThat(three.poll(3, Partition::log).startOffset()).isEqualTo(2);
  }

  @Test
  void aFollowerBehindAStartInsideABatchBeginsThere() {
    three.commit("a");
    nodes.stop(3);
    three.commit("b");
    three.commit("c", "d", "e");
    three.commit("f");
    deleteBefore(3);
    world.runFor(100);

    nodes.start(3);

    three.assertAllHave(6);
    assertThat(three.poll(3, Partition::log).startOffset()).isEqualTo(3);
  }

  @Test
  void anEmptyDiskIsFilledWithMoreThanAWindowOverSeveralEpochs() {
    for (int i = 0; i < 12; i++) {
      three.commit("a".repeat(900_000));
      if (i == 5) {
        nodes.stop(1);
        three.awaitIsr(2, 3);
      }
    }

    three.disk(1).become(SimMedium.Image.EMPTY);
    nodes.start(1);

    three.assertAllHave(12);
  }

  @Test
  void aTopicThatWasMadeAnewMeanwhileHasNothingOfTheOldOne() {
    three.commit("old", "old");
    nodes.stop(3);
    nodes
        .caller(1)
        .call(
            DeleteTopicsRequest.DEFAULT
                .withTopicNames(List.of(ThreeReplicas.TOPIC))
                .withTimeoutMs(5_000),
            5,
            DeleteTopicsResponse.class);
    three.create();
    three.commit("new");

    nodes.start(3);

    three.assertAllHave(1);
  }

  /// No command takes a replica away yet, so its loop is told directly.
  @Test
  void aReplicaThatIsNoLongerAssignedIsDeletedAndMayComeBackAtAnyMoment() {
    three.commit("a");
    LogId id = three.poll(3, Partition::id);
    Shard shard = nodes.node(3).shards().getFirst().owner(id.topicId(), 0);
    var others =
        PartitionSet.DEFAULT
            .withTopicId(id.topicId())
            .withReplicas(List.of(1, 2))
            .withIsr(List.of(1, 2))
            .withLeader(1);
    ClusterDelta back = ClusterDelta.whole(0, nodes.image());
    ClusterDelta away = ClusterDelta.whole(0, nodes.image().with(List.of(others)));

    shard.loop().post(() -> shard.partitions().apply(away));
    world.runFor(100);
    assertThat(three.disk(3).exists(id.folderName())).isFalse();

    shard.loop().post(() -> List.of(back, away, back).forEach(shard.partitions()::apply));
    three.assertAllHave(1);
  }

  @Test
  void tombstonesAreKeptForAnAbsentReplica() {
    three.commit("a");
    nodes.stop(3);
    three.commit("b");

    world.runFor(6_000);
    assertThat(three.poll(2, Partition::log).segmented().fullyReplicatedOffset()).isEqualTo(1);

    nodes.start(3);
    world.runFor(6_000);
    assertThat(three.poll(2, Partition::log).segmented().fullyReplicatedOffset()).isEqualTo(2);
  }

  @Test
  void idlePartitionsCostNoMessages() {
    nodes.createTopic("few", 12);
    long few = idleEvents();

    nodes.createTopic("many", 100);

    assertThat(idleEvents()).isLessThan(few * 12 / 10);
    assertThat(three.state().partitionEpoch()).isZero();
  }

  private long idleEvents() {
    world.runFor(5_000);
    long before = world.events();
    world.runFor(5_000);
    return world.events() - before;
  }

  private ListedOffset latest() {
    return three
        .<ListedOffset>ask(three.leader(), (leader, answer) -> leader.listOffset(-1, -1, answer))
        .getFirst();
  }

  private List<DeletedRecords> deleteBefore(long offset) {
    return three.ask(
        three.leader(), (leader, answer) -> leader.deleteRecords(offset, 30_000, answer));
  }
}
