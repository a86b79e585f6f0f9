package barnabas.broker;

import static barnabas.broker.SaslNodes.ALICE;
import static barnabas.broker.SaslNodes.PENCIL;
import static barnabas.broker.SaslNodes.SALT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.auth.InitialUser;
import barnabas.auth.ListenerSecurity;
import barnabas.auth.PlainClient;
import barnabas.auth.PlainServer;
import barnabas.auth.PrincipalRules;
import barnabas.auth.Scram;
import barnabas.auth.ScramClient;
import barnabas.auth.SecurityProtocol;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.Users;
import barnabas.wire.AlterUserScramCredentialsRequest;
import barnabas.wire.AlterUserScramCredentialsRequest.ScramCredentialDeletion;
import barnabas.wire.AlterUserScramCredentialsRequest.ScramCredentialUpsertion;
import barnabas.wire.AlterUserScramCredentialsResponse;
import barnabas.wire.DescribeUserScramCredentialsRequest;
import barnabas.wire.DescribeUserScramCredentialsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.MetadataRequest;
import barnabas.wire.SaslAuthenticateResponse;
import barnabas.wire.SaslHandshakeResponse;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// SCRAM users from their creation to their deletion (KIP-554).
class ScramUsersTest {
  private static final ScramCredentialUpsertion CAROL =
      new ScramCredentialUpsertion(
          "carol",
          (byte) 1,
          4096,
          ByteBuffer.wrap(SALT),
          ByteBuffer.wrap(Scram.SHA_256.saltedPassword(PENCIL, SALT, 4096)),
          List.of());

  @Test
  void aUserWhoIsCreatedThroughOneBrokerCanLogInAtTheOthersAtOnce() {
    var cluster = new SaslNodes(3, 0, Map.of());
    int follower = cluster.nodes.controller() % 3 + 1;
    int lagging = follower % 3 + 1;
    cluster.nodes.machine(lagging).delayConnections(100, 300);

    assertThat(alter(cluster.nodes.caller(follower), List.of(CAROL))).containsExactly("carol NONE");

    var carol = new ScramClient(Scram.SHA_256, "carol", PENCIL);
    assertThat(cluster.logIn(cluster.nodes.outsideCaller(lagging), carol).errorCode()).isZero();
    assertThat(saltOfNobody(cluster, follower)).isEqualTo(saltOfNobody(cluster, lagging));
  }

  @ParameterizedTest
  @CsvSource({"SCRAM, removed", "SCRAM, changed", "PLAIN, removed", "PLAIN, changed"})
  void aUsersConnectionsCloseWithItsPassword(String mechanism, String change) {
    var cluster = new SaslNodes(3, 0, Map.of());
    cluster.nodes.createTopic("t", 1);
    Caller alice = cluster.nodes.outsideCaller(cluster.nodes.state("t", 0).leader());
    cluster.logIn(alice, mechanism.equals("PLAIN") ? new PlainClient("alice", PENCIL) : ALICE);
    Caller bob = cluster.caller();
    cluster.logIn(bob, SaslNodes.BOB);
    alice.send(OneNode.fetch("t", 0, 0).withMaxWaitMs(60_000).withMinBytes(1), 12);
    cluster.world.runFor(100);

    if (change.equals("removed")) {
      alter(bob, List.of(), "alice");
    } else {
      alter(bob, List.of(CAROL.withName("alice").withSaltedPassword(ByteBuffer.allocate(32))));
    }
    cluster.nodes.produce("t", 0, "later");

    cluster.assertShutOut(alice);
    SaslNodes.assertServed(bob);
  }

  @Test
  void aUserWhoRemovesItsOwnPasswordGetsThatAnswerAndNoOther() {
    var broker = new SaslNodes(1, 0, Map.of());
    Caller alice = broker.caller();
    broker.logIn(alice, ALICE);

    assertThat(alter(alice, List.of(), "alice")).containsExactly("alice NONE");
    alice.send(MetadataRequest.DEFAULT, 12);

    broker.assertShutOut(alice);
  }

  @Test
  void aConnectionClosesWhenItsUserLeavesTheJaasSettings() {
    var users = new AtomicReference<>(Map.of("dave", PENCIL, "erin", PENCIL));
    var security =
        new ListenerSecurity(
            SecurityProtocol.SASL_PLAINTEXT,
            () -> List.of(new ListenerSecurity.EnabledMechanism(new PlainServer(users.get()), 0)),
            PrincipalRules.DEFAULT,
            ListenerSecurity.Limits.DEFAULT);
    var broker = new SaslNodes(1, security, Map.of());
    Caller dave = broker.caller();
    Caller erin = broker.caller();
    broker.logIn(dave, new PlainClient("dave", PENCIL));
    broker.logIn(erin, new PlainClient("erin", PENCIL));

    users.set(Map.of("erin", PENCIL));
    broker.world.runFor(5_000);

    broker.assertShutOut(dave);
    SaslNodes.assertServed(erin);
  }

  /// As librdkafka sends it.
  @Test
  void anAuditedRequestMayEndInASurplusByte() {
    var broker = new SaslNodes(1, 0, Map.of());
    Caller alice = broker.caller();
    broker.logIn(alice, ALICE);
    var request = AlterUserScramCredentialsRequest.DEFAULT.withUpsertions(List.of(CAROL));
    ByteBuffer exact = Caller.frame(request, 0, 77);
    ByteBuffer longer = ByteBuffer.allocate(exact.remaining() + 1).put(exact).clear();

    alice.sendBytes(longer.putInt(0, longer.remaining() - Integer.BYTES));
    alice.await(request.apiKey(), 0, 77);

    var carol = new ScramClient(Scram.SHA_256, "carol", PENCIL);
    assertThat(broker.logIn(broker.caller(), carol).errorCode()).isZero();
  }

