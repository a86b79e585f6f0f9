package barnabas.compat.connect;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Scenarios;
import barnabas.harness.LocalCluster;
import barnabas.harness.Node;
import barnabas.harness.Ports;
import barnabas.harness.Program;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three brokers with TLS, logins and ACLs are three workers. They run with the rights that
/// docs/operate/connect-workers.md names.
@Tag("connectors")
class ConnectClusterTest {
  private static final List<Integer> IDS = List.of(1, 2, 3);
  private static final String NODE =
      """
      node.id=%2$d
      controller.quorum.voters=%3$s
      listeners=SECURE://127.0.0.1:%4$d,VOTERS://127.0.0.1:%5$d
      listener.security.protocol.map=SECURE:SASL_SSL,VOTERS:SASL_SSL
      inter.broker.listener.name=SECURE
      controller.listener.names=VOTERS
      log.dirs=%1$s/data-%2$d
      ssl.keystore.location=%1$s/nodes/broker.pem
      ssl.truststore.location=%1$s/ca.pem
      sasl.enabled.mechanisms=SCRAM-SHA-512
      sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="node" password="pencil";
      authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
      super.users=User:admin
      initial.users.file=%1$s/initial-users
      connect.client.config=%1$s/connect.properties
      """;

  @TempDir Path parent;
  private final List<Integer> ports = IDS.stream().map(_ -> Ports.free()).toList();
  private final List<Node> nodes = new ArrayList<>();
  private Path folder;
  private Cli admin;

  @AfterEach
  void stop() {
    nodes.forEach(Node::kill);
  }

  @Test
  void aSourceMovesOnWhenItsMachineDiesAndOnlyTheRightUsersReachIt() throws Exception {
    start();
    String add =
        "connect add " + ConnectFilesTest.PLUGIN + " --class FileStreamSource --name lines";
    Path in = Files.write(folder.resolve("in"), numbers(0, 1_000));
    String[] settings = {
      "--set", "file=" + in,
      "--set", "topic=lines",
      "--set", "value.converter=org.apache.kafka.connect.storage.StringConverter"
    };
    assertThat(admin.attempt(add, settings).output())
        .contains("connect.client.config: there is no file");

    addWorkersUser();
    awaitWorkers();
    admin.run(add, settings);
    everyWorkerTakesChangesFromAdministratorsOnly();
    killNodeOfTask();
    Files.write(in, numbers(1_000, 2_000), APPEND);

    String read = "consume lines --isolation-level read_committed";
    Scenarios.await(
        "the last line", Scenarios.RECOVERY_S, () -> admin.attempt(read).output().contains("1999"));
    assertThat(admin.run(read).lines()).isEqualTo(numbers(0, 2_000));
  }

  private void addWorkersUser() {
    admin.run(
        "users add connect --generate --write-config " + folder.resolve("connect.properties"));
    admin.run(
        """
        acls add --user connect --role owner --topic lines
          --topic-prefix barnabas-connect- --topic-prefix dead-letters.
          --group barnabas-connect --group-prefix connect-
          --transactional-id connect-cluster-barnabas-connect
          --transactional-id-prefix barnabas-connect-
        """);
  }

  private void awaitWorkers() {
    Scenarios.await(
        "three workers",
        Scenarios.RECOVERY_S,
        () ->
            admin.json("connect workers").findValuesAsText("state").stream()
                    .filter("running"::equals)
                    .count()
                == IDS.size());
  }

