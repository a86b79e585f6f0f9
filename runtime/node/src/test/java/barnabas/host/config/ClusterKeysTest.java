package barnabas.host.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import barnabas.link.Peer;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.world.Network.Address;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests how Kafka's cluster settings configure a node. No sockets are opened.
class ClusterKeysTest {
  private static final ConfigCatalogue CATALOGUE = ConfigCatalogue.load();

  private static final String IMAGE =
      "host.name=0.0.0.0 advertised.host.name=localhost allow.insecure.public.listener=true";

  private static final String COMPOSE =
      """
      KAFKA_NODE_ID=2
      KAFKA_PROCESS_ROLES=broker,controller
      KAFKA_CONTROLLER_QUORUM_VOTERS=1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093
      KAFKA_LISTENERS=PLAINTEXT://:19092,CONTROLLER://:9093,HOST://:9092
      KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka-2:19092,HOST://localhost:39092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME=PLAINTEXT
      KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER
      """;

  private static final String DYNAMIC =
      """
      controller.quorum.voters=
      controller.quorum.bootstrap.servers=kafka-1:9093,kafka-2:9093,kafka-3:9093
      controller.quorum.auto.join.enable=true
      """;

  private static final String SINGLE =
      """
      controller.quorum.voters=1@localhost:9093
      controller.listener.names=CONTROLLER
      listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093
      """;

  /// Later pairs replace earlier ones, and a key without a value is taken out.
  private static ServerSettings settings(String... texts) throws StartRefused {
    var given = new TreeMap<String, String>();
    for (String pair : String.join(" ", texts).strip().split("\\s+", -1)) {
      String[] parts = pair.split("=", 2);
      given.compute(
          Setting.key(parts[0], CATALOGUE), (_, _) -> parts[1].isEmpty() ? null : parts[1]);
    }
    return ServerSettings.checked(given, CATALOGUE);
  }

  private static ClusterRole cluster(String... texts) throws StartRefused {
    return settings(texts).membership().cluster();
  }

  @Test
  void withoutAQuorumInItsSettingsANodeIsAlone() throws StartRefused {
    assertThat(cluster("node.id=1")).isSameAs(ClusterRole.ALONE);
    assertThat(cluster(SINGLE, "controller.quorum.voters=")).isSameAs(ClusterRole.ALONE);
  }

  @Test
  void aComposeFileOfThreeCombinedNodesIsUnderstood() throws StartRefused {
    ClusterRole cluster = cluster(IMAGE, COMPOSE);

    assertThat(cluster.discovery().voters()).extracting(Peer::nodeId).containsExactly(1, 2, 3);
    assertThat(cluster.controllerListeners().getFirst().bind()).isEqualTo(new Address("", 9093));
    assertThat(cluster.controllerListeners().getFirst().advertised())
        .isEqualTo(new Address("kafka-2", 9093));
    assertThat(cluster.interBrokerListener()).isEqualTo("PLAINTEXT");
  }

  @Test
  void controllersAndBrokersMayBeApart() throws StartRefused {
    ServerSettings controller =
        settings(IMAGE, COMPOSE, "process.roles=controller listeners=CONTROLLER://:9093");
    ClusterRole broker = cluster(IMAGE, COMPOSE, "process.roles=broker node.id=4");

    assertThat(controller.listeners()).isEmpty();
    assertThat(controller.membership().cluster().broker()).isFalse();
    assertThat(broker.controllerListeners()).isEmpty();
    assertThat(broker.discovery().mayVote()).isFalse();
  }

  @Test
  void theImageDoesNotSendOtherNodesToLocalhost() throws StartRefused {
    ServerSettings settings = settings(IMAGE, COMPOSE, "advertised.listeners=PLAINTEXT://:19092");

    assertThat(settings.listeners().getFirst().advertised()).hasToString("kafka-2:19092");
  }

