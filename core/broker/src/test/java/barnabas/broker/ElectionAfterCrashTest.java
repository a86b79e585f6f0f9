package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.command.ElectLeaders;
import barnabas.replica.Partition;
import barnabas.sim.ports.SimMedium;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Elections after a crash of all nodes, of which one has lost records with its journal.
final class ElectionAfterCrashTest {
  private static final String JOURNAL = "journal.ring";
  private static final int RECORDS = 10;

  private final ThreeReplicas cluster = new ThreeReplicas();
  private final Nodes nodes = cluster.nodes;

  enum Damage {
    BIT_BEFORE_THE_LAST_GROUP,
    BIT_IN_THE_LAST_GROUP,
    ZEROED_LAST_GROUP,
    MISSING
  }

  @ParameterizedTest
  @EnumSource
  void aReplicaWithADamagedJournalWaitsForTheOtherEligibleOne(Damage damage) throws IOException {
    crashWithoutNode3(damage);

    nodes.start(1, 3);
    cluster.world.runFor(10_000);
    nodes.start(2);

    cluster.assertAllHave(RECORDS);
    assertThat(cluster.state().uncleanEpoch()).isNegative();
  }

  @Test
  void theDoubtSurvivesRestartsBeforeAndAfterTheRegistration() throws IOException {
    crashWithoutNode3(Damage.MISSING);

    nodes.launch(1);
    cluster.world.runFor(2_000);
    nodes.stop(1);
    nodes.start(1, 3);
    nodes.stop(1);
    nodes.start(1);
    nodes.kill(1);
    nodes.start(1);
    cluster.world.runFor(5_000);
    nodes.start(2);

    cluster.assertAllHave(RECORDS);
  }

  @ParameterizedTest
  @CsvSource({"1, 2", "1, 3", "2, 3"})
  void anyTwoInSyncReplicasServeAfterACrashOfAll(int one, int other) throws IOException {
    commitAll();
    List.of(1, 2, 3).forEach(nodes::kill);
    nodes.isolate(6 - one - other);
    cluster.disk(one).lose(JOURNAL);

    nodes.start(one, other);

    cluster.awaitIsr(one, other);
    cluster.commit("next");
    assertThat(cluster.poll(cluster.leader(), Partition::knownHighWatermark))
        .isEqualTo(RECORDS + 1);
  }

  @Test
  void theWaitEndsWhenTheOtherReplicaReturnsWithoutItsLog() {
    var five = new ThreeReplicas(5, Map.of());
    five.nodes.kill(3);
    five.awaitIsr(1, 2);
    five.commit("a");
    five.nodes.kill(1);
    five.nodes.kill(2);
    five.nodes.start(1, 3);
    five.world.runFor(5_000);
    assertThat(five.state().leaderless()).isTrue();

    five.nodes.directories(2, "empty");
    five.nodes.start(2);

    five.assertAllHave(1);
  }

  @Test
  void aLongerLogWhoseUncommittedEndIsDamagedYieldsToTheShorterOne() throws IOException {
    commitAll();
    nodes.kill(3);
    cluster.awaitIsr(1, 2);
    nodes.kill(2);
    cluster.send(1, 1, "x".repeat(100_000));
    cluster.send(1, 1, "x".repeat(100_000));
    cluster.world.runFor(65_000);
    nodes.kill(1);
    cluster
        .disk(1)
        .flipBit(FileDamage.byKind(cluster.disk(1)).get("LOG/N.log").getFirst(), 50_000, 0);

    nodes.start(1, 2, 3);

    cluster.assertAllHave(RECORDS);
  }

  @Test
  void aLeaderWhoseLogIsOfflineYieldsToTheCrashedReplica() {
    var five = new ThreeReplicas(5, Map.of());
    five.nodes.kill(3);
    five.awaitIsr(1, 2);
    five.commit("a");
    five.nodes.kill(1);
    five.awaitIsr(2);
    five.poll(
        2,
        partition -> {
          partition.fail("a test");
          return partition;
        });

    five.nodes.start(1, 3);

    five.awaitIsr(1, 3);
    assertThat(five.poll(1, Partition::highWatermark)).isOne();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void metadataThatIsLostWithAPowerCutIsNoticed(int topics) {
    nodes.kill(3);
    cluster.world.runFor(5_000);
    cluster.disk(1).settle();
    SimMedium.Image before = cluster.disk(1).image();
    IntStream.range(0, topics).forEach(number -> cluster.create("late-" + number, 1));
    nodes.machine(1).cutPower();
    nodes.kill(2);
    cluster.disk(1).revert("metadata", before);

    nodes.machine(1).powerOn();
    nodes.launch(1);
    cluster.world.runFor(2_000);

    assertThat(nodes.failures.get(1)).contains("synced metadata is missing");
  }

  @Test
  void aFollowerKeepsAnEpochThatTheLeaderCannotRead() throws IOException {
    String value = "x".repeat(10_000);
    cluster.commit(value);
    restartTheLeader(1, 2, 3);
    cluster.commit(value);
    nodes.stop(3);
    cluster.commit(value);
    restartTheLeader(1, 2);
    cluster.commit(value);
    // The damage of an unloaded log is found only after the election.
    cluster.world.runFor(100_000);
    nodes.stop(2);
    nodes.stop(1);
    SimMedium disk = cluster.disk(1);
    disk.overwrite(FileDamage.byKind(disk).get("LOG/N.log").getFirst(), 15_000, new byte[10_000]);
    disk.lose(FileDamage.byKind(disk).get("LOG/epochs").getFirst());

    nodes.start(1, 3);
    cluster.world.runFor(10_000);

    assertThat(cluster.<Long>poll(3, each -> each.log().endOffset())).isEqualTo(2);
    nodes.start(2);
    cluster.world.runFor(30_000);
    cluster.assertAllHave(4);
  }

  private void restartTheLeader(Integer... isr) {
    nodes.stop(1);
    nodes.start(1);
    cluster.awaitIsr(isr);
    nodes.submit(new ElectLeaders(false, null));
    cluster.world.runFor(1_000);
  }

  private void commitAll() {
    IntStream.range(0, RECORDS).forEach(number -> cluster.commit("record-" + number));
  }

  private void crashWithoutNode3(Damage damage) throws IOException {
    cluster.create("other", 1);
    commitAll();
    if (damage == Damage.BIT_BEFORE_THE_LAST_GROUP) {
      nodes.produce("other", 0, "later");
    }
    nodes.kill(3);
    cluster.awaitIsr(1, 2);
    nodes.kill(1);
    nodes.kill(2);
    SimMedium disk = cluster.disk(1);
    JournalText last = JournalText.find(disk, "record-" + (RECORDS - 1));
    switch (damage) {
      case BIT_BEFORE_THE_LAST_GROUP, BIT_IN_THE_LAST_GROUP ->
          disk.flipBit(last.path(), last.position(), 0);
      case ZEROED_LAST_GROUP ->
          disk.overwrite(last.path(), last.position() & -4096, new byte[4096]);
      case MISSING -> disk.lose(JOURNAL);
    }
  }
}
