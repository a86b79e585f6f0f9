package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.session.SessionLimits;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ErrorCode;
import barnabas.wire.FetchResponse;
import barnabas.wire.ListTransactionsRequest;
import barnabas.wire.ListTransactionsResponse;
import barnabas.wire.OffsetFetchRequest;
import barnabas.wire.OffsetFetchRequest.OffsetFetchRequestTopic;
import barnabas.wire.OffsetFetchResponse;
import barnabas.wire.ProduceRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Transactions of both protocols through a whole broker.
@Tag("slow")
class TransactionsTest {
  private OneNode node;

  @BeforeEach
  void start() {
    start(1);
  }

  private void start(long seed) {
    node =
        new OneNode(
            new SimWorld(seed),
            2,
            SessionLimits.DEFAULT,
            Map.of(
                "transaction.state.log.num.partitions",
                "2",
                "offsets.topic.num.partitions",
                "2",
                "transactional.id.expiration.ms",
                "200000",
                "transaction.remove.expired.transaction.cleanup.interval.ms",
                "10000"));
    node.createTopic("flights", 2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void recordsAndOffsetsAppearTogetherBeforeTheCommitIsAnswered(boolean raising) {
    TransactionalCaller producer = begun(raising);
    assertThat(seen()).isEqualTo("open open UNSTABLE_OFFSET_COMMIT");
    assertThat(offset(false)).isEqualTo("-1");

    assertThat(producer.end(true)).isEqualTo(ErrorCode.NONE);

    assertThat(seen()).isEqualTo("committed committed 7");
    assertThat(producer.epoch).isEqualTo((short) (raising ? 1 : 0));
  }

  @Test
  void aCommitThatOvertakesItsBatchesIsRetriedOnce() {
    TransactionalCaller producer = begun(true);
    assertThat(producer.end(true)).isEqualTo(ErrorCode.NONE);

    assertThat(producer.end(true)).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
    assertThat(producer.send(0, 0)).isEqualTo(ErrorCode.NONE);
    assertThat(producer.end(true)).isEqualTo(ErrorCode.NONE);

    assertThat(producer.end(true)).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
    assertThat(producer.end(true)).isEqualTo(ErrorCode.INVALID_TXN_STATE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBatchThatComesAfterItsAbortIsRefused(boolean raising) {
    TransactionalCaller producer = begun(raising);
    ProduceRequest late = producer.request(0, 1);

    assertThat(producer.end(false)).isEqualTo(ErrorCode.NONE);

    assertThat(producer.produce(late))
        .isEqualTo(raising ? ErrorCode.INVALID_PRODUCER_EPOCH : ErrorCode.INVALID_TXN_STATE);
    assertThat(seen()).isEqualTo("aborted aborted -1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewProducerFencesTheOldOneEverywhere(boolean raising) {
    TransactionalCaller zombie = begun(raising);

    assertThat(new TransactionalCaller(node, "t", raising).init()).isEqualTo(ErrorCode.NONE);

    assertThat(zombie.send(0, 1)).isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
    assertThat(zombie.commitOffset(8)).isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
    assertThat(zombie.end(true)).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(zombie.end(false)).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(zombie.init()).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(seen()).isEqualTo("aborted aborted -1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTransactionTimesOutAcrossARestartAndItsProducerRecovers(boolean raising) {
    TransactionalCaller producer = begun(raising);
    node.world.runFor(40_000);
    restart(producer);
    assertThat(seen()).isEqualTo("open open UNSTABLE_OFFSET_COMMIT");

    node.world.runFor(20_000);

    assertThat(seen()).isEqualTo("aborted aborted -1");
    assertThat(producer.end(true)).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(producer.init()).isEqualTo(ErrorCode.NONE);
    assertThat(producer.send(0, 0)).isEqualTo(ErrorCode.NONE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPowerCutAtAnyStepOfACommitLeavesAllOrNothing(boolean raising) {
    Set<String> outcomes = new TreeSet<>();
    boolean answered = false;
    for (int steps = 0; !answered; steps++) {
      start(steps);
      TransactionalCaller producer = begun(raising);
      producer.beginEnd(true);
      for (int step = 0; step < steps; step++) {
        node.world.step();
      }
      answered = producer.caller.hasFrame();

      restart(producer);

      outcomes.add(seen());
      assertThat(producer.end(true)).isEqualTo(ErrorCode.NONE);
      assertThat(seen()).isEqualTo("committed committed 7");
    }
    assertThat(outcomes)
        .containsExactly("committed committed 7", "open open UNSTABLE_OFFSET_COMMIT");
  }

  @Test
  void abortedTransactionsAreListedInTheOrderOfTheirMarkers() {
    TransactionalCaller outer = begun(true);
    TransactionalCaller inner = new TransactionalCaller(node, "u", true);
    inner.init();
    inner.send(0, 0);

    inner.end(false);
    outer.end(false);

    assertThat(readCommitted(0).abortedTransactions())
        .extracting(FetchResponse.AbortedTransaction::producerId)
        .containsExactly(inner.producerId, outer.producerId);
  }

  @Test
  void aLateCommitDoesNotEndTheNextTransaction() {
    TransactionalCaller producer = begun(true);
    producer.end(true);
    producer.commitOffset(8);

    producer.epoch--;

    assertThat(producer.end(true)).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(offset(true)).isEqualTo("UNSTABLE_OFFSET_COMMIT");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theOffsetThatWasWrittenLastWinsWhicheverMarkerComesLast(boolean inOrder) {
    TransactionalCaller first = begun(true);
    TransactionalCaller second = new TransactionalCaller(node, "u", true);
    second.init();
    second.commitOffset(9);

    (inOrder ? first : second).end(true);
    (inOrder ? second : first).end(true);

    assertThat(offset(true)).isEqualTo("9");
    restart(first);
    assertThat(offset(true)).isEqualTo("9");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whoIsNoMemberOfTheGroupCommitsNoOffset(boolean raising) {
    TransactionalCaller producer = begun(raising);

    assertThat(producer.commitOffset(8, "gone", 3)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    producer.end(true);

    assertThat(offset(true)).isEqualTo("7");
  }

  @Test
  void aDeletedTopicHoldsNoCommitUpAndKeepsNoOffset() {
    TransactionalCaller producer = begun(true);
    node.deleteTopic("flights");

    assertThat(producer.end(true)).isEqualTo(ErrorCode.NONE);

    assertThat(listed(ListTransactionsRequest.DEFAULT)).containsExactly("t CompleteCommit");
    assertThat(offset(true)).isEqualTo("-1");
  }

  @Test
  void anUnusedIdExpiresAndAnOpenOneStays() {
    TransactionalCaller idle = begun(true);
    idle.end(true);
    TransactionalCaller slow = new TransactionalCaller(node, "u", true);
    slow.timeoutMs = 900_000;
    slow.init();
    slow.send(0, 0);

    node.world.runFor(220_000);

    assertThat(listed(ListTransactionsRequest.DEFAULT)).containsExactly("u Ongoing");
    assertThat(idle.send(0, 0)).isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
  }

  /// Kafka Connect fails a task whose id has expired.
  @Test
  void theIdsOfIdleSourceConnectorsAndOfTheirLeaderStay() {
    List<String> ids = List.of("barnabas-connect-orders-0", "connect-cluster-barnabas-connect");
    ids.forEach(id -> new TransactionalCaller(node, id, true).init());

    node.world.runFor(220_000);

    assertThat(listed(ListTransactionsRequest.DEFAULT)).hasSameSizeAs(ids);
  }

  @Test
  void idsAreListedByStateProducerAndPattern() {
    long producerId = begun(true).producerId;
    new TransactionalCaller(node, "u1", true).init();
    ListTransactionsRequest all = ListTransactionsRequest.DEFAULT;

    assertThat(listed(all.withStateFilters(List.of("Empty")))).containsExactly("u1 Empty");
    assertThat(listed(all.withProducerIdFilters(List.of(producerId)))).containsExactly("t Ongoing");
    assertThat(listed(all.withTransactionalIdPattern("u."))).containsExactly("u1 Empty");
  }

  @Test
  void aBatchOfATransactionNeedsItsOwnTransactionalId() {
    TransactionalCaller producer = new TransactionalCaller(node, "t", true);
    producer.init();

    assertThat(producer.produce(producer.request(0, 0).withTransactionalId(null)))
        .isEqualTo(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    assertThat(producer.produce(producer.request(0, 0).withTransactionalId("u")))
        .isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
  }

  /// A producer whose open transaction has a record in both partitions and the offset 7.
  private TransactionalCaller begun(boolean raising) {
    TransactionalCaller producer = new TransactionalCaller(node, "t", raising);
    assertThat(
            List.of(
                producer.init(),
                producer.send(0, 0),
                producer.send(1, 0),
                producer.commitOffset(7)))
        .containsOnly(ErrorCode.NONE);
    return producer;
  }

  private void restart(TransactionalCaller producer) {
    node.machine.cutPower();
    node.start();
    node.world.runFor(2_000);
    producer.caller = node.caller();
  }

  /// What a read_committed consumer finds in both partitions and as its offset.
  private String seen() {
    assertThat(node.bugs()).isZero();
    return seen(0) + " " + seen(1) + " " + offset(true);
  }

  private String seen(int partition) {
    var read = readCommitted(partition);
    if (read.lastStableOffset() < read.highWatermark()) {
      return "open";
    }
    return read.abortedTransactions().isEmpty() ? "committed" : "aborted";
  }

  private FetchResponse.PartitionData readCommitted(int partition) {
    return OneNode.only(
        node.caller()
            .call(
                OneNode.fetch("flights", partition, 0).withIsolationLevel((byte) 1),
                12,
                FetchResponse.class));
  }

  private String offset(boolean stable) {
    var request =
        OffsetFetchRequest.DEFAULT
            .withGroupId("g")
            .withRequireStable(stable)
            .withTopics(List.of(new OffsetFetchRequestTopic("flights", List.of(0), List.of())));
    var reported =
        node.caller()
            .call(request, 7, OffsetFetchResponse.class)
            .topics()
            .getFirst()
            .partitions()
            .getFirst();
    return reported.errorCode() == 0
        ? Long.toString(reported.committedOffset())
        : ErrorCode.of(reported.errorCode()).name();
  }

  private List<String> listed(ListTransactionsRequest request) {
    return node.caller().call(request, ListTransactionsResponse.class).transactionStates().stream()
        .map(each -> each.transactionalId() + " " + each.transactionState())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void offsetsOfATransactionNeedAGroupId(boolean raising) {
    TransactionalCaller producer = begun(raising);

    producer.group = "";

    assertThat(producer.commitOffset(8)).isEqualTo(ErrorCode.INVALID_GROUP_ID);
  }
}