  @Test
  void aNodeThatIsItsOwnBootstrapServerFormsAClusterAndAnotherJoins() throws StartRefused {
    String bootstrap = "controller.quorum.voters= controller.quorum.bootstrap.servers=";

    ClusterRole first = cluster(SINGLE, bootstrap + "localhost:9093");
    ClusterRole second = cluster(SINGLE, "node.id=2", bootstrap + "127.0.0.2:9093");

    assertThat(first.discovery().voters())
        .containsExactly(new Peer(1, new Address("localhost", 9093)));
    assertThat(second.discovery().voters()).isEmpty();
    assertThat(second.discovery().bootstrap()).isEqualTo(List.of(new Address("127.0.0.2", 9093)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://:9093 | would be open to other machines
          listeners=PLAINTEXT://127.0.0.1:9092 | listeners lacks CONTROLLER
          listeners= controller.listener.names= | controller.listener.names is not set
          listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:SSL | needs a key
          inter.broker.listener.name=BROKER | is BROKER
          controller.quorum.voters=localhost | needs id@host:port
          node.id=7 | node 7 has the role controller
          process.roles=broker | lacks controller
          process.roles=controller | does not include broker
          process.roles=broker controller.quorum.voters= | voters is not set
          """)
  void aSingleNodeStartsAloneWhateverTheKeysForClustersSay(String change, String cause)
      throws StartRefused {
    ServerSettings settings = settings(SINGLE, change);

    assertThat(settings.membership().cluster()).isSameAs(ClusterRole.ALONE);
    assertThat(settings.warnings()).singleElement().asString().contains("on its own", cause);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          node.id= | node.id is not set
          node.id=4 | node 4 has the role controller, but is not in
          process.roles=broker | node 2 is in controller.quorum.voters
          process.roles=controller | does not include broker
          controller.quorum.voters=a:1,b:1 | needs id@host:port
          controller.quorum.voters=1@a:1;2@b:1 | separated by commas
          controller.quorum.voters=2@a:1,2@b:1 | names node 2 twice
          controller.quorum.voters=1@a:1,2@a:1 | each needs its own address
          controller.quorum.voters=1@a:1,2@0.0.0.0:1 | that other nodes can reach
          controller.quorum.voters=1@a:9092,2@b:9092 | cannot use the client port
          controller.quorum.bootstrap.servers=1@a:1 | needs host:port
          controller.listener.names= | controller.listener.names is not set
          controller.listener.names=QUORUM | add QUORUM://kafka-2:9093
          inter.broker.listener.name=CONTROLLER | PLAINTEXT or HOST
          security.inter.broker.protocol=SSL | which brokers use, has PLAINTEXT
          allow.insecure.public.listener= | CONTROLLER://:9093 would be open
          listeners=PLAINTEXT://:9093,CONTROLLER://:9093,HOST://:1 | port 9093 twice
          controller.quorum.voters=1@192.0.2.1:1,2@localhost:9093 | a node on 192.0.2.1 can't reach
          controller.quorum.voters=1@192.0.2.1:1,2@b:9093 inter.broker.listener.name=HOST | advertised as localhost:39092
          """)
  void aMistakeInAClusterIsRefusedWithItsCause(String change, String cause) {
    assertThat(catchThrowableOfType(StartRefused.class, () -> settings(IMAGE, COMPOSE, change)))
        .hasMessageContaining(cause);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --initial-controllers "1@kafka-1:9093:JEXY6aqzQY-32P5TStzaFg,2@kafka-2:9093:MvDxzVmcRsaTz33bUuRU6A" | [1, 2]
          -g --initial-controllers=1@[::1]:9093:JEXY6aqzQY-32P5TStzaFg,2@kafka-2:9093 | [1, 2]
          --standalone --ignore-formatted | [2]
          -s | [2]
          --no-initial-controllers | []
          """)
  void theOptionsOfKafkaStorageFormatNameTheFirstVoters(String options, String ids)
      throws StartRefused {
    String initial = "initial.controllers=" + InitialControllers.ofFormatOptions(options);

    ClusterRole cluster = cluster(IMAGE, COMPOSE, DYNAMIC, initial);

    assertThat(cluster.discovery().voters().stream().map(Peer::nodeId).toList()).hasToString(ids);
    assertThat(cluster.discovery().voters()).allMatch(voter -> voter.address().port() == 9093);
    assertThat(cluster.discovery().bootstrap()).hasSize(3);
    assertThat(cluster.discovery().autoJoin()).isTrue();
  }

  @Test
  void contradictoryFormatOptionsAreRefused() {
    assertThatThrownBy(() -> InitialControllers.ofFormatOptions("--standalone -N"))
        .hasMessageContaining("needs one of");
  }

  @Test
  void theFormatOptionsAlsoGiveTheClusterId() throws StartRefused {
    var variables =
        Map.of(InitialControllers.VARIABLE, "--standalone --cluster-id 4L6g3nShT-eMCtK--X86sw");

    var given =
        GivenSettings.merged(CommandLine.parse(List.of()), variables, ConfigCatalogue.load());

    assertThat(given.values())
        .containsEntry("cluster.id", "4L6g3nShT-eMCtK--X86sw")
        .containsEntry("initial.controllers", "standalone");
  }

  @Test
  void theImagesKafkaStorageLeavesTheFirstVotersForTheStart(@TempDir Path folder) throws Exception {
    Path data = folder.resolve("data");
    Path file =
        Files.writeString(folder.resolve("server.properties"), "log.dirs = " + data + ",/other\n");
    // In the image's layout, the scripts look for volumes below this folder, not on the machine.
    Path image = Files.createDirectories(folder.resolve("opt/barnabas/image"));
    for (String name :
        List.of("kafka", "scripts", "translate", "run", "volumes.sh", "bitnami.sh")) {
      Files.copy(Path.of("../../packaging/image", name), image.resolve(name));
    }
    Path script =
        Files.createSymbolicLink(folder.resolve("kafka-storage.sh"), image.resolve("kafka"));

    Process format =
        new ProcessBuilder(
                "bash",
                script.toString(),
                "format",
                "-t",
                "id",
                "-c",
                file.toString(),
                "--standalone")
            .inheritIO()
            .start();

    assertThat(format.waitFor()).isZero();
    assertThat(cluster(IMAGE, COMPOSE, DYNAMIC, "log.dirs=" + data).discovery().voters())
        .containsExactly(new Peer(2, new Address("kafka-2", 9093)));
  }

  @Test
  void aNodeThatOnlyJoinsNeverRunsOnItsOwn() throws StartRefused {
    String none = "initial.controllers=none";
    String itself = "controller.quorum.bootstrap.servers=kafka-2:9093";

    assertThat(cluster(IMAGE, COMPOSE, DYNAMIC, itself, none).discovery().joinsOnly()).isTrue();
    assertThat(cluster(IMAGE, COMPOSE, none).discovery().joinsOnly()).isFalse();
    assertThatThrownBy(() -> settings(none)).hasMessageContaining("only joins a cluster");
    assertThatThrownBy(() -> settings(none, "controller.quorum.bootstrap.servers=noport"))
        .hasMessageContaining("needs host:port");
  }

  @Test
  void bitnamisVariableNamesTheFirstVoters() throws StartRefused {
    String variable =
        "KAFKA_INITIAL_CONTROLLERS=1@kafka-1:9093:JEXY6aqzQY-32P5TStzaFg,2@kafka-2:9093:MvDxzVmcRsaTz33bUuRU6A";

    assertThat(cluster(IMAGE, COMPOSE, DYNAMIC, variable).discovery().voters())
        .extracting(Peer::nodeId)
        .containsExactly(1, 2);
  }
}
