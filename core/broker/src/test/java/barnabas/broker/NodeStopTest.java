package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.SimWorld;
import barnabas.wire.ProduceResponse;
import org.junit.jupiter.api.Test;

/// Tests what clients observe when a node shuts down.
class NodeStopTest {
  private final Nodes nodes = new Nodes(new SimWorld(1), 3);

  @Test
  void aProducerThatComesSoonAfterTheHandOverIsToldTheNewLeader() {
    nodes.createTopic("t", 1);
    int leaving = nodes.state("t", 0).leader();
    Caller caller = nodes.caller(leaving);

    nodes.node(leaving).stop(() -> {});
    nodes.await("another leads", () -> nodes.state("t", 0).leader() != leaving);
    nodes.world.runFor(150);
    var answer =
        caller.call(OneNode.produce("t", 0, OneNode.batch("v")), 10, ProduceResponse.class);

    assertThat(OneNode.only(answer).currentLeader().leaderId())
        .isEqualTo(nodes.state("t", 0).leader());
  }
}
