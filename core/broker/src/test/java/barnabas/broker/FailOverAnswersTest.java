package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.SimWorld;
import barnabas.wire.FindCoordinatorRequest;
import barnabas.wire.MetadataRequest;
import barnabas.wire.MetadataResponse;
import org.junit.jupiter.api.Test;

/// Tests the responses that let a client skip its backoff during a fail-over.
class FailOverAnswersTest {
  private final SimWorld world = new SimWorld(1);
  private final Nodes nodes = new Nodes(world, 3);

  @Test
  void metadataAskedRightAfterAKillNamesOnlyTheLiving() {
    nodes.createTopic("orders", 12);
    int controller = nodes.controller();
    int victim = controller % 3 + 1;
    Caller caller = nodes.caller(victim % 3 + 1);
    world.wires().slow(Nodes.host(victim), Nodes.host(controller), 50_000_000);

    nodes.kill(victim);
    world.runFor(1);
    MetadataResponse answer = caller.call(MetadataRequest.DEFAULT, MetadataResponse.class);

    assertThat(answer.brokers()).hasSize(2).noneMatch(broker -> broker.nodeId() == victim);
  }

  @Test
  void metadataWaitsForAFencingOneMillisecondLongerForEveryTwentyReplicas() {
    nodes.createTopic("orders", 200);
    int controller = nodes.controller();
    int victim = controller % 3 + 1;
    Caller caller = nodes.caller(victim % 3 + 1);
    world.wires().cut(Nodes.host(victim), Nodes.host(controller));

    long killedNanos = world.nanos();
    nodes.kill(victim);
    world.runFor(1);
    caller.call(MetadataRequest.DEFAULT, MetadataResponse.class);

    assertThat((world.nanos() - killedNanos) / 1_000_000).isEqualTo(400 + 200 / 20);
    assertThat(nodes.image().isActive(victim)).isTrue();
  }

  @Test
  void findCoordinatorDoesNotWaitBehindAFetch() {
    nodes.createTopic("orders", 1);
    Caller caller = nodes.caller(nodes.state("orders", 0).leader());
    caller.send(OneNode.fetch("orders", 0, 0).withMaxWaitMs(10_000), 12);
    assertThat(world.runUntil(caller::hasFrame, 100)).isFalse();

    caller.send(FindCoordinatorRequest.DEFAULT.withKey("readers"), 3);

    assertThat(world.runUntil(caller::hasFrame, 100)).isTrue();
  }
}