  @Test
  void initialUsersThatWereDeletedDoNotComeBack() {
    var broker = new SaslNodes(1, 0, Map.of());
    String salt = saltOfNobody(broker, 1);
    alter(broker.nodes.caller(1), List.of(), "alice", "bob");

    broker.nodes.stop(1);
    broker.nodes.start(1);

    assertThat(described(broker)).isEmpty();
    assertThat(broker.logIn(broker.caller(), ALICE).errorCode()).isNotZero();
    assertThat(saltOfNobody(broker, 1)).isEqualTo(salt);
  }

  @Test
  void initialUsersThatDifferFromTheStoredOnesAreNamedWithTheCommands() {
    var broker = new SaslNodes(1, 0, Map.of());
    alter(broker.nodes.caller(1), List.of(CAROL.withName("o'$(x)")));
    Users stored = broker.nodes.image().users();
    var same = InitialUser.parse("SCRAM-SHA-256=[name=alice,password=pencil]");
    var otherMechanism = InitialUser.parse("SCRAM-SHA-512=[name=alice,password=pencil]");
    var changed =
        InitialUser.parse(
            "SCRAM-SHA-256=[name=alice,password=hidden]\nSCRAM-SHA-256=[name=carl,password=hidden]");

    assertThat(InitialUsers.differences(same, stored, false)).isEmpty();
    assertThat(InitialUsers.differences(otherMechanism, stored, false)).hasSize(1);
    assertThat(InitialUsers.differences(changed, stored, true))
        .noneMatch(line -> line.contains("hidden"))
        .map(line -> line.substring(line.indexOf("run: ")))
        .containsExactly(
            "run: barnabas users password alice",
            "run: barnabas users add carl",
            "run: barnabas users remove bob; barnabas users remove 'o'\\''$(x)'");
  }

  @Test
  void eachUserIsChangedWhollyOrNotAtAll() {
    var broker = new SaslNodes(1, 0, Map.of());
    var strong = CAROL.withMechanism((byte) 2).withSaltedPassword(ByteBuffer.allocate(64));
    var upsertions =
        List.of(
            CAROL,
            strong.withIterations(16_384),
            CAROL.withName(""),
            strong.withName("bob"),
            CAROL.withName("few"),
            strong.withName("few").withIterations(4095),
            CAROL.withName("many").withIterations(16_385),
            CAROL.withName("odd"),
            CAROL.withName("odd").withMechanism((byte) 3),
            CAROL.withName("short").withSaltedPassword(ByteBuffer.allocate(0)),
            CAROL.withName("twice"),
            CAROL.withName("twice"),
            CAROL.withName("unsalted").withSalt(ByteBuffer.allocate(0)));

    assertThat(alter(broker.nodes.caller(1), upsertions, "alice", "bob", "nobody"))
        .containsExactly(
            " UNACCEPTABLE_CREDENTIAL",
            "alice NONE",
            "bob DUPLICATE_RESOURCE",
            "carol NONE",
            "few UNACCEPTABLE_CREDENTIAL",
            "many UNACCEPTABLE_CREDENTIAL",
            "nobody RESOURCE_NOT_FOUND",
            "odd UNSUPPORTED_SASL_MECHANISM",
            "short UNACCEPTABLE_CREDENTIAL",
            "twice DUPLICATE_RESOURCE",
            "unsalted UNACCEPTABLE_CREDENTIAL");
    assertThat(described(broker)).containsExactly("bob [4096]", "carol [4096, 16384]");
  }

  @Test
  void noUserIsStoredThatAnEarlierReleaseWouldHaveToRead() {
    var broker = new SaslNodes(1, 0, Map.of(Features.LEVEL_MAX_KEY, "2"));

    assertThat(alter(broker.nodes.caller(1), List.of(CAROL)))
        .containsExactly("carol UNSUPPORTED_VERSION");
    assertThat(broker.nodes.image().users().hasBegun()).isFalse();
  }

  private static List<String> alter(
      Caller caller, List<ScramCredentialUpsertion> upsertions, String... deleted) {
    var deletions =
        Arrays.stream(deleted)
            .map(user -> new ScramCredentialDeletion(user, (byte) 1, List.of()))
            .toList();
    var request = new AlterUserScramCredentialsRequest(deletions, upsertions, List.of());
    return caller.call(request, AlterUserScramCredentialsResponse.class).results().stream()
        .map(result -> result.user() + " " + ErrorCode.of(result.errorCode()))
        .toList();
  }

  private static List<String> described(SaslNodes broker) {
    Caller caller = broker.nodes.caller(1);
    var answer =
        caller.call(
            DescribeUserScramCredentialsRequest.DEFAULT,
            DescribeUserScramCredentialsResponse.class);
    return answer.results().stream()
        .map(
            each ->
                each.user()
                    + " "
                    + each.credentialInfos().stream().map(info -> info.iterations()).toList())
        .toList();
  }

  private static String saltOfNobody(SaslNodes cluster, int id) {
    Caller caller = cluster.nodes.outsideCaller(id);
    caller.call(SaslNodes.handshake(ALICE.name()), SaslHandshakeResponse.class);
    var answer = caller.call(SaslNodes.token("n,,n=nobody,r=a"), SaslAuthenticateResponse.class);
    return UTF_8.decode(answer.authBytes()).toString().split(",", -1)[1];
  }
}
