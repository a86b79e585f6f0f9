package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import barnabas.auth.ListenerSecurity;
import barnabas.link.Peer;
import barnabas.log.file.LogId;
import barnabas.metadata.command.RegisterBroker;
import barnabas.quorum.Discovery;
import barnabas.quorum.IncarnationMarker;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ErrorCode;
import barnabas.wire.Uuid;
import barnabas.world.Network;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterStartTest {
  private final SimWorld world = new SimWorld(1);

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aNodeThatComesBackActsOnlyOnTheNewestMetadata(int voters) {
    Nodes nodes = new Nodes(world, 3, voters, Map.of());
    nodes.createTopic("kept", 3);
    nodes.kill(3);
    world.runFor(500);
    nodes.createTopic("new", 1);
    assertThat(nodes.produce("kept", 0, "a", "b")).isEqualTo(ErrorCode.NONE);

    nodes.isolate(3);
    nodes.launch(3);
    world.runFor(10_000);
    assertThat(nodes.serves(3)).isFalse();
    assertThat(nodes.node(3).shards()).allMatch(shard -> shard.image().topics().isEmpty());

    world.wires().healAll();
    awaitCopy(nodes, 3, "kept", 2);
    assertThat(nodes.node(3).image().topics()).containsKeys("kept", "new");
  }

  @Test
  void aNodeWithAnEmptyDiskLeadsNothingUntilItIsFilledAgain() {
    Nodes nodes = new Nodes(world, 3);
    nodes.createTopic("orders", 1);
    nodes.produce("orders", 0, "a", "b", "c");
    int leader = nodes.state("orders", 0).leader();

    List.of(1, 2, 3).forEach(nodes::kill);
    nodes.directories(leader, "empty");
    nodes.start(1, 2, 3);

    awaitCopy(nodes, leader, "orders", 3);
    assertThat(nodes.state("orders", 0).leader()).isNotEqualTo(leader);
  }

  @Test
  void aDiskThatComesBackInPlaceOfItsReplacementLeadsNothing() {
    Nodes nodes = new Nodes(world, 3, 1, Map.of());
    createOrdersOnTwoAndThree(nodes, 2);
    nodes.produce("orders", 0, "a");
    restart(nodes, "replacement");
    nodes.produce("orders", 0, "b", "c");
    awaitCopy(nodes, 3, "orders", 3);
    List.of(2, 3).forEach(nodes::stop);

    nodes.directories(3, "data");
    nodes.start(3);
    nodes.start(2);

    awaitCopy(nodes, 3, "orders", 3);
  }

  @Test
  void theLastEligibleReplicaDoesNotEmptyTheOthersIfItsFolderIsGone() {
    Nodes nodes = new Nodes(world, 3, 1, Map.of());
    createOrdersOnTwoAndThree(nodes, 1);
    nodes.produce("orders", 0, "a", "b", "c");
    List.of(2, 3).forEach(nodes::stop);

    deleteFolder(nodes.machine(3), new LogId(nodes.image().topic("orders").id(), 0).folderName());
    nodes.start(3);
    nodes.start(2);

    awaitCopy(nodes, 3, "orders", 3);
  }

  @Test
  void aStartThatAnotherProcessHasOvertakenComparesItsDisksAgain() throws IOException {
    Nodes nodes = new Nodes(world, 3);
    nodes.createTopic("orders", 1);
    nodes.stop(3);
    SimMedium disk = nodes.machine(3).medium("data");
    ByteBuffer mark = disk.bytes(IncarnationMarker.FILE);
    nodes.launch(3);
    nodes.await(
        "it has compared its disks",
        () -> !mark.equals(assertDoesNotThrow(() -> disk.bytes(IncarnationMarker.FILE))));

    nodes.machine(3).pause(500);
    nodes.submit(
        new RegisterBroker(
            3,
            new Uuid(1, 1),
            List.of(),
            null,
            List.of(new Uuid(2, 2)),
            List.of(),
            true,
            nodes.image().brokers().get(3).epoch(),
            List.of(),
            List.of(),
            List.of(),
            null));

    nodes.await("its replica counts as lost", () -> nodes.state("orders", 0).lost().contains(3));
    awaitCopy(nodes, 3, "orders", 0);
  }

  @Test
  void aDirectoryWhoseLogsWereMadeAnewIsRefusedWhenItComesBack() {
    Nodes nodes = new Nodes(world, 3);
    restart(nodes, "data", "second");
    nodes.createTopic("orders", 8);
    restart(nodes, "data");

    nodes.stop(3);
    nodes.directories(3, "data", "second");
    nodes.launch(3);
    world.runFor(5_000);

    assertThat(nodes.failures.get(3)).startsWith("log directory second was missing");
  }

  @Test
  void aNodeThatStopsHandsEverythingOverFirst() {
    Nodes nodes = new Nodes(world, 3);
    nodes.createTopic("orders", 6);
    int controller = nodes.controller();

    nodes.stop(controller);

    assertThat(nodes.image().topic("orders").partitions())
        .allMatch(each -> !each.leaderless() && !each.isr().contains(controller));
    world.runFor(20);
    assertThat(nodes.controller()).isNotIn(-1, controller);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 3, 5_000})
  void aNodeCanBeStoppedWhileItWaitsForItsQuorum(int afterMs) {
    Nodes nodes = new Nodes(world, 3);
    List.of(1, 2, 3).forEach(nodes::kill);
    nodes.launch(1);
    world.runFor(afterMs);

    nodes.stop(1);
    nodes.start(1, 2, 3);

    assertThat(nodes.failures).isEmpty();
  }

  private void createOrdersOnTwoAndThree(Nodes nodes, int minIsr) {
    nodes.submit(
        Requests.assignTopic("orders", 1, List.of(2, 3), "min.insync.replicas", "" + minIsr));
    world.runFor(200);
  }

  private void deleteFolder(SimNode machine, String name) {
    machine
        .disk("data")
        .run(
            machine.loop("operator"),
            0,
            folder -> {
              for (String file : folder.list(name)) {
                folder.delete(name + "/" + file);
              }
              folder.delete(name);
              return name;
            },
            Outcome.of(_ -> {}, Assertions::fail));
    world.runFor(500);
    assertThat(machine.medium("data").exists(name)).isFalse();
  }

  private void restart(Nodes nodes, String... directories) {
    nodes.stop(3);
    nodes.directories(3, directories);
    nodes.start(3);
    world.runFor(1_000);
  }

  private static void awaitCopy(Nodes nodes, int id, String topic, long end) {
    nodes.await(
        "all are in sync",
        () ->
            nodes.serves(id)
                && nodes.state(topic, 0).isr().equals(nodes.state(topic, 0).replicas()));
    assertThat(nodes.<Long>poll(id, topic, 0, replica -> replica.log().safeOffset()))
        .isEqualTo(end);
    assertThat(nodes.failures).isEmpty();
  }

  @Test
  void controllersJoinAStandaloneNodeWhichRejoinsAfterLosingItsDisk() {
    Nodes grown = new Nodes(new SimWorld(1), 1);
    List<Network.Address> bootstrap =
        Stream.of(1, 2, 3).map(id -> new Network.Address(Nodes.host(id), 9093)).toList();
    for (int id = 1; id <= 3; id++) {
      List<Peer> first = id == 1 ? List.of(new Peer(1, bootstrap.getFirst())) : List.of();
      var listener =
          new NodeSettings.Listener(
              "CONTROLLER", ListenerSecurity.PLAINTEXT, null, bootstrap.get(id - 1), null);
      grown.cluster(
          id,
          new ClusterSettings(
              new Discovery(first, bootstrap, true, true, id != 1),
              true,
              List.of(listener),
              "PLAINTEXT",
              "",
              Map.of()));
    }
    grown.kill(1);
    grown.directories(1, "first");
    grown.start(1, 2, 3);
    grown.await("three voters", () -> grown.node(1).quorumStatus().voters().size() == 3);
    grown.createTopic("kept", 1);

    grown.kill(1);
    grown.directories(1, "second");
    grown.start(1);

    assertThat(grown.node(1).image().topic("kept")).isNotNull();
    assertThat(grown.failures).isEmpty();
  }

  @Test
  void aNodeIsReadyOnceItsReplicasAreInSyncAndStaysSoWithoutAQuorum() {
    Nodes three = new Nodes(new SimWorld(1), 3);
    three.createTopic("flights", 3);
    three.stop(3);
    three.launch(3);
    Readiness readiness = three.node(3).readiness();
    List<String> obstacles = new ArrayList<>();
    readiness.check(obstacles::add);
    assertThat(obstacles.getFirst()).contains("quorum");

    three.await(
        "ready",
        () -> {
          readiness.check(obstacles::add);
          return obstacles.getLast().isEmpty();
        });

    assertThat(three.node(3).image().topic("flights").partitions())
        .allMatch(each -> each.isr().contains(3));
    three.kill(1);
    three.kill(2);
    three.world.runFor(10_000);
    obstacles.clear();
    readiness.check(obstacles::add);
    assertThat(obstacles).containsExactly("");
  }
}
