package barnabas.broker;

import static barnabas.broker.TwoDisks.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.PartitionLog;
import barnabas.log.ReadResult;
import barnabas.log.file.LogFiles;
import barnabas.metadata.image.PartitionState;
import barnabas.replica.Partition;
import barnabas.sim.ports.DiskFaults;
import barnabas.wire.AlterPartitionReassignmentsRequest;
import barnabas.wire.AlterPartitionReassignmentsRequest.ReassignablePartition;
import barnabas.wire.AlterPartitionReassignmentsRequest.ReassignableTopic;
import barnabas.wire.AlterPartitionReassignmentsResponse;
import barnabas.wire.ErrorCode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Replicas of a cluster change their directories, leave a broker and come back.
final class ReplicaDirectoriesTest {
  private final ThreeReplicas three = new ThreeReplicas();
  private final Nodes nodes = three.nodes;
  private final TwoDisks disks = TwoDisks.of(nodes, 3);

  @BeforeEach
  void allAreInSync() {
    three.commit("x".repeat(1_000));
    three.awaitIsr(1, 2, 3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMoveChangesNeitherLeaderNorIsr(boolean leading) {
    if (leading) {
      lead();
    }
    PartitionState before = three.state();
    disks.disk("more").faults(_ -> new DiskFaults.Slow(200_000));

    disks.beginMove();
    for (int i = 0; i < 50; i++) {
      three.commit("during " + i);
      three.world.runFor(1);
    }

    disks.awaitOnlyIn("more");
    assertThat(three.state()).isEqualTo(before);
    reassign(1, 2, 3);
    three.assertAllHave(51);
  }

  @Test
  void whatWasCopiedAndThenTruncatedIsCopiedAnew() {
    lead();
    disks.throttle(1_000);
    nodes.isolate(3);
    three.send(3, 1, "lost".repeat(25_000));
    disks.beginMove();
    nodes.await("another leader", () -> three.leader() != 3);
    three.world.runFor(2_000);
    three.commit("kept".repeat(25_000));

    three.world.wires().healAll();
    nodes.await("all are in sync", () -> three.state().isr().size() == 3);
    disks.throttle(Long.MAX_VALUE);

    disks.awaitOnlyIn("more");
    reassign(1, 2, 3);
    three.assertAllHave(2);
  }

  @Test
  void whatWasCopiedAndThenRepairedIsCopiedAnew() throws IOException {
    three.commit("y".repeat(100_000));
    PartitionLog log = three.poll(3, Partition::log);
    String segment = LogFiles.segment(log.id(), 0);
    three.world.runFor(61_000);
    disks.disk("data").flipBit(segment, 500, 0);
    disks.throttle(1_000);
    disks.beginMove();
    three.world.runFor(2_000);

    three.<ReadResult>ask(
        3,
        (_, answer) -> {
          log.suspect(0);
          log.read(0, 1, Long.MAX_VALUE, true, answer);
        });
    nodes.await("the repair", () -> log.segmented().metadata().generation() > 0);
    disks.throttle(Long.MAX_VALUE);

    disks.awaitOnlyIn("more");
    assertThat(disks.disk("more").bytes(segment)).isEqualTo(three.disk(1).bytes(segment));
  }

  @Test
  void aReplicaThatLeavesDuringAMoveComesBackIntoTheDirectoryNamedForIt() {
    disks.throttle(10);
    disks.beginMove();

    for (String path : TwoDisks.PATHS) {
      reassign(1, 2);
      assertThat(disks.folders()).isEmpty();
      assertThat(disks.moveTo(path)).isEqualTo(ErrorCode.REPLICA_NOT_AVAILABLE);
      reassign(1, 2, 3);

      disks.awaitOnlyIn(path);
      three.assertAllHave(1);
    }
  }

  @Test
  void aReplicaThatLeftAndCameBackWhileItsBrokerWasDownCatchesUp() {
    nodes.kill(3);
    reassign(1, 2);
    three.commit("meanwhile");
    reassign(1, 2, 3);

    nodes.start(3);

    three.assertAllHave(2);
    disks.awaitOnlyIn("data");
  }

  @Test
  void noSecondFolderIsMadeWhileTheFirstCannotBeDeleted() {
    disks.awaitOnlyIn(disks.beginMove());
    disks.disk("more").faults(_ -> DiskFaults.Fault.readOnly());

    reassign(1, 2);
    reassign(1, 2, 3);

    assertThat(disks.folders()).containsExactly("more/0");
    assertThat(three.poll(3, Partition::isOffline)).isTrue();
  }

  private void lead() {
    reassign(3, 1, 2);
    nodes.await("broker 3 leads", () -> three.leader() == 3);
    three.world.runFor(100);
  }

  private void reassign(Integer... replicas) {
    var topic =
        ReassignableTopic.DEFAULT
            .withName(TOPIC)
            .withPartitions(List.of(ReassignablePartition.DEFAULT.withReplicas(List.of(replicas))));
    var answer =
        nodes
            .caller(1)
            .call(
                AlterPartitionReassignmentsRequest.DEFAULT.withTopics(List.of(topic)),
                AlterPartitionReassignmentsResponse.class);
    assertThat(answer.responses().getFirst().partitions().getFirst().errorCode()).isZero();
    three.world.runFor(500);
  }
}
