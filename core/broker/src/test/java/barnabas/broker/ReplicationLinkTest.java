package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.link.Link;
import barnabas.link.Links;
import barnabas.link.Peer;
import barnabas.link.Service;
import barnabas.log.producer.ProducerSnapshot;
import barnabas.replica.Partition;
import barnabas.replica.model.Placement;
import barnabas.replica.schema.Delivery;
import barnabas.replica.schema.Poll;
import barnabas.replica.schema.ReplicationMessage;
import barnabas.sim.ports.SimNode;
import barnabas.wire.Reader;
import barnabas.wire.Uuid;
import barnabas.world.Loop;
import barnabas.world.Network;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests the replication protocol by impersonating broker 3, whose own link to the leader is cut,
/// while a record waits for its acknowledgement.
class ReplicationLinkTest {
  private final ThreeReplicas three = new ThreeReplicas();
  private final SimNode machine = three.world.node("follower");
  private final Loop loop = machine.loop("loop");
  private final List<Delivery.Part> parts = new ArrayList<>();
  private final List<Delivery.Correction> corrections = new ArrayList<>();
  private final Poll poll =
      Poll.DEFAULT
          .withBrokerEpoch(three.nodes.image().brokers().get(3).epoch())
          .withWindowBytes(1 << 20);
  private final Poll.Open empty =
      Poll.Open.DEFAULT
          .withStream(1_000)
          .withTopicId(three.nodes.image().topic(ThreeReplicas.TOPIC).id())
          .withLastEpoch(-1)
          .withPartBytesMax(1);
  private final Poll.Open complete = empty.withLastEpoch(0).withSafeOffset(1).withEndOffset(1);
  private Link link;

  ReplicationLinkTest() {
    three.cut(1, 3);
    three.send(1, 1, "a");
    dial(1);
  }

  @Test
  void onlyWhatIsReportedAsSafeCounts() {
    open(complete.withSafeOffset(0));
    assertThat(highWatermark()).isZero();

    send(poll.withReports(List.of(Poll.Report.DEFAULT.withStream(1_000).withSafeOffset(1))));
    assertThat(highWatermark()).isEqualTo(1);
  }

  @Test
  void anotherEpochTopicOrProcessAndALateStreamCountForNothing() {
    open(complete.withLeaderEpoch(1));
    open(complete.withStream(1_001).withTopicId(new Uuid(1, 1)));
    open(complete.withStream(0));
    dial(1);
    send(poll.withBrokerEpoch(poll.brokerEpoch() - 1).withOpens(List.of(complete)));

    assertThat(highWatermark()).isZero();
    assertThat(parts).isEmpty();
  }

  @Test
  void aDivergingLogCountsForNothing() {
    open(complete.withSafeOffset(5).withEndOffset(5));
    send(poll.withReports(List.of(Poll.Report.DEFAULT.withStream(1_000).withSafeOffset(5))));

    assertThat(highWatermark()).isZero();
    assertThat(corrections)
        .containsExactly(new Delivery.Correction(1_000, 0, 1, -1, ProducerSnapshot.NONE));
  }

  @Test
  void aStreamIsHeldUntilItsLeaderKnowsOfTheEpoch() {
    three.cut(2, 3);
    dial(2);
    open(empty.withLeaderEpoch(1));
    assertThat(parts).isEmpty();

    three.nodes.stop(1);
    three.awaitIsr(2, 3);

    assertThat(parts.getFirst().records().size()).isPositive();
  }

  @Test
  void nothingIsSentBeyondTheWindow() {
    three.send(1, 1, "b");
    Poll narrow = poll.withWindowBytes(10);

    send(narrow.withOpens(List.of(empty)));
    assertThat(parts).hasSize(1);

    send(narrow.withReceived(1));
    assertThat(parts).hasSize(2);
  }

  @Test
  void partitionsTakeTurns() {
    Uuid other = three.nodes.createTopic("other", 12);
    Placement placement = new Placement(2);
    int neighbour =
        IntStream.range(0, 12)
            .filter(index -> three.nodes.state("other", index).leader() == 1)
            .filter(index -> placement.loopOf(other, index) == placement.loopOf(empty.topicId(), 0))
            .findFirst()
            .orElseThrow();
    for (int i = 0; i < 2; i++) {
      three.nodes.caller(1).send(OneNode.produce("other", neighbour, OneNode.batch("b")), 9);
      three.send(1, 1, "b");
    }

    send(
        poll.withOpens(
            List.of(empty, empty.withStream(1_001).withTopicId(other).withPartition(neighbour))));

    assertThat(parts)
        .extracting(Delivery.Part::stream)
        .containsExactly(1_000L, 1_001L, 1_000L, 1_001L, 1_000L);
  }

  @Test
  void onlyPartitionsThatMoveAreSpokenOf() {
    three.create("wide", 20);
    Poll.Open wide = empty.withTopicId(three.nodes.image().topic("wide").id());
    send(
        poll.withOpens(
            IntStream.range(0, 20).mapToObj(i -> wide.withStream(i).withPartition(i)).toList()));
    assertThat(parts).hasSize(20);
    parts.clear();

    three.nodes.caller(1).send(OneNode.produce("wide", 7, OneNode.batch("b")), 9);
    three.world.runFor(2_000);

    assertThat(parts).extracting(Delivery.Part::stream).containsExactly(7L);
  }

  @Test
  void aFollowerWithALinkKeepsItsPlaceWhileItOpensItsLogs() {
    three.create("wide", 2);

    for (int second = 0; second < 8; second++) {
      send(poll.withPing(true));
      three.world.runFor(1_000);
    }

    assertThat(three.nodes.image().topic("wide").partitions())
        .allSatisfy(partition -> assertThat(partition.isr()).containsExactly(1, 2, 3));
  }

  @Test
  void aSenselessPollCostsOnlyItsLink() {
    for (Poll senseless :
        List.of(
            poll.withReceived(1),
            poll.withCloses(List.of(7L)),
            poll.withReports(List.of(Poll.Report.DEFAULT)),
            poll.withOpens(List.of(empty, empty)))) {
      dial(1);
      send(senseless);
      assertThat(link.isOpen()).isFalse();
    }

    dial(1);
    open(empty.withPartition(-1));
    open(complete.withStream(1_001).withEndOffset(-9).withDamaged(true));
    open(complete.withStream(1_002).withLastEpoch(-9).withPartBytesMax(-1).withSafeOffset(0));
    open(complete.withStream(1_003));
    assertThat(highWatermark()).isEqualTo(1);
  }

  private long highWatermark() {
    return three.poll(1, Partition::highWatermark);
  }

  private void open(Poll.Open stream) {
    send(poll.withOpens(List.of(stream)));
  }

  private void send(Poll message) {
    loop.post(() -> link.send(message::write));
    three.world.runFor(20);
  }

  private void dial(int leader) {
    Links links = new Links(loop, machine.network(), 3);
    links.join(three.nodes.image().clusterId());
    Peer peer = new Peer(leader, new Network.Address(Nodes.host(leader), 9092));
    loop.post(
        () ->
            link =
                links.dial(
                    peer,
                    Service.REPLICATION,
                    (_, message) -> {
                      var delivery = (Delivery) ReplicationMessage.read(new Reader(message));
                      parts.addAll(delivery.parts());
                      corrections.addAll(delivery.corrections());
                    }));
    three.world.runFor(20);
  }
}
