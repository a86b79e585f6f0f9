package barnabas.broker;

import static barnabas.broker.LostQuorum.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.auth.ListenerSecurity;
import barnabas.link.Link;
import barnabas.link.LinkHandler;
import barnabas.link.Links;
import barnabas.link.Peer;
import barnabas.link.Service;
import barnabas.metadata.command.CreatePartitions;
import barnabas.metadata.command.ElectLeaders;
import barnabas.metadata.command.QuorumRequest;
import barnabas.metadata.image.RecoveredImage;
import barnabas.quorum.Discovery;
import barnabas.quorum.Survivor;
import barnabas.quorum.raft.Voter;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimNode;
import barnabas.wire.ErrorCode;
import barnabas.world.Network;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A cluster that has lost most of its voters is recovered from the surviving disks.
@Tag("slow")
final class QuorumRecoveryTest {

  static LongStream seeds() {
    return LongStream.range(0, Integer.getInteger("barnabas.seeds", 6));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aVoterThatWasBehindIsRecoveredAndTheOldMajorityReturns(long seed) {
    LostQuorum.play(seed);
  }

  @Test
  void aBrokerWithoutAVoteIsRecoveredAndOthersJoinItByBootstrapServers() {
    LostQuorum cluster = new LostQuorum(1, 5);
    Nodes nodes = cluster.nodes;
    cluster.create(TOPIC, 1, 4, 5);
    cluster.commit(TOPIC, "a", "b");
    cluster.end(5);
    cluster.create("late", 4);
    cluster.end(1, 2, 3, 4);
    assertThat(lastIndex(cluster, 4)).isGreaterThan(lastIndex(cluster, 5));
    cluster.disk(1).become(SimMedium.Image.EMPTY);
    List.of(1, 4, 5).forEach(id -> nodes.cluster(id, controllerThatAsks(id, 4)));

    cluster.recover(4);
    cluster.rejoin(5);
    nodes.start(5, 4, 1);
    List.of(1, 5).forEach(id -> addVoter(cluster, id));

    cluster.awaitVoters(4, 1, 4, 5);
    cluster.awaitInSync(TOPIC, 3);
    assertThat(cluster.highWatermark(TOPIC)).isEqualTo(2);
    assertThat(nodes.node(5).image().topic("late")).isNotNull();
  }

  @Test
  void aPartitionWhoseIsrIsLostWaitsForAnUncleanElection() {
    LostQuorum cluster = new LostQuorum(2, 3);
    Nodes nodes = cluster.nodes;
    cluster.create(TOPIC, 1, 2, 3);
    cluster.commit(TOPIC, "a");
    List.of(1, 2).forEach(id -> cluster.world.wires().cutDirection("node-3", "node-" + id, 9092));
    nodes.produce(TOPIC, 0, "only on the lost nodes");
    cluster.awaitInSync(TOPIC, 2);
    cluster.end(1, 2, 3);

    cluster.recover(3);
    nodes.start(3);
    cluster.world.runFor(5_000);

    assertThat(nodes.state(TOPIC, 0).leaderless()).isTrue();
    nodes.submit(new ElectLeaders(true, null));
    assertThat(nodes.state(TOPIC, 0).leader()).isEqualTo(3);
  }

  @Test
  void anOpenTransactionIsAbortedAndAnUnreplicatedPartitionCanStartAgainEmpty() {
    LostQuorum cluster = new LostQuorum(5, 3, Map.of("transaction.state.log.num.partitions", "1"));
    Nodes nodes = cluster.nodes;
    cluster.create(TOPIC, 1, 2, 3);
    cluster.create("single", 1);
    var producer = new TransactionalCaller(nodes, "t", true);
    assertThat(producer.init()).isEqualTo(ErrorCode.NONE);
    assertThat(producer.send(0, 0)).isEqualTo(ErrorCode.NONE);
    cluster.world.runFor(200);
    cluster.end(1, 2, 3);
    List.of(1, 2).forEach(id -> cluster.disk(id).become(SimMedium.Image.EMPTY));

    cluster.recover(3);
    nodes.start(3);
    nodes.start(1, 2);
    cluster.awaitInSync(TOPIC, 3);
    cluster.world.runFor(5_000);
    producer.reconnect();

    assertThat(producer.end(true))
        .isIn(
            ErrorCode.INVALID_PRODUCER_EPOCH,
            ErrorCode.PRODUCER_FENCED,
            ErrorCode.INVALID_TXN_STATE);
    assertThat(nodes.state("single", 0).leaderless()).isTrue();
    nodes.submit(new ElectLeaders(true, null));
    cluster.world.runFor(1_000);
    assertThat(nodes.produce("single", 0, "a")).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aPartitionThatWasAddedOnBothSidesDoesNotMixTheirRecords() {
    LostQuorum cluster = new LostQuorum(3, 3);
    Nodes nodes = cluster.nodes;
    var grow =
        new CreatePartitions(
            List.of(new CreatePartitions.Wanted(TOPIC, 2, List.of(List.of(1, 3)))), false);
    cluster.create(TOPIC, 1, 3);
    cluster.end(3);
    cluster.awaitInSync(TOPIC, 1);
    nodes.submit(grow);
    cluster.world.runFor(200);
    assertThat(nodes.produce(TOPIC, 1, "old")).isEqualTo(ErrorCode.NONE);
    cluster.end(1, 2);
    cluster.recover(3);
    nodes.start(3);
    nodes.submit(grow);
    cluster.world.runFor(200);
    assertThat(nodes.produce(TOPIC, 1, "new")).isEqualTo(ErrorCode.NONE);

    cluster.rejoin(1);
    nodes.start(1);

    nodes.await("both are in sync", () -> nodes.state(TOPIC, 1).isr().size() == 2);
    assertThat(cluster.recordsSetAside(1, nodes.image().topic(TOPIC).id() + ".1")).isEqualTo(1);
  }

  @Test
  void bothCommandsAreRepeatedAfterACrashAtAnyStep() {
    LostQuorum cluster = new LostQuorum(4, 3);
    Nodes nodes = cluster.nodes;
    cluster.create(TOPIC, 1, 2, 3);
    cluster.commit(TOPIC, "a");
    cluster.end(1, 2, 3);
    SimMedium.Image first = cluster.disk(1).image();
    SimMedium.Image second = cluster.disk(2).image();

    boolean crashed = true;
    for (int step = 2; crashed; step++) {
      cluster.disk(1).become(first);
      cluster.disk(2).become(second);
      crashAt(nodes.machine(1), step);
      crashed = !cluster.recover(1);
      crashAt(nodes.machine(2), step);
      crashed |= !cluster.rejoin(2);
      if (cluster.disk(1).exists("metadata.recovered")) {
        nodes.launch(1);
        nodes.await("the start is refused", () -> nodes.failures.containsKey(1));
        assertThat(nodes.failures.remove(1)).contains("was interrupted");
        nodes.kill(1);
      }

      cluster.recover(1);
      cluster.rejoin(2);
      for (int id = 1; id <= 2; id++) {
        assertThat(cluster.disk(id).list(""))
            .filteredOn(name -> name.startsWith("metadata."))
            .containsExactly("metadata.set-aside");
      }
      cluster.command(1, folder -> Survivor.read(folder).isQuorum() || fail("no quorum"));
      if (step % 8 == 0 || !crashed) {
        nodes.start(1, 2);
        cluster.awaitInSync(TOPIC, 2);
        assertThat(cluster.highWatermark(TOPIC)).isEqualTo(1);
        assertThat(RecoveredImage.recoveries(nodes.image())).isEqualTo(1);
        cluster.end(1, 2);
      }
    }
  }

  @Test
  void aRecoveredClusterIsRecoveredAgainFromTheSameNode() {
    LostQuorum cluster = recoveredFromNode1();
    Nodes nodes = cluster.nodes;
    cluster.rejoin(2);
    nodes.start(2);
    cluster.awaitVoters(1, 1, 2);
    cluster.end(1, 2);

    cluster.recover(1);
    nodes.start(1);
    nodes.launch(2);

    nodes.await("node 2 is fenced", () -> nodes.failures.containsKey(2));
    nodes.kill(2);
    assertThatThrownBy(() -> cluster.recover(2)).hasMessageContaining("from another node");
    List.of(2, 3).forEach(cluster::rejoin);
    nodes.start(2, 3);
    cluster.awaitVoters(1, 1, 2, 3);
    assertThat(RecoveredImage.recoveries(nodes.image())).isEqualTo(2);
  }

  @Test
  void aRejoiningNodeDoesNotFollowTheOldMajority() {
    LostQuorum cluster = new LostQuorum(5, 3);
    cluster.end(1);

    cluster.rejoin(1);
    cluster.nodes.launch(1);
    cluster.world.runFor(10_000);

    assertThat(cluster.nodes.serves(1)).isFalse();
    assertThat(cluster.nodes.node(1).image().brokers()).isEmpty();
  }

  @Test
  void aRunningMajorityStopsWhenItMeetsTheRecoveredNode() {
    LostQuorum cluster = new LostQuorum(6, 3);
    Nodes nodes = cluster.nodes;
    cluster.end(1);
    nodes.isolate(1);
    cluster.recover(1);
    nodes.start(1);

    cluster.world.wires().healAll();

    nodes.await("both stop", () -> nodes.failures.size() == 2);
    assertThat(nodes.failures).containsOnlyKeys(2, 3);
    assertThat(nodes.failures.values()).allMatch(reason -> reason.contains("is fenced"));
  }

  @Test
  void aBrokerFromBeforeTheRecoveryGetsNoLink() {
    LostQuorum cluster = recoveredFromNode1();
    SimNode machine = cluster.nodes.machine(2);
    Links links = new Links(machine.loop("old"), machine.network(), 2);
    links.join(cluster.nodes.image().clusterId());
    List<String> reasons = new ArrayList<>();
    LinkHandler handler =
        new LinkHandler() {
          @Override
          public void received(Link link, ByteBuffer message) {
            reasons.add("a message");
          }

          @Override
          public void closed(Link link, String reason) {
            reasons.add(reason);
          }
        };

    Peer recovered = new Peer(1, new Network.Address(Nodes.host(1), 9092));
    links.loop().post(() -> links.dial(recovered, Service.REPLICATION, handler));
    cluster.world.runFor(100);

    assertThat(reasons).singleElement().asString().contains("cluster rejoin");
  }

  private static LostQuorum recoveredFromNode1() {
    LostQuorum cluster = new LostQuorum(7, 3);
    cluster.end(1, 2, 3);
    cluster.recover(1);
    cluster.nodes.start(1);
    return cluster;
  }

  /// Each disk operation is met twice: by a kill and by a power cut.
  @Test
  void aSurvivorWhoseMetadataHasLostItsEndIsReportedAsOutdated() {
    var cluster = new LostQuorum(1, 3);
    SimMedium disk = cluster.nodes.machine(1).medium("data");
    SimMedium.Image before = disk.image();
    cluster.create("late", 1, 2, 3);
    cluster.end(1, 2, 3);

    disk.revert("metadata", before);

    cluster.command(1, folder -> Survivor.read(folder).isOutdated() || fail("not noticed"));
    cluster.command(2, folder -> !Survivor.read(folder).isOutdated() || fail("node 2 is intact"));
  }

  private static void crashAt(SimNode machine, int step) {
    if (step % 2 == 0) {
      machine.killAfter(step / 2);
    } else {
      machine.cutPowerAfter(step / 2);
    }
  }

  private static boolean fail(String reason) {
    throw new AssertionError(reason);
  }

  private static long lastIndex(LostQuorum cluster, int id) {
    List<Long> index = new ArrayList<>();
    cluster.command(id, folder -> index.add(Survivor.read(folder).lastIndex()));
    return index.getFirst();
  }

  private static void addVoter(LostQuorum cluster, int id) {
    Voter self = cluster.nodes.node(id).context().quorum().self();
    var add =
        new QuorumRequest.AddVoter(id, self.key().directoryId(), self.listener(), self.address());
    List<Boolean> refused = new ArrayList<>();
    cluster.world.runFor(1_000);
    Node node = cluster.nodes.node(id);
    node.ports()
        .quorumLoop()
        .post(() -> node.metadata().submit(add, 10_000, verdict -> refused.add(verdict.refused())));
    cluster.nodes.await("an answer", () -> !refused.isEmpty());
    assertThat(refused).containsExactly(false);
  }

  private static ClusterSettings controllerThatAsks(int id, int bootstrap) {
    var listener =
        new NodeSettings.Listener(
            "CONTROLLER",
            ListenerSecurity.PLAINTEXT,
            null,
            new Network.Address(Nodes.host(id), 9093),
            null);
    List<Network.Address> servers = List.of(new Network.Address(Nodes.host(bootstrap), 9093));
    return new ClusterSettings(
        new Discovery(List.of(), servers, true, false, true),
        true,
        List.of(listener),
        "PLAINTEXT",
        "",
        Map.of());
  }
}
