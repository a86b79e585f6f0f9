package barnabas.broker;

import static barnabas.broker.ThreeReplicas.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.Mutant;
import barnabas.sim.ports.SimMedium;
import java.io.IOException;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A leader can't read the only batch of an earlier epoch, and has lost its file of epochs.
final class ForgottenEpochTest {
  private final ThreeReplicas three =
      new ThreeReplicas(
          7, Map.of("log.unload.replicas.threshold", "0", "log.unload.idle.ms", "20000"));
  private final Nodes nodes = three.nodes;

  @Test
  void aFormerLeadersUncommittedRecordDoesNotReplaceTheBatch() throws IOException {
    three.commit("a");
    nodes.isolate(1);
    three.send(1, 1, "uncommitted");
    three.send(1, 1, "uncommitted");
    three.awaitIsr(2, 3);
    nodes.kill(1);
    three.world.wires().healAll();
    three.commit("b".repeat(100_000));
    nodes.stop(2);
    nodes.start(2);
    three.awaitIsr(2, 3);
    three.commit("c");
    // The damage of an unloaded log is found only after its election.
    three.world.runFor(120_000);
    nodes.stop(3);
    nodes.stop(2);
    String folder = nodes.image().topic(TOPIC).id() + ".0/";
    three.disk(2).revert(folder + "epochs", SimMedium.Image.EMPTY);
    three.disk(2).flipBit(folder + "00000000000000000000.log", 1_000, 0);

    nodes.start(2, 1);
    three.world.runFor(10_000);
    nodes.start(3);
    three.awaitIsr(1, 2, 3);

    assertThat(Stream.of(1, 2, 3).map(id -> three.poll(id, each -> each.log().sizeBytes())))
        .allMatch(bytes -> bytes > 100_000);
  }

  @Test
  void theTestRevealsAMissingSafeguard() throws Exception {
    Object mutant =
        new Mutant(
                "replica.leader.Followers",
                "mayDivergeInDamage",
                "replica",
                "coordinator",
                "broker")
            .create(getClass());

    assertThat(Mutant.fails(mutant, "aFormerLeadersUncommittedRecordDoesNotReplaceTheBatch"))
        .isTrue();
  }
}
