package barnabas.broker;

import static barnabas.broker.ThreeReplicas.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.command.ElectLeaders;
import barnabas.sim.ports.Mutant;
import barnabas.sim.ports.SimMedium;
import java.io.IOException;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A leader can't read the only batch of an earlier epoch, and has lost its file of epochs.
final class ForgottenEpochTest {
  private ThreeReplicas three;
  private Nodes nodes;

  @Test
  void aFormerLeadersUncommittedRecordDoesNotReplaceTheBatch() throws IOException {
    diverge(2, Map.of("log.unload.replicas.threshold", "0", "log.unload.idle.ms", "20000"));
    three.commit("b".repeat(100_000));
    nodes.stop(2);
    nodes.start(2);
    three.awaitIsr(2, 3);
    three.commit("c");
    // The damage of an unloaded log is found only after its election.
    three.world.runFor(120_000);
    stopAndDamage(1_000);

    nodes.start(2, 1);

    assertAllHaveTheCommittedBatch();
  }

  @Test
  void anUncleanElectionDoesNotTruncateTheOnlyIntactCopy() throws IOException {
    diverge(1, Map.of());
    three.commit("b".repeat(100_000));
    three.commit("c");
    stopAndDamage(1_000, 100_200);

    nodes.start(2);
    nodes.submit(new ElectLeaders(true, null));
    nodes.start(1, 3);
    three.world.runFor(20_000);

    assertThat(three.<Long>poll(3, each -> each.log().sizeBytes())).isGreaterThan(100_000);
  }

  @Test
  void aWaitingFollowerRepairsTheBatchesOfACommonEpoch() throws IOException {
    three = new ThreeReplicas(7, Map.of());
    nodes = three.nodes;
    three.commit("a".repeat(100_000));
    nodes.stop(2);
    nodes.stop(1);
    nodes.start(1);
    three.awaitIsr(1, 3);
    three.commit("lost");
    nodes.kill(1);
    nodes.kill(3);
    damage(1_000);
    nodes.start(2);
    three.world.runFor(15_000);
    nodes.submit(new ElectLeaders(true, null));

    nodes.start(3);

    three.awaitIsr(2, 3);
  }

  @ParameterizedTest
  @CsvSource({
    "hidesDivergence, aFormerLeadersUncommittedRecordDoesNotReplaceTheBatch",
    "lacksEpochOf, anUncleanElectionDoesNotTruncateTheOnlyIntactCopy"
  })
  void aTestRevealsAMissingSafeguard(String method, String test) throws Exception {
    Object mutant =
        new Mutant("replica.leader.LeaderDamage", method, "replica", "coordinator", "broker")
            .create(getClass());

    assertThat(Mutant.fails(mutant, test)).isTrue();
  }

  private void diverge(int records, Map<String, String> settings) {
    three = new ThreeReplicas(7, settings);
    nodes = three.nodes;
    three.commit("a");
    nodes.isolate(1);
    IntStream.range(0, records).forEach(_ -> three.send(1, 1, "uncommitted"));
    three.awaitIsr(2, 3);
    nodes.kill(1);
    three.world.wires().healAll();
  }

  private void stopAndDamage(int... positions) throws IOException {
    nodes.stop(3);
    nodes.stop(2);
    damage(positions);
  }

  private void damage(int... positions) throws IOException {
    String folder = nodes.image().topic(TOPIC).id() + ".0/";
    three.disk(2).revert(folder + "epochs", SimMedium.Image.EMPTY);
    for (int position : positions) {
      three.disk(2).flipBit(folder + "00000000000000000000.log", position, 0);
    }
  }

  private void assertAllHaveTheCommittedBatch() {
    three.world.runFor(10_000);
    nodes.start(3);
    three.awaitIsr(1, 2, 3);

    assertThat(Stream.of(1, 2, 3).map(id -> three.poll(id, each -> each.log().sizeBytes())))
        .allMatch(bytes -> bytes > 100_000);
  }
}
