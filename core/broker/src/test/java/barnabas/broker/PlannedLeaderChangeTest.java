package barnabas.broker;

import static barnabas.broker.ThreeReplicas.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.shard.Shard;
import barnabas.metadata.command.ElectLeaders;
import barnabas.metadata.command.Handover;
import barnabas.metadata.command.MovePartitions;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.PartitionId;
import barnabas.replica.Partition;
import barnabas.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Elections, reassignments and shutdowns lose no record that was acknowledged with `acks=1`.
final class PlannedLeaderChangeTest {
  private static final long NANOS_PER_MS = 1_000_000;

  private final ThreeReplicas cluster =
      new ThreeReplicas(4, Map.of("auto.leader.rebalance.enable", "false"));
  private final Nodes nodes = cluster.nodes;
  private final List<ElectLeaders.Answer> elections = new ArrayList<>();

  enum Change {
    ELECTION,
    REASSIGNMENT,
    SHUTDOWN
  }

  @ParameterizedTest
  @EnumSource
  void theSuccessorHasExactlyTheAcknowledgedRecords(Change change) {
    cluster.move(2, 1, 3);
    delayFollowers(150);
    List<ThreeReplicas.Sent> sent = new ArrayList<>();

    for (int i = 0; i < 50; i++) {
      if (i == 5) {
        begin(change);
      }
      sent.add(cluster.send(1, 1, "r" + i));
      if (cluster.leader() != 1) {
        break;
      }
    }
    long acknowledged = sent.stream().filter(each -> each.error() == ErrorCode.NONE).count();
    cluster.world.runFor(2_000);

    assertThat(cluster.leader()).isNotEqualTo(1);
    assertThat(acknowledged).isGreaterThanOrEqualTo(5);
    assertThat(cluster.poll(cluster.leader(), Partition::highWatermark)).isEqualTo(acknowledged);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, -1})
  void removingAFollowerRefusesNoAppendThatIsInTheLog(int acks) {
    int controller = nodes.controller();
    int leader = controller == 1 ? 2 : 1;
    cluster.move(leader, 3 - leader, 3);
    nodes.submit(new ElectLeaders(false, null));
    cluster.world.runFor(100);
    int leaderEpoch = cluster.state().leaderEpoch();
    cluster.freezeDisk(leader, 500);
    ThreeReplicas.Sent waiting = cluster.send(leader, acks, "once");

    cluster.move(leader, 3);
    cluster.world.runFor(1_000);

    assertThat(cluster.state().leaderEpoch()).isGreaterThan(leaderEpoch);
    assertThat(waiting.error()).isEqualTo(ErrorCode.NONE);
    assertThat(cluster.poll(leader, Partition::highWatermark)).isEqualTo(1);
  }

  @Test
  void aRequestThatNamesAPartitionTwiceEndsAtItsLastTarget() {
    cluster.send(1, 1, "early");
    var targets =
        List.of(
            new MovePartitions.Wanted(TOPIC, 0, List.of(2, 3)),
            new MovePartitions.Wanted(TOPIC, 0, List.of(3)));

    MovePartitions.Answer answer = nodes.submit(new MovePartitions(targets, true, ""));
    nodes.await("the move ends", () -> cluster.state().move() == null);
    cluster.world.runFor(100);

    assertThat(answer.partitions()).hasSize(2).noneMatch(each -> each.refused());
    assertThat(cluster.state().replicas()).containsExactly(3);
    assertThat(cluster.poll(3, Partition::highWatermark)).isEqualTo(1);
  }

  @Test
  void anElectionIsPostponedWhileFollowersLackRecordsAndAppendsGoOn() {
    cluster.move(2, 1, 3);
    cluster.freezeDisk(2, 3_000);
    cluster.send(1, 1, "early");

    begin(Change.ELECTION);
    cluster.world.runFor(50);
    ThreeReplicas.Sent paused = cluster.send(1, 1, "paused");
    boolean answeredAtOnce = paused.isAnswered();
    cluster.world.runFor(1_100);

    assertThat(answeredAtOnce).isFalse();
    assertThat(paused.isAnswered()).isTrue();
    assertThat(paused.error()).isEqualTo(ErrorCode.NONE);
    assertThat(elections.getFirst().partitions().getFirst().refusal().code())
        .isEqualTo(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE);
    assertThat(cluster.leader()).isEqualTo(1);
  }

  @Test
  void anElectionWaitsOnlyForTheSuccessor() {
    cluster.move(2, 1, 3);
    cluster.freezeDisk(3, 3_000);
    cluster.send(1, 1, "early");

    begin(Change.ELECTION);
    cluster.world.runFor(200);

    assertThat(cluster.leader()).isEqualTo(2);
  }

  @Test
  void repeatedElectionsDoNotPauseAppendsAgainAtOnce() {
    cluster.move(2, 1, 3);
    cluster.freezeDisk(2, 4_000);
    cluster.send(1, 1, "early");
    begin(Change.ELECTION);
    cluster.world.runFor(1_200);

    begin(Change.ELECTION);
    cluster.world.runFor(50);

    assertThat(elections).hasSize(2);
    assertThat(cluster.send(1, 1, "next").isAnswered()).isTrue();
  }

  @Test
  void aShutdownWaitsForAnEligibleReplicaThatIsNotInSync() {
    cluster.configure(ConfigResource.topic(TOPIC), "min.insync.replicas", "3");
    cluster.cut(1, 2);
    cluster.cut(1, 3);
    cluster.awaitIsr(1);
    assertThat(cluster.send(1, 1, "a", "b").error()).isEqualTo(ErrorCode.NONE);

    begin(Change.SHUTDOWN);
    cluster.world.runFor(300);
    cluster.world.wires().healAll();
    nodes.await("another leader", () -> cluster.leader() != 1);
    cluster.world.runFor(100);

    long end = cluster.poll(cluster.leader(), partition -> partition.log().endOffset());
    assertThat(end).isEqualTo(2);
  }

  @Test
  void aPostponedReassignmentEndsLater() {
    cluster.freezeDisk(2, 3_000);
    cluster.send(1, 1, "early");

    begin(Change.REASSIGNMENT);
    cluster.world.runFor(2_000);
    int meanwhile = cluster.leader();
    nodes.await("the move ends", () -> cluster.state().move() == null);
    cluster.world.runFor(100);

    assertThat(meanwhile).isEqualTo(1);
    assertThat(cluster.state().replicas()).containsExactly(2, 3);
    assertThat(cluster.poll(2, Partition::highWatermark)).isEqualTo(1);
  }

  @Test
  void aShutdownGoesOnAfterItsWait() {
    cluster.freezeDisk(2, 60_000);
    cluster.send(1, 1, "early");
    long beganNanos = cluster.world.nanos();

    nodes.stop(1);

    assertThat((cluster.world.nanos() - beganNanos) / NANOS_PER_MS).isBetween(3_000L, 4_500L);
    assertThat(cluster.leader()).isNotEqualTo(1);
  }

  @Test
  void whileALateElectionMayComeAcksOneWaitsForTheFollowers() {
    int controller = nodes.controller();
    int leader = controller == 1 ? 2 : 1;
    int follower = controller == 3 ? 2 : 3;
    cluster.move(leader, follower, 3 - leader == follower ? 3 : 3 - leader);
    nodes.submit(new ElectLeaders(false, null));
    cluster.world.runFor(100);
    int partitionEpoch = cluster.state().partitionEpoch();

    Shard shard = nodes.node(leader).shards().getFirst().owner(nodes.image().topic(TOPIC).id(), 0);

    // The controller never uses this drain, and is slow to void it.
    shard
        .loop()
        .post(
            () ->
                shard
                    .partitions()
                    .drain(
                        List.of(new Handover(partitionId(), partitionEpoch, leader, follower)),
                        _ -> {}));
    cluster.world.runFor(1_400);
    cluster.freezeDisk(follower, 400);
    nodes.machine(controller).pause(300);
    ThreeReplicas.Sent sent = cluster.send(leader, 1, "overdue");
    cluster.world.runFor(200);
    boolean early = sent.isAnswered();
    cluster.world.runFor(1_000);

    assertThat(early).isFalse();
    assertThat(sent.error()).isEqualTo(ErrorCode.NONE);
    assertThat(cluster.state().partitionEpoch()).isGreaterThan(partitionEpoch);
    assertThat(cluster.leader()).isEqualTo(leader);
  }

  @Test
  void aNewReplicaOfAnUnsyncedTopicHasSyncedWhenTheOldOnesGo() {
    cluster.configure(ConfigResource.topic(TOPIC), "flush.messages", "1000000");
    cluster.commit("a", "b", "c");

    cluster.move(4);
    nodes.await("the move ends", () -> cluster.state().move() == null);

    long synced = cluster.poll(4, partition -> partition.log().syncedOffset());
    assertThat(synced).isEqualTo(3);
  }

  private PartitionId partitionId() {
    return new PartitionId(nodes.image().topic(TOPIC).id(), 0);
  }

  private void begin(Change change) {
    switch (change) {
      case ELECTION -> nodes.node(2).submit(new ElectLeaders(false, null), 10_000, elections::add);
      case REASSIGNMENT -> cluster.move(2, 3);
      case SHUTDOWN -> nodes.node(1).stop(() -> {});
    }
  }

  private void delayFollowers(long ms) {
    for (int follower = 2; follower <= 3; follower++) {
      cluster.world.wires().slow(Nodes.host(1), Nodes.host(follower), ms * NANOS_PER_MS);
    }
  }
}
