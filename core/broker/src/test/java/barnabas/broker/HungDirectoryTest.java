package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.replica.Partition;
import barnabas.replica.model.Placement;
import barnabas.sim.ports.Mutant;
import barnabas.wire.ErrorCode;
import barnabas.wire.ProduceResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Broker 3 follows partitions in two log directories, of which one hangs.
class HungDirectoryTest {
  private static final List<String> TOPICS = List.of("a", "b", "c", "d", "e", "f", "g", "h");

  private final ThreeReplicas three = new ThreeReplicas();
  private final Nodes nodes = three.nodes;

  @Test
  void itDoesNotKeepTheReceiveMemoryFromTheOther() {
    nodes.stop(3);
    nodes.directories(3, "data", "hung");
    nodes.start(3);
    TOPICS.forEach(topic -> three.create(topic, 1));
    String hung = onFirstLoopIn("hung");
    String sound = onFirstLoopIn("data");

    nodes.machine(3).medium("hung").freezeUntil(three.world.nanos() + 30_000_000_000L);
    Caller producer = nodes.caller(1);
    var large = OneNode.produce(hung, 0, (short) 1, OneNode.batch("a".repeat(530_000)));
    for (int i = 0; i < 30; i++) {
      producer.call(large, 9, ProduceResponse.class);
    }

    assertThat(nodes.produce(sound, 0, "b")).isEqualTo(ErrorCode.NONE);
    three.world.runFor(5_000);
    assertThat(nodes.state(sound, 0).isr()).containsExactly(1, 2, 3);
    assertThat(nodes.state(hung, 0).isr()).containsExactly(1, 2);
    nodes.await("it is back", () -> nodes.state(hung, 0).isr().size() == 3);
  }

  @Test
  void aBrokerWhoseUncontrolledShutdownHangsLosesItsLeaderships() {
    var cluster = new LostQuorum(1, 4, Map.of("controlled.shutdown.enable", "false"));
    cluster.create("t", 4, 1, 2);
    cluster.commit("t", "a");

    cluster.disk(4).freezeUntil(cluster.world.nanos() + 30_000_000_000L);
    cluster.nodes.node(4).stop(() -> {});
    cluster.world.runFor(500);

    assertThat(cluster.nodes.state("t", 0).leader()).isIn(1, 2);
  }

  @Test
  void theTestRevealsHeartbeatsDuringAShutdown() throws Exception {
    Object mutant = new Mutant("metadata.Metadata", "endHeartbeats").create(getClass());

    assertThat(Mutant.fails(mutant, "aBrokerWhoseUncontrolledShutdownHangsLosesItsLeaderships"))
        .isTrue();
  }

  private String onFirstLoopIn(String directory) {
    return TOPICS.stream()
        .filter(topic -> new Placement(2).loopOf(nodes.image().topic(topic).id(), 0) == 0)
        .filter(topic -> nodes.poll(3, topic, 0, Partition::log).directory().endsWith(directory))
        .findFirst()
        .orElseThrow();
  }
}
