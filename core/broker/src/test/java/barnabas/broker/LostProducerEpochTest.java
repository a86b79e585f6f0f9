package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.command.ElectLeaders;
import barnabas.sim.ports.Mutant;
import barnabas.wire.AddPartitionsToTxnRequest;
import barnabas.wire.AddPartitionsToTxnResponse;
import barnabas.wire.EndTxnRequest;
import barnabas.wire.EndTxnResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.FindCoordinatorRequest;
import barnabas.wire.FindCoordinatorResponse;
import barnabas.wire.InitProducerIdRequest;
import barnabas.wire.InitProducerIdResponse;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An unclean election or damage makes the transaction coordinator lose a producer's last epoch.
@Tag("slow")
final class LostProducerEpochTest {
  private static final String STATE = "__transaction_state";

  private LostQuorum cluster =
      new LostQuorum(
          1,
          5,
          Map.of(
              "transaction.state.log.num.partitions",
              "1",
              "transaction.state.log.replication.factor",
              "2",
              "transaction.state.log.min.isr",
              "1"));
  private Nodes nodes = cluster.nodes;

  @Test
  void theNextProducerGetsANewIdOnce() {
    InitProducerIdResponse first = initAndLoseTheNextEpoch(_ -> {});

    InitProducerIdResponse next = init();

    assertThat(next.producerId()).isNotEqualTo(first.producerId());
    assertThat(init().producerId()).isEqualTo(next.producerId());
  }

  @Test
  void aFencedProducerGetsANewIdAtTheEndOfItsTransaction() {
    InitProducerIdResponse first = initAndLoseTheNextEpoch(_ -> {});

    assertThat(end(first, false).producerId()).isNotIn(first.producerId(), -1L);
  }

  @Test
  void anOngoingTransactionCannotCommit() {
    cluster.create("t", 1, 2, 3, 4, 5);
    InitProducerIdResponse first = initAndLoseTheNextEpoch(this::addPartition);

    assertThat(ErrorCode.firstIn(end(first, true))).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(ErrorCode.firstIn(end(first, false))).isEqualTo(ErrorCode.PRODUCER_FENCED);
  }

  @Test
  void aSingleNodeWithoutItsJournalReplacesTheId() throws IOException {
    cluster = new LostQuorum(1, 1, Map.of("transaction.state.log.num.partitions", "1"));
    nodes = cluster.nodes;
    createCoordinator();
    init();
    nodes.stop(1);
    nodes.start(1);
    InitProducerIdResponse lost = init();
    nodes.kill(1);
    cluster.disk(1).lose("journal.ring");

    nodes.start(1);

    assertThat(init().producerId()).isNotEqualTo(lost.producerId());
  }

  @ParameterizedTest
  @CsvSource({
    "coordinator.engine.PartitionEvents, mayHaveLostEvents, theNextProducerGetsANewIdOnce",
    "coordinator.engine.PartitionEvents, predatesLoss, anOngoingTransactionCannotCommit",
    "coordinator.transaction.TransactionCoordinator, needsNewId, aFencedProducerGetsANewIdAtTheEndOfItsTransaction",
    "metadata.command.RegisterBroker, isTransactionState, aSingleNodeWithoutItsJournalReplacesTheId"
  })
  void aTestRevealsAMissingSafeguard(String type, String method, String test) throws Exception {
    Object mutant =
        new Mutant(type, method, "metadata", "replica", "coordinator", "broker").create(getClass());

    assertThat(Mutant.fails(mutant, test)).isTrue();
  }

  private void addPartition(InitProducerIdResponse producer) {
    var request =
        AddPartitionsToTxnRequest.DEFAULT
            .withV3AndBelowTransactionalId("payments")
            .withV3AndBelowProducerId(producer.producerId())
            .withV3AndBelowProducerEpoch(producer.producerEpoch())
            .withV3AndBelowTopics(
                List.of(
                    new AddPartitionsToTxnRequest.AddPartitionsToTxnTopic(
                        "t", List.of(0), List.of())));
    coordinator().call(request, 3, AddPartitionsToTxnResponse.class);
  }

  private EndTxnResponse end(InitProducerIdResponse producer, boolean committed) {
    var request =
        EndTxnRequest.DEFAULT
            .withTransactionalId("payments")
            .withProducerId(producer.producerId())
            .withProducerEpoch(producer.producerEpoch())
            .withCommitted(committed);
    return coordinator().call(request, 5, EndTxnResponse.class);
  }

  private Caller coordinator() {
    cluster.world.runFor(2_000);
    return nodes.caller(nodes.state(STATE, 0).leader());
  }

  private void createCoordinator() {
    nodes
        .caller(1)
        .call(
            FindCoordinatorRequest.DEFAULT.withKeyType((byte) 1).withKey("payments"),
            3,
            FindCoordinatorResponse.class);
    cluster.world.runFor(2_000);
  }

  private InitProducerIdResponse initAndLoseTheNextEpoch(
      Consumer<InitProducerIdResponse> beforeLoss) {
    createCoordinator();
    List<Integer> replicas = nodes.state(STATE, 0).replicas();
    InitProducerIdResponse first = init();
    beforeLoss.accept(first);
    nodes.stop(replicas.getLast());
    init();
    nodes.stop(replicas.getFirst());
    nodes.start(replicas.getLast());
    cluster.world.runFor(15_000);
    nodes.submit(new ElectLeaders(true, null));
    return first;
  }

  private InitProducerIdResponse init() {
    var response =
        coordinator()
            .call(
                InitProducerIdRequest.DEFAULT
                    .withTransactionalId("payments")
                    .withTransactionTimeoutMs(60_000),
                4,
                InitProducerIdResponse.class);
    assertThat(ErrorCode.firstIn(response)).isEqualTo(ErrorCode.NONE);
    return response;
  }
}