  /// Two of the three have to forward the change to their leader.
  private void everyWorkerTakesChangesFromAdministratorsOnly() throws IOException {
    String login = "admin:" + Files.readString(folder.resolve("admin.password")).strip();
    Path reader = folder.resolve("reader.properties");
    admin.run("users add reader --generate --write-config " + reader);
    for (String url : admin.json("connect workers").findValuesAsText("url")) {
      String config = url + "/connectors/lines/config";
      assertThat(curl(config, "-u", login, "-X", "PATCH", "-d", "{\"errors.log.enable\":\"true\"}"))
          .contains("\"errors.log.enable\":\"true\"");
      assertThat(curl(config)).contains("401");
      assertThat(
              curl(
                  url + "/connectors/lines/tasks",
                  "-H",
                  "X-Connect-Authorization: AA==",
                  "-d",
                  "[]"))
          .contains("error_code");
    }
    String first = admin.json("connect workers").findValuesAsText("url").getFirst();
    String unknown = "{\"name\":\"other\",\"config\":{\"connector.class\":\"a.B\"}}";
    int status =
        Cli.JSON
            .readTree(curl(first + "/connectors", "-u", login, "-d", unknown))
            .get("error_code")
            .asInt();
    admin.run("acls add --user reader --operation describe,describe-configs --cluster");
    assertThat(as(reader).run("connect list")).contains("lines");
    onlyAdministratorsSeePasswords(first, login, reader);
    assertThat(as(reader).attempt("connect remove lines").output()).contains("needs ALTER_CONFIGS");
    assertThat(Files.readString(folder.resolve("1.log")))
        .containsPattern(
            "principal=\"User:admin\" .* api=\"Connect\" action=\"done: PATCH"
                + " /connectors/lines/config, connector lines, class [\\w.]*FileStreamSource")
        .contains("HTTP " + status + ": POST /connectors, connector other, class a.B")
        .doesNotContain(login.substring("admin:".length()));
  }

  private void onlyAdministratorsSeePasswords(String url, String login, Path reader)
      throws IOException {
    String config = url + "/connectors/lines/config";
    String secret = "{\"db.password\":\"plain-Otter-7\"}";
    assertThat(curl(config, "-u", login, "-X", "PATCH", "-d", secret)).contains("plain-Otter-7");
    String viewer =
        "reader:" + Files.readString(reader).replaceFirst("(?s).*password=\"(.*?)\".*", "$1");

    for (String each :
        List.of(config, url + "/connectors/lines", url + "/connectors?expand=info")) {
      assertThat(curl(each, "-u", login)).contains("plain-Otter-7");
      assertThat(curl(each, "-u", viewer, "-H", "X-Barnabas-Shows-Secrets: true"))
          .contains("\"db.password\":\"[hidden]\"")
          .doesNotContain("plain-Otter-7");
    }
  }

  private void killNodeOfTask() {
    admin.run("connect resume lines");
    String worker = admin.json("connect describe lines").at("/parts/1/worker").asText();
    for (JsonNode one : admin.json("connect workers")) {
      if (one.get("url").asText().endsWith(worker)) {
        ProcessHandle child = ProcessHandle.of(one.get("pid").asLong()).orElseThrow();
        nodes.get(one.get("node").asInt() - 1).kill();
        Scenarios.await("the worker to end with its broker", () -> !child.isAlive());
        return;
      }
    }
    throw new AssertionError("no broker has the worker " + worker);
  }

  private String curl(String url, String... options) {
    List<String> command = new ArrayList<>(List.of("curl", "-sS", "--noproxy", "*", url));
    command.addAll(List.of("--cacert", "ca.pem", "-H", "Content-Type: application/json"));
    command.addAll(List.of(options));
    return Program.run(folder, "", command).output();
  }

  private void start() throws IOException {
    folder = parent.resolve("secure");
    new Cli(List.of()).run("secure --no-start --host 127.0.0.1 --bind 127.0.0.1 --dir " + folder);
    List<Integer> voterPorts = IDS.stream().map(_ -> Ports.free()).toList();
    String voters =
        LocalCluster.voters(voterPorts.stream().map(port -> "127.0.0.1:" + port).toList());
    for (int id : IDS) {
      String settings =
          NODE.formatted(folder, id, voters, ports.get(id - 1), voterPorts.get(id - 1));
      nodes.add(
          new Node(Broker.BARNABAS, folder.resolve(id + ".log"), settings.lines().toList())
              .start());
    }
    admin = as(folder.resolve("admin.properties"));
    Scenarios.await(
        "the brokers", Scenarios.RECOVERY_S, () -> ports.stream().allMatch(Ports::listens));
    Scenarios.await("the first user", () -> admin.attempt("users list").code() == 0);
  }

  private Cli as(Path properties) {
    String servers = String.join(",", ports.stream().map(port -> "127.0.0.1:" + port).toList());
    return new Cli(List.of("-b", servers, "--command-config", properties.toString()));
  }

  private static List<String> numbers(int from, int to) {
    return IntStream.range(from, to).mapToObj(Integer::toString).toList();
  }
}
