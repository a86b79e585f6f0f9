package barnabas.broker;

import static barnabas.broker.ThreeReplicas.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.PartitionLog;
import barnabas.log.readiness.Need;
import barnabas.metadata.command.DeleteTopics;
import barnabas.replica.Partition;
import barnabas.sim.ports.SimMedium;
import barnabas.wire.ErrorCode;
import barnabas.wire.Uuid;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the parts of a stream that reach broker 3 while it loads a small log from a slow disk.
class FollowerLoadTest {
  private static final int LOAD_MS = 2_000;

  private final ThreeReplicas three =
      new ThreeReplicas(3, Map.of("log.unload.replicas.threshold", "0"));
  private final Nodes nodes = three.nodes;
  private PartitionLog log;

  @BeforeEach
  void threePartsArriveDuringALoad() {
    SimMedium disk = placeOnSecondDisk();
    three.commit("a");
    log = three.poll(3, Partition::log);
    nodes.await("the log is unloaded", () -> !log.isReady(Need.READ));
    assertThat(log.residency().isSmall()).isTrue();
    three.cut(1, 2);

    disk.freezeUntil(three.world.nanos() + LOAD_MS * 1_000_000L);
    List.of("b", "c", "d").forEach(this::writeToLeader);

    assertThat(log.residency().isLoading()).isTrue();
    assertThat(log.endOffset()).isEqualTo(1);
  }

  @Test
  void theyAreAppendedOnceAndInOrder() {
    int partitionEpoch = three.state().partitionEpoch();
    // The leader can't repeat them.
    three.cut(1, 3);

    awaitLoad();
    assertThat(log.endOffset()).isEqualTo(4);
    three.world.wires().healAll();
    three.commit("e");

    three.assertAllHave(5);
    assertThat(three.state().partitionEpoch()).as("no change of the ISR").isEqualTo(partitionEpoch);
    assertReceiveMemoryIsFree();
  }

  @Test
  void thoseOfADeadLeaderAreDroppedAndItsSuccessorsAreAppended() {
    nodes.kill(1);
    three.awaitIsr(2, 3);
    assertThat(three.leader()).isEqualTo(2);
    writeToLeader("x");
    assertThat(log.residency().isLoading()).isTrue();
    three.cut(2, 3);

    awaitLoad();
    assertThat(log.endOffset()).isEqualTo(2);
    assertThat(three.state().isr()).containsExactly(2, 3);
    three.world.wires().healAll();
    nodes.start(1);

    three.assertAllHave(2);
    assertReceiveMemoryIsFree();
  }

  /// The first disk has the metadata log, which must go on during the load.
  private SimMedium placeOnSecondDisk() {
    TwoDisks.of(nodes, 3);
    // The topic's id picks the disk.
    for (int i = 0; i < 20 && !three.poll(3, Partition::log).directory().equals("more"); i++) {
      nodes.submit(new DeleteTopics(List.of(new DeleteTopics.Wanted(TOPIC, Uuid.ZERO))));
      three.world.runFor(200);
      three.create();
    }
    assertThat(three.poll(3, Partition::log).directory()).isEqualTo("more");
    return nodes.machine(3).medium("more");
  }

  private void writeToLeader(String value) {
    assertThat(three.send(three.leader(), 1, value).error()).isEqualTo(ErrorCode.NONE);
  }

  private void awaitLoad() {
    nodes.await("the log is loaded", () -> log.isReady(Need.READ));
    three.world.runFor(20);
  }

  private void assertReceiveMemoryIsFree() {
    Partition follower = three.poll(3, partition -> partition);
    assertThat(follower).extracting("replica.role.follower.receiveMemory.takenBytes").isEqualTo(0L);
  }
}
