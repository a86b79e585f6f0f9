package barnabas.broker;

import static barnabas.broker.ThreeReplicas.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.file.LogFiles;
import barnabas.metadata.config.ConfigResource;
import barnabas.replica.Partition;
import barnabas.sim.ports.DiskFaults;
import barnabas.wire.ApiKey;
import barnabas.wire.ErrorCode;
import barnabas.wire.FetchRequest;
import barnabas.wire.FetchResponse;
import barnabas.wire.FetchResponse.PartitionData;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/// Consumers read from the replica in their rack (KIP-392). Each broker has a rack of its own.
class NearReadsTest {
  private final ThreeReplicas three =
      new ThreeReplicas(
          3,
          Map.of(
              "broker.rack", "rack-",
              "replica.selector.class", "org.apache.kafka.common.replica.RackAwareReplicaSelector",
              "offsets.topic.num.partitions", "1",
              "transaction.state.log.num.partitions", "1"));

  NearReadsTest() {
    three.commit("a");
    three.world.runFor(200);
  }

  @Test
  void theLeaderNamesTheNearFollowerAtOnceAndThatServes() {
    PartitionData sent = fetch(1, from(0).withMaxWaitMs(60_000));

    assertThat(sent.errorCode()).isZero();
    assertThat(sent.preferredReadReplica()).isEqualTo(3);
    assertThat(sent.records().size()).isZero();
    assertServed(fetch(3, from(0)), 1);
  }

  @Test
  void consumersOfOtherRacksStayWithTheLeader() {
    for (String rack : List.of("", "rack-1", "elsewhere")) {
      assertServed(fetch(1, from(0).withRackId(rack)), 1);
      assertThat(fetch(3, from(0).withRackId(rack)).errorCode())
          .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER.code());
    }
  }

  @Test
  void aWaitingConsumerGetsARecordAsSoonAsItIsCommitted() {
    Supplier<PartitionData> waiting = begin(3, from(1).withMaxWaitMs(60_000));
    three.world.runFor(15_000);

    three.commit("b");
    long committed = three.world.nanos();

    assertServed(waiting.get(), 1);
    assertThat(three.world.nanos() - committed).isLessThan(10_000_000);
  }

  @Test
  void whatIsNotCommittedIsNotServed() {
    three.cut(1, 2);
    three.send(1, 1, "b");
    three.send(1, 1, "c");

    assertServed(fetch(3, from(0)), 1);
    assertThat(fetch(3, from(2)).errorCode()).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE.code());
    assertServed(fetch(3, from(2).withMaxWaitMs(60_000)), 1);
    assertThat(three.state().isr()).containsExactly(1, 3);
  }

  @Test
  void onlyTheLeaderSaysThatAnOffsetIsOutOfRange() {
    assertSentBack(fetch(3, from(9)));
    assertThat(fetch(1, from(9)).errorCode()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE.code());
  }

  @Test
  void readCommittedStopsAtAnOpenTransactionAndHearsOfItsAbort() {
    var producer = new TransactionalCaller(three.nodes, "t", true);
    FetchRequest committed = from(1).withIsolationLevel((byte) 1);
    producer.init();
    producer.send(0, 0);

    PartitionData open = fetch(3, committed.withMaxWaitMs(200));
    producer.end(false);
    PartitionData aborted = fetch(3, committed.withMaxWaitMs(1_000));

    assertServed(open, 0);
    assertThat(List.of(open.lastStableOffset(), open.highWatermark())).containsExactly(1L, 2L);
    assertThat(aborted.abortedTransactions())
        .containsExactly(new FetchResponse.AbortedTransaction(producer.producerId, 1, List.of()));
  }

  @Test
  void anIsolatedFollowerSendsItsConsumersBackUntilItIsInSyncAgain() {
    Supplier<PartitionData> waiting = begin(3, from(1).withMaxWaitMs(60_000));

    three.nodes.isolate(3);

    assertSentBack(waiting.get());
    three.awaitIsr(1, 2);
    assertServed(fetch(1, from(0)), 1);
    three.world.wires().healAll();
    three.assertAllHave(1);
    assertThat(fetch(1, from(0)).preferredReadReplica()).isEqualTo(3);
  }

  @Test
  void aFollowerThatIsMovedAwaySendsItsConsumersBack() {
    Supplier<PartitionData> waiting = begin(3, from(1).withMaxWaitMs(60_000));

    three.move(1, 2);

    assertSentBack(waiting.get());
    assertServed(fetch(1, from(0)), 1);
  }

  @Test
  void aConsumerThatIgnoresTheRefusalIsSentBackWithoutAnError() {
    three.move(1, 2);
    three.world.runFor(1_000);
    Caller caller = three.nodes.caller(3);
    FetchRequest request = from(1).withMaxWaitMs(60_000);

    assertSentBack(OneNode.only(caller.call(request, 11, FetchResponse.class)));
    PartitionData second = OneNode.only(caller.call(request, 11, FetchResponse.class));

    assertThat(second.errorCode()).isZero();
    assertThat(second.preferredReadReplica()).isEqualTo(1);
    assertSentBack(OneNode.only(caller.call(request, 11, FetchResponse.class)));
    assertSentBack(OneNode.only(caller.call(request, 12, FetchResponse.class)));
  }

  @Test
  void aFollowerThatLagsServesNobody() {
    three.nodes.stop(3);
    three.commit("b");
    three.configure(ConfigResource.ALL_BROKERS, "leader.replication.throttled.rate", "0");
    three.configure(ConfigResource.topic(TOPIC), "leader.replication.throttled.replicas", "*");

    three.nodes.start(3);
    three.world.runFor(1_000);

    assertSentBack(fetch(3, from(0)));
    assertServed(fetch(1, from(0)), 2);
  }

  @Test
  void aFollowerWithADamagedLogLeavesItsConsumersToTheLeaderUntilItsRepair() throws IOException {
    String segment = LogFiles.segment(three.poll(3, Partition::id), 0);
    three.nodes.stop(3);
    three.nodes.start(3);
    three.awaitIsr(1, 2, 3);

    three.disk(3).flipBit(segment, three.disk(3).size(segment) - 2, 1);
    three
        .disk(3)
        .faults(
            each ->
                each.path().endsWith(".repaired")
                    ? DiskFaults.Fault.full()
                    : DiskFaults.Fault.NONE);

    assertSentBack(fetch(3, from(0)));
    assertServed(fetch(1, from(0)), 1);

    three.disk(3).faults(DiskFaults.NONE);
    three.world.runFor(2_000);
    assertServed(fetch(3, from(0)), 1);
  }

  private static FetchRequest from(long offset) {
    return OneNode.fetch(TOPIC, 0, offset).withRackId("rack-3");
  }

  private PartitionData fetch(int broker, FetchRequest request) {
    return begin(broker, request).get();
  }

  private Supplier<PartitionData> begin(int broker, FetchRequest request) {
    Caller caller = three.nodes.caller(broker);
    int id = caller.send(request, 12);
    three.world.runFor(10);
    return () -> OneNode.only((FetchResponse) caller.await(ApiKey.FETCH, 12, id));
  }

  private static void assertServed(PartitionData answer, int batches) {
    assertThat(answer.errorCode()).isZero();
    assertThat(answer.preferredReadReplica()).isEqualTo(-1);
    assertThat(answer.records().size()).isEqualTo(batches * OneNode.batch("a").remaining());
  }

  private static void assertSentBack(PartitionData answer) {
    assertThat(answer.errorCode()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER.code());
    assertThat(answer.preferredReadReplica()).isEqualTo(1);
  }
}
