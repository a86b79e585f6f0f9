package barnabas.broker.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.Nodes;
import barnabas.broker.TransactionalCaller;
import barnabas.broker.measure.BlockingTransaction;
import barnabas.broker.shard.Shard;
import barnabas.coordinator.transaction.MarkerDestination;
import barnabas.metadata.command.DeleteTopics;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.PartitionId;
import barnabas.replica.Partition;
import barnabas.replica.model.Marker;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.AddPartitionsToTxnRequest;
import barnabas.wire.AddPartitionsToTxnResponse;
import barnabas.wire.DescribeProducersRequest;
import barnabas.wire.DescribeProducersResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.Uuid;
import barnabas.wire.WriteTxnMarkersRequest;
import barnabas.wire.WriteTxnMarkersRequest.WritableTxnMarker;
import barnabas.wire.WriteTxnMarkersRequest.WritableTxnMarkerTopic;
import barnabas.wire.WriteTxnMarkersResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Transactions whose coordinator and partitions are on different brokers, and move.
class ClusterTransactionsTest {
  private final Nodes nodes =
      new Nodes(
          new SimWorld(1),
          3,
          3,
          Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1"));
  private final Uuid topicId = nodes.createTopic("flights", 3);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTransactionOutlivesItsCoordinator(boolean raisesEpoch) {
    var producer = begun(raisesEpoch);
    assertThat(producer.commitOffset(7)).isEqualTo(ErrorCode.NONE);
    int first = coordinator();
    long beganNanos = nodes.world.nanos();

    nodes.kill(first);
    nodes.await("a new coordinator", () -> coordinator() != first);
    nodes.world.runFor(10);
    producer.reconnect();

    assertThat(producer.end(true)).isEqualTo(ErrorCode.NONE);
    assertThat(nodes.world.nanos() - beganNanos).isLessThan(400_000_000L);
    assertThat(stableOffsets()).containsExactly(2L, 2L, 2L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDeposedCoordinatorNeitherAcknowledgesNorFencesALaterTransaction(boolean raisesEpoch) {
    var producer = begun(raisesEpoch);
    producer.end(true);
    nodes.world.runFor(100);
    int deposed = coordinator();
    nodes.isolate(deposed);
    nodes.world.runFor(5_000);
    producer.reconnect();
    assertThat(producer.send(0, raisesEpoch ? 0 : 1)).isEqualTo(ErrorCode.NONE);

    producer.caller = nodes.caller(deposed);

    assertThat(List.of(producer.end(true), producer.end(true)))
        .containsOnly(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  }

  @Test
  void aMarkerFollowsItsPartitionToTheNextLeaderAtOnce() {
    var producer = begun(true);

    nodes.kill(leader(elsewhere()));

    assertThat(producer.end(true)).isEqualTo(ErrorCode.NONE);
    assertThat(stableOffsets()).containsExactly(2L, 2L, 2L);
  }

  @Test
  void everyReplicaDescribesTheOpenTransaction() {
    begun(true);
    var topic = new DescribeProducersRequest.TopicRequest("flights", List.of(0), List.of());
    var request = DescribeProducersRequest.DEFAULT.withTopics(List.of(topic));

    for (int id = 1; id <= 3; id++) {
      var reported = nodes.caller(id).call(request, DescribeProducersResponse.class);

      assertThat(reported.topics().getFirst().partitions().getFirst().activeProducers())
          .extracting(each -> each.currentTxnStartOffset())
          .containsExactly(0L);
    }
  }

  @Test
  void theMarkersOfADeletedTopicAreDropped() {
    var producer = begun(true);

    nodes.submit(new DeleteTopics(List.of(new DeleteTopics.Wanted("flights", Uuid.ZERO))));

    assertThat(producer.end(true)).isEqualTo(ErrorCode.NONE);
    assertThat(producer.init()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aMarkerForAnEarlierLeaderEpochEndsNothing() {
    var producer = begun(false);
    int partition = elsewhere();
    int epoch = nodes.state("flights", partition).leaderEpoch();
    nodes.stop(leader(partition));
    nodes.world.runFor(100);

    assertThat(markTwice(producer, partition, epoch)).containsOnly(ErrorCode.FENCED_LEADER_EPOCH);

    assertThat(stableOffsets()).containsOnly(0L);
  }

  @Test
  void aMarkerSentInsideAChangeFindsThePartitionsOfThatChange() {
    Shard shard = nodes.node(1).shards().getFirst();
    var inbox = new MarkerInbox(shard);
    var marker = new Marker(7, (short) 0, true, 0, false, 100, -1);
    List<ErrorCode> answers = new ArrayList<>();
    Consumer<Partition> markAllLedHere =
        arrived -> {
          for (int index = 0; index < 12; index++) {
            var id = new PartitionId(arrived.id().topicId(), index);
            if (shard.owner(id.topicId(), index) == shard
                && shard.image().partition(id).leader() == 1) {
              inbox.mark(new MarkerDestination(id, 1, 0), marker, answers::add);
            }
          }
        };
    shard.loop().post(() -> shard.partitions().onArrival(markAllLedHere));

    nodes.createTopic("later", 12);
    nodes.world.runFor(500);

    assertThat(answers).containsOnly(ErrorCode.NONE);
  }

  @Test
  void aMarkerThatIsRepeatedWhileItWaitsIsWrittenOnce() {
    var producer = begun(false);

    assertThat(markTwice(producer, 0, nodes.state("flights", 0).leaderEpoch()))
        .containsOnly(ErrorCode.NONE);

    assertThat(stableOffsets()).containsExactly(2L, 0L, 0L);
  }

  @Test
  void outsideTheBrokersListenerATransactionCanOnlyBeAborted() {
    var producer = begun(false);

    assertThat(writeMarker(producer, true)).isEqualTo(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
    assertThat(writeMarker(producer, false)).isEqualTo(ErrorCode.NONE);
    assertThat(
            nodes
                .outsideCaller(1)
                .call(AddPartitionsToTxnRequest.DEFAULT, AddPartitionsToTxnResponse.class)
                .errorCode())
        .isEqualTo(ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code());
    assertThat(stableOffsets()).containsExactly(2L, 0L, 0L);
  }

  @Test
  void aBlockingTransactionIsNamedByItsPartitionsBroker() {
    begun(true);

    nodes.world.runFor(31_000);

    assertThat(nodes.snapshot(leader(elsewhere())).transactions().blocking())
        .extracting(BlockingTransaction::printableId)
        .containsExactly("billing");
  }

  /// A producer with one record in each partition.
  private TransactionalCaller begun(boolean raisesEpoch) {
    var producer = new TransactionalCaller(nodes, "billing", raisesEpoch);
    assertThat(producer.init()).isEqualTo(ErrorCode.NONE);
    for (int partition = 0; partition < 3; partition++) {
      assertThat(producer.send(partition, 0)).isEqualTo(ErrorCode.NONE);
    }
    return producer;
  }

  private List<ErrorCode> markTwice(TransactionalCaller producer, int partition, int leaderEpoch) {
    Shard owner = nodes.node(leader(partition)).shards().getFirst().owner(topicId, partition);
    var inbox = new MarkerInbox(owner);
    var destination =
        new MarkerDestination(new PartitionId(topicId, partition), leader(partition), leaderEpoch);
    var marker = new Marker(producer.producerId, producer.epoch, true, 0, false, 100, -1);
    List<ErrorCode> answers = new ArrayList<>();
    owner
        .loop()
        .post(
            () -> {
              inbox.mark(destination, marker, answers::add);
              inbox.mark(destination, marker, answers::add);
            });
    nodes.await("both answers", () -> answers.size() == 2);
    return answers;
  }

  private ErrorCode writeMarker(TransactionalCaller producer, boolean committed) {
    var marker =
        WritableTxnMarker.DEFAULT
            .withProducerId(producer.producerId)
            .withProducerEpoch(producer.epoch)
            .withTransactionResult(committed)
            .withTopics(List.of(new WritableTxnMarkerTopic("flights", List.of(0), List.of())));
    var answer =
        nodes
            .outsideCaller(leader(0))
            .call(
                WriteTxnMarkersRequest.DEFAULT.withMarkers(List.of(marker)),
                WriteTxnMarkersResponse.class);
    return ErrorCode.of(
        answer.markers().getFirst().topics().getFirst().partitions().getFirst().errorCode());
  }

  private List<Long> stableOffsets() {
    return Stream.of(0, 1, 2)
        .map(each -> nodes.poll(leader(each), "flights", each, Partition::lastStableOffset))
        .toList();
  }

  private int coordinator() {
    return nodes.state(InternalTopic.TRANSACTION_STATE.topicName(), 0).leader();
  }

  private int leader(int partition) {
    return nodes.state("flights", partition).leader();
  }

  /// A partition that the coordinator's broker does not lead.
  private int elsewhere() {
    return leader(0) == coordinator() ? 1 : 0;
  }
}
