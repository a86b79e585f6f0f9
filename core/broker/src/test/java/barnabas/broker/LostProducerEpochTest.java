package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.command.ElectLeaders;
import barnabas.sim.ports.Mutant;
import barnabas.wire.ErrorCode;
import barnabas.wire.FindCoordinatorRequest;
import barnabas.wire.FindCoordinatorResponse;
import barnabas.wire.InitProducerIdRequest;
import barnabas.wire.InitProducerIdResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// An unclean election of the transaction coordinator loses a producer's last epoch.
final class LostProducerEpochTest {
  private static final String STATE = "__transaction_state";

  private final LostQuorum cluster =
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
  private final Nodes nodes = cluster.nodes;

  @Test
  void theNextProducerGetsANewIdOnce() {
    nodes
        .caller(1)
        .call(
            FindCoordinatorRequest.DEFAULT.withKeyType((byte) 1).withKey("payments"),
            3,
            FindCoordinatorResponse.class);
    cluster.world.runFor(2_000);
    List<Integer> replicas = nodes.state(STATE, 0).replicas();
    init();
    nodes.stop(replicas.getLast());
    InitProducerIdResponse lost = init();
    nodes.stop(replicas.getFirst());
    nodes.start(replicas.getLast());
    cluster.world.runFor(15_000);
    nodes.submit(new ElectLeaders(true, null));

    InitProducerIdResponse next = init();

    assertThat(next.producerId()).isNotEqualTo(lost.producerId());
    assertThat(init().producerId()).isEqualTo(next.producerId());
  }

  @Test
  void theTestRevealsAReusedEpoch() throws Exception {
    Object mutant =
        new Mutant(
                "coordinator.engine.PartitionEvents", "mayHaveLostEvents", "coordinator", "broker")
            .create(getClass());

    assertThat(Mutant.fails(mutant, "theNextProducerGetsANewIdOnce")).isTrue();
  }

  private InitProducerIdResponse init() {
    cluster.world.runFor(2_000);
    var response =
        nodes
            .caller(nodes.state(STATE, 0).leader())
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
