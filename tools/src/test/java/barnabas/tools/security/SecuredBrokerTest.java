package barnabas.tools.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.application.Cluster;
import barnabas.application.Received;
import barnabas.security.pki.Authority;
import barnabas.security.pki.CertificateRequest;
import barnabas.security.pki.Identity;
import barnabas.tools.Broker;
import barnabas.tools.CommandResult;
import barnabas.tools.connection.PropertiesFile;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The broker that `secure` sets up, used by the tools and by the Java client.
@Tag("slow")
class SecuredBrokerTest {

  @TempDir static Path temporary;
  private static Path folder;
  private static Path admin;
  @AutoClose private static Broker broker;
  private static String printed;

  @BeforeAll
  static void start() throws Exception {
    folder = temporary.resolve("my keys");
    admin = folder.resolve("admin.properties");
    printed = String.join("\n", secure("--bind 127.0.0.1").done());
    var settings = PropertiesFile.read(folder.resolve("server.properties"));
    settings.remove("advertised.listeners");
    settings.put("listeners", "SASL_SSL://127.0.0.1:0");
    settings.put("offsets.topic.num.partitions", "1");
    broker = new Broker(folder, settings);
  }

  @Test
  void secretsAreNotPrintedAndOnlyTheOwnerReadsThem() throws IOException {
    assertThat(printed).contains("kafkajs", "kcat -F '").doesNotContain(text("admin.password"));
    assertThat(text("server.properties")).doesNotContain(text("admin.password"));
    for (String name :
        List.of(
            "",
            "ca.key",
            "nodes/broker.pem",
            "initial-users",
            "admin.password",
            "admin.properties",
            "admin.librdkafka.conf")) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve(name))))
          .as(name)
          .endsWith("------");
    }
  }

  @Test
  void aSecondRunKeepsEverythingAndARenewalOnlyChangesTheKey() throws IOException {
    String lasting = text("ca.pem") + text("admin.properties") + text("server.properties");
    Identity before = Identity.read(folder.resolve("nodes/broker.pem"));

    secure("--bind 127.0.0.1").done();
    Identity kept = Identity.read(folder.resolve("nodes/broker.pem"));
    secure("renew --days 800").done();
    Identity renewed = Identity.read(folder.resolve("nodes/broker.pem"));

    assertThat(kept).isEqualTo(before);
    assertThat(renewed.hosts()).isEqualTo(before.hosts());
    assertThat(renewed.expires()).isAfter(before.expires().plus(Duration.ofDays(69)));
    assertThat(text("ca.pem") + text("admin.properties") + text("server.properties"))
        .isEqualTo(lasting);
    assertThat(secure("--port 909").refused()).contains("has listeners=");
  }

  @Test
  void aLaterRunRenewsWithTheFormerLifetimeAndOnlyWhatItsAuthorityHasIssued() throws IOException {
    String command = "secure --bind 127.0.0.1 --dir=" + temporary.resolve("brief");
    Path file = temporary.resolve("brief/nodes/broker.pem");
    CommandResult.of("", words(command, "--days=20")).done();

    CommandResult.of("", words(command, "--no-start")).done();
    Identity renewed = Identity.read(file);
    Identity foreign =
        Authority.create("CN=other").issue(CertificateRequest.of("CN=x").withDays(9));
    foreign.write(file);
    CommandResult.of("", words(command, "--no-start")).done();
    String refusal = CommandResult.of("", words(command, "--host=127.0.0.1")).refused();

    assertThat(renewed.expires()).isBefore(Instant.now().plus(Duration.ofDays(20)));
    assertThat(refusal).contains("was not issued by this authority");
    assertThat(Identity.read(file)).isEqualTo(foreign);
  }

  @Test
  void aSecondCertificateForOneNameReportsTheReplacement() {
    for (String subcommand : List.of("node n --host n.example", "client billing")) {
      String[] command = words("secure " + subcommand, "--dir=" + temporary.resolve("twice"));

      CommandResult first = CommandResult.of("", command);
      CommandResult second = CommandResult.of("", command);

      assertThat(List.of(first.code(), second.code())).containsOnly(0);
      assertThat(first.err()).doesNotContain("replaced");
      assertThat(second.err()).contains("replaced", "stay valid");
    }
  }

  @Test
  void aUserCanDoWhatItIsGrantedAndNoMore() {
    Path alice = temporary.resolve("alice.properties");
    as(admin, "ü \"x\\#y\r\n", "users add alice --write-config " + alice).done();
    String grant = "acls add --user alice --role producer,consumer --topic orders --group billing";

    assertThat(administer(grant + " --dry-run").done()).endsWith("6 ACLs would be added");
    assertThat(as(alice, "one\n", "produce orders").refused()).contains("lacks a permission");
    assertThat(administer(grant).done()).endsWith("6 ACLs added");
    as(alice, "two\n", "produce orders").done();

    assertThat(as(alice, "", "consume orders --group billing").done()).containsExactly("two");
    administer("acls add --user alice --role consumer --group mailers").done();
    administer("queues set mailers").done();
    assertThat(as(alice, "", "consume orders --queue mailers").done()).containsExactly("two");
    assertThat(as(alice, "", "consume secrets").refused()).contains("TOPIC_AUTHORIZATION_FAILED");
    assertThat(as(alice, "", "users list").refused()).contains("CLUSTER_AUTHORIZATION_FAILED");
    administer("users remove alice").done();
    assertThat(as(alice, "", "topics list").refused()).contains("authentication failed");
  }

  @Test
  void refusalsAreExplainedAndDenialsAreRemovedOnlyOnRequest() {
    administer("acls add --user bob --role owner --topic-prefix shop-").done();
    administer("acls add --user bob --deny --operation Read --topic shop-pay --host 10.0.0.0/8")
        .done();

    CommandResult check =
        administer("acls check --user bob --operation read --topic shop-pay --host 10.1.2.3");
    List<String> who = administer("acls who --topic shop-pay --operation read").done();
    administer("acls remove --user bob").done();

    assertThat(check.code()).isOne();
    assertThat(check.out()).contains("an ACL denies it");
    assertThat(who.stream().skip(1).map(line -> line.replaceAll(" +", " ")))
        .containsExactly(
            "TOPIC shop-pay User:admin * [READ]",
            "TOPIC shop-pay User:bob * [READ]",
            "TOPIC shop-pay User:bob 10.0.0.0/8 []");
    assertThat(administer("acls list --user bob --json").out())
        .contains("\"permission\":\"DENY\"")
        .doesNotContain("ALLOW");
  }

  @Test
  void noNodeIsDrainedOrStoppedByWhoCanNotSeeEveryTopic() {
    Path ops = temporary.resolve("ops.properties");
    administer("users add ops --generate --write-config " + ops).done();
    administer("acls add --user ops --role viewer --cluster").done();
    assertThat(as(ops, "", "cluster drain 1").refused()).contains("may hide topics");

    administer("acls add --user ops --role viewer --topic *").done();
    as(ops, "", "cluster fill").done();

    administer("acls add --user ops --deny --role owner --topic-prefix pay").done();
    assertThat(as(ops, "", "cluster restart").refused()).contains("may hide topics");
  }

  @Test
  void aUsersPropertiesKeepTheirReadersAndGetTheMechanismInUse() throws IOException {
    Path file = temporary.resolve("rotated.properties");
    String options = " rotated --generate --write-config " + file;
    administer("users add" + options).done();
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));

    administer("users password" + options + " -X sasl.mechanism=scram-sha-256").done();

    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-r-----");
    assertThat(PropertiesFile.read(file)).containsEntry("sasl.mechanism", "SCRAM-SHA-256");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SCRAM-SHA-256", "SCRAM-SHA-512"})
  void aUserWhoChangesItsOwnPasswordKeepsNoOldOne(String mechanism) {
    Path file = temporary.resolve(mechanism);
    String user = "own-" + mechanism;
    administer(
            "users add %s --generate --write-config %s -X sasl.mechanism=%s"
                .formatted(user, file, mechanism))
        .done();
    administer("acls add --user %s --cluster --operation all".formatted(user)).done();

    as(file, "", "users password %s --generate --write-config %s".formatted(user, file)).done();

    as(file, "", "users list -X sasl.mechanism=SCRAM-SHA-256").done();
    as(file, "", "users list -X sasl.mechanism=SCRAM-SHA-512").done();
    assertThat(as(file, "", "users remove --force " + user).refused()).contains("--keep-acls");
    as(file, "", "users remove --force --keep-acls " + user).done();
    assertThat(administer("users list").out()).doesNotContain(user);
  }

  @Test
  void theAdministratorIsNotLostByAccident() {
    assertThat(administer("users remove admin").refused()).contains("lock yourself out");
    assertThat(administer("users add admin --generate").refused()).contains("already exists");
  }

  @Test
  void aMovedFolderGetsNewSettingsAndKeepsTheAdministratorsLaterPassword() throws IOException {
    Path before = temporary.resolve("before");
    Path after = temporary.resolve("after");
    CommandResult.of("", "secure", "--bind=127.0.0.1", "--port=1", "--dir=" + before).done();
    String first = Files.readString(before.resolve("admin.password"));
    List<String> clients = List.of("admin.properties", "admin.librdkafka.conf");
    for (String name : clients) {
      Path file = before.resolve(name);
      Files.writeString(file, Files.readString(file).replace(first, "later-one"));
    }
    Files.move(before, after);

    String advice = CommandResult.of("", "secure", "--dir=" + after).refused();
    Files.delete(after.resolve("server.properties"));
    CommandResult.of("", "secure", "--bind=127.0.0.1", "--port=2", "--dir=" + after).done();

    for (String name : clients) {
      assertThat(Files.readString(after.resolve(name)))
          .contains("later-one", "=127.0.0.1:2\n", after.resolve("ca.pem").toString());
    }
    assertThat(advice).contains("if the folder was moved, delete server.properties");
  }

  @Test
  void aUsersFileIsReplacedOnlyByThatOfTheSameUser() throws IOException {
    Path file = Files.createFile(temporary.resolve("carol.properties"));
    administer("users add carol --generate --write-config " + file).done();
    administer("users password carol --generate --write-config " + file).done();

    CommandResult slip = administer("users add dave --generate --write-config " + file);

    assertThat(slip.refused()).contains("is not the file of dave");
    assertThat(administer("users list").out()).doesNotContain("dave");
    as(file, "", "topics list").done();
  }

  @Test
  void noAclIsAddedThatCouldApplyToNothing() {
    String deny = "acls add --dry-run --deny --operation read ";

    assertThat(administer(deny + "--user eve --topic a,b").misused()).contains("repeat the option");
    administer(deny + "--user eve --topic-prefix a,b").misused();
    assertThat(administer(deny + "--user eve,bob --topic a").misused()).contains("give one name");
    administer(deny + "--user user:eve --topic a").misused();
    administer(deny + "--user CN=eve,O=shop --user User:a,b --topic-prefix . --group a,b").done();
  }

  @Test
  void aMissingFileOrFolderIsNamedInWords() {
    Path missing = temporary.resolve("missing");

    assertThat(administer("users add eve --password-file " + missing).refused())
        .endsWith("there is no file or folder " + missing);
    assertThat(administer("users add eve --generate --write-config " + missing + "/eve").refused())
        .endsWith("there is no file or folder " + missing);
  }

  @Test
  void wrongSettingsAreNamed() {
    assertThat(broker.run("topics", "list").refused()).contains("speaks TLS", "--command-config");
    assertThat(administer("topics list -X security.protocol=SSL").refused())
        .contains("requires SASL authentication");
    assertThat(broker.run("topics", "list", "-X", "security.protocol=SSL").refused())
        .contains("TLS failed");
    assertThat(as(folder.resolve("admin.librdkafka.conf"), "", "topics list").err())
        .contains("ssl.ca.location is a setting of librdkafka");
  }

  @Test
  void clientsAreNotToldANameThatLeadsOnlyToLoopback() throws IOException {
    var local = InetAddress.getByAddress("box", new byte[] {127, 0, 1, 1});
    var known = InetAddress.getByAddress("box", new byte[] {10, 0, 0, 7});

    assertThat(BrokerOptions.ownNames(local, List.of("10.0.0.7")))
        .containsExactly("10.0.0.7", "box");
    assertThat(BrokerOptions.ownNames(known, List.of("10.0.0.7")))
        .containsExactly("box", "10.0.0.7");
  }

  @Test
  void theJavaClientTakesTheSameProperties() {
    var settings = PropertiesFile.read(admin);
    settings.put("bootstrap.servers", broker.address);
    String wrong = settings.get("sasl.jaas.config").replace("password=\"", "password=\"x");

    try (var cluster = Cluster.of(settings);
        var producer = cluster.producer();
        var foreignPeer = cluster.producer(Map.of("sasl.jaas.config", wrong));
        var consumer =
            cluster.consumer(
                Map.of(
                    "auto.offset.reset",
                    "earliest",
                    "group.id",
                    "java",
                    "fetch.max.wait.ms",
                    "20"))) {
      producer.send("java", "hello").join();
      consumer.subscribe("java");

      assertThatThrownBy(() -> foreignPeer.send("java", "never").join())
          .hasMessageContaining("SASL_AUTHENTICATION_FAILED");
      assertThat(consumer.poll(Duration.ofSeconds(30)))
          .map(Received::text)
          .containsExactly("hello");
    }
  }

  private static CommandResult secure(String options) {
    return CommandResult.of("", words("secure " + options, "--dir=" + folder));
  }

  private static CommandResult administer(String command) {
    return as(admin, "", command);
  }

  private static CommandResult as(Path user, String input, String command) {
    return broker.input(input, words(command, "--command-config=" + user));
  }

  private static String[] words(String command, String last) {
    return Stream.concat(Stream.of(command.split(" ")), Stream.of(last)).toArray(String[]::new);
  }

  private static String text(String name) throws IOException {
    return Files.readString(folder.resolve(name));
  }
}
