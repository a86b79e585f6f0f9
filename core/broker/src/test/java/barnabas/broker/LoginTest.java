package barnabas.broker;

import static barnabas.broker.SaslNodes.ALICE;
import static barnabas.broker.SaslNodes.PENCIL;
import static barnabas.broker.SaslNodes.assertServed;
import static barnabas.broker.SaslNodes.handshake;
import static barnabas.broker.SaslNodes.token;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.auth.Bytes;
import barnabas.auth.ClientExchange;
import barnabas.auth.ClientMechanism;
import barnabas.auth.PlainClient;
import barnabas.auth.Scram;
import barnabas.auth.ScramClient;
import barnabas.auth.Secret;
import barnabas.auth.ServerExchange;
import barnabas.auth.ServerMechanism;
import barnabas.wire.ApiKey;
import barnabas.wire.ApiVersionsRequest;
import barnabas.wire.ApiVersionsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.FetchResponse;
import barnabas.wire.Frame;
import barnabas.wire.MetadataRequest;
import barnabas.wire.ProduceResponse;
import barnabas.wire.RequestHeader;
import barnabas.wire.SaslAuthenticateResponse;
import barnabas.wire.SaslHandshakeResponse;
import barnabas.wire.Writer;
import barnabas.world.Network;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests what a connection may do before it authenticates, and the outcomes of authentication.
class LoginTest {
  private final SaslNodes broker = new SaslNodes(1, 0, Map.of());
  private final Caller caller = broker.caller();

  @Test
  void aLoginLiftsTheLimitsOfSizeAndTime() {
    broker.nodes.createTopic("t", 1);

    assertThat(broker.logIn(caller, ALICE).sessionLifetimeMs()).isZero();
    broker.world.runFor(20_000);

    var large = OneNode.produce("t", 0, OneNode.batch("x".repeat(200_000)));
    assertThat(OneNode.only(caller.call(large, 9, ProduceResponse.class)).errorCode()).isZero();
    assertThat(broker.failures()).isZero();
  }

  @Test
  void noOtherApiIsServedBeforeALoginOrDuringIt() {
    List<ApiKey> keys = new ArrayList<>(List.of(ApiKey.values()));
    keys.removeAll(List.of(ApiKey.API_VERSIONS, ApiKey.SASL_HANDSHAKE, ApiKey.SASL_AUTHENTICATE));
    caller.call(handshake("PLAIN"), SaslHandshakeResponse.class);

    caller.send(MetadataRequest.DEFAULT, 12);
    broker.assertShutOut(caller);
    for (ApiKey key : keys) {
      Caller foreignPeer = broker.caller();
      Writer out = new Writer();
      short version = key.highestVersion();
      new RequestHeader(key.id(), version, 1, "").write(out, key.requestHeaderVersion(version));
      foreignPeer.sendBytes(framed(Bytes.copy(out.toBuffer())));
      broker.assertShutOut(foreignPeer);
    }

    assertThat(broker.failures()).isEqualTo(keys.size() + 1);
  }

  @Test
  void aWrongPasswordAndAnUnknownUserGetTheSameLateAnswer() {
    long beganNanos = broker.world.nanos();

    var wrong = broker.logIn(caller, new ScramClient(Scram.SHA_256, "alice", Secret.of("pen")));
    var unknown = broker.logIn(broker.caller(), new ScramClient(Scram.SHA_256, "eve", PENCIL));

    assertThat(broker.world.nanos() - beganNanos).isGreaterThan(200_000_000);
    assertThat(wrong).isEqualTo(unknown);
    assertThat(wrong.errorCode()).isEqualTo(ErrorCode.SASL_AUTHENTICATION_FAILED.code());
    broker.assertShutOut(caller);
    assertThat(broker.failures()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void whatIsSentBehindATokenWaitsForItsVerdict(boolean right) {
    broker.nodes.createTopic("t", 1);

    caller.send(handshake("PLAIN"), 1);
    caller.send(token(right ? "\0alice\0pencil" : "\0alice\0pen"), 2);
    caller.send(OneNode.produce("t", 0, OneNode.batch("early")), 9);
    broker.world.runFor(1_000);

    var read = broker.nodes.caller(1).call(OneNode.fetch("t", 0, 0), 12, FetchResponse.class);
    assertThat(OneNode.only(read).highWatermark()).isEqualTo(right ? 1 : 0);
  }

  @Test
  void aClientHearsWhichMechanismsThereAre() {
    var answer = caller.call(handshake("GSSAPI"), SaslHandshakeResponse.class);

    assertThat(answer.errorCode()).isEqualTo(ErrorCode.UNSUPPORTED_SASL_MECHANISM.code());
    assertThat(answer.mechanisms()).containsExactly("SCRAM-SHA-256", "PLAIN");
    broker.assertShutOut(caller);
  }

  @Test
  void theMechanismCanNotBeChangedMidway() {
    caller.call(handshake("SCRAM-SHA-256"), SaslHandshakeResponse.class);

    var answer = caller.call(handshake("PLAIN"), SaslHandshakeResponse.class);

    assertThat(answer.errorCode()).isEqualTo(ErrorCode.ILLEGAL_SASL_STATE.code());
    broker.assertShutOut(caller);
  }

  @Test
  void aLoginWithoutALifetimeIsTheOnlyOne() {
    broker.logIn(caller, ALICE);

    short first = caller.call(handshake("PLAIN"), SaslHandshakeResponse.class).errorCode();
    short second = caller.call(token("\0bob\0pencil"), SaslAuthenticateResponse.class).errorCode();

    assertThat(List.of(first, second)).containsOnly(ErrorCode.ILLEGAL_SASL_STATE.code());
    assertServed(caller);
  }

  @Test
  void bareTokensFollowTheFirstVersionOfTheHandshake() {
    for (ClientMechanism mechanism : List.of(ALICE, new PlainClient("bob", PENCIL))) {
      Caller old = broker.caller();
      ClientExchange client = broker.begin(mechanism);
      old.call(handshake(mechanism.name()), 0, SaslHandshakeResponse.class);

      ByteBuffer challenge = ByteBuffer.allocate(0);
      while (broker.step(client, challenge) instanceof ClientExchange.Send send) {
        old.sendBytes(framed(send.token()));
        challenge = old.awaitFrame();
      }

      assertServed(old);
    }
  }

  @Test
  void aWrongBareTokenEndsTheConnection() {
    caller.call(handshake("PLAIN"), 0, SaslHandshakeResponse.class);

    caller.sendBytes(framed(new byte[0]));

    broker.assertShutOut(caller);
    assertThat(broker.failures()).isEqualTo(1);
  }

  @Test
  void aBugThatABareTokenMeetsEndsOnlyItsConnection() {
    record Broken(String name) implements ServerMechanism {
      @Override
      public ServerExchange begin(Context context) {
        return (_, _) -> {
          throw new IllegalStateException("a planted bug");
        };
      }
    }
    var buggy = new SaslNodes(1, 0, Map.of(), new Broken("BROKEN"));
    buggy.nodes.expectsBugs = true;
    Caller old = buggy.caller();
    old.call(handshake("BROKEN"), 0, SaslHandshakeResponse.class);

    old.sendBytes(framed(new byte[1]));

    buggy.assertShutOut(old);
    assertThat(buggy.logIn(buggy.caller(), ALICE).errorCode()).isZero();
  }

  @Test
  void aStrangerHasLittleRoomFewRequestsAndTenSeconds() {
    Caller large = broker.caller();
    Caller chatty = broker.caller();

    large.sendBytes(ByteBuffer.allocate(4).putInt(0, (64 << 10) + 1));
    for (int i = 0; i < 16; i++) {
      chatty.call(ApiVersionsRequest.DEFAULT, 2, ApiVersionsResponse.class);
    }
    chatty.send(ApiVersionsRequest.DEFAULT, 2);

    broker.assertShutOut(large);
    broker.assertShutOut(chatty);
    broker.world.runFor(8_600);
    assertThat(caller.isClosed()).isFalse();
    broker.assertShutOut(caller);
  }

  @Test
  void strangersTakeNoMemoryFromOthersAndGiveTheirsBack() {
    for (int i = 0; i < 200; i++) {
      broker.caller().sendBytes(ByteBuffer.allocate(60_000).putInt(0, 64_000));
    }
    broker.world.runFor(1_000);

    assertThat(broker.nodes.node(1).shards()).allMatch(shard -> shard.buffers().takenBytes() == 0);
    broker.logIn(caller, ALICE);
    assertServed(caller);

    broker.world.runFor(10_000);
    Caller late = broker.caller();
    late.call(handshake("PLAIN"), SaslHandshakeResponse.class);
    assertThat(late.call(token("x".repeat(60_000)), SaslAuthenticateResponse.class).errorMessage())
        .contains("Invalid username or password");
  }

  @Test
  void aGuessCountsAlthoughTheClientDoesNotWaitForTheAnswer() {
    caller.call(handshake("PLAIN"), SaslHandshakeResponse.class);
    caller.send(token("\0alice\0pen"), 2);
    broker.world.runFor(20);

    broker.nodes.machine(1).resetConnections();
    broker.world.runFor(1_000);

    assertThat(broker.failures()).isEqualTo(1);
  }

  @Test
  void stalledConnectionsFromOneAddressDelayNoTokenFromAnother() {
    for (int i = 0; i < 200; i++) {
      broker.caller().sendBytes(ByteBuffer.allocate(20_000).putInt(0, 64_000));
    }
    broker.world.runFor(1_000);
    var other = new Caller(broker.world.node("other"), new Network.Address(Nodes.host(1), 9094));

    other.call(handshake("PLAIN"), SaslHandshakeResponse.class);
    other.send(token("x".repeat(2_000)), 2);
    broker.world.runFor(500);

    assertThat(other.hasFrame()).isTrue();
  }

  @Test
  void aClientIdIsCutUntilTheLogin() {
    List<Integer> lengths = new ArrayList<>();
    broker.nodes.interception =
        (_, handlers) ->
            handlers.interceptedBy(
                request -> {
                  lengths.add(request.clientId().length());
                  handlers.handle(request);
                });
    broker.nodes.machine(1).kill();
    broker.nodes.start(1);
    var wordy =
        new Caller(
            broker.world.node("client"),
            new Network.Address(Nodes.host(1), 9094),
            "x".repeat(30_000));

    broker.logIn(wordy, ALICE);
    assertServed(wordy);

    assertThat(lengths).containsExactly(103, 103, 103, 30_000);
  }

  @Test
  void aStoredPasswordDoesNotCountBeforeTheNodeHasCaughtUp() {
    Nodes nodes = new SaslNodes(2, 0, Map.of()).nodes;
    nodes.machine(1).kill();
    nodes.machine(2).kill();
    nodes.launch(1);
    nodes.world.runFor(1_000);
    assertThat(metricsForAlice(nodes)).containsExactly(HttpAccess.Verdict.UNAVAILABLE);

    nodes.start(2);
    nodes.await("node 1 serves", () -> nodes.serves(1));
    assertThat(metricsForAlice(nodes)).containsExactly(HttpAccess.Verdict.ALLOWED);
  }

  private static List<HttpAccess.Verdict> metricsForAlice(Nodes nodes) {
    Node node = nodes.node(1);
    List<HttpAccess.Verdict> verdicts = new ArrayList<>();
    new HttpAccess(node, "METRICS", node.settings().listeners().getLast().security())
        .login(
            new Network.Address("client", 1),
            Bytes.copy(token("\0alice\0pencil").authBytes()),
            false,
            (verdict, _) -> verdicts.add(verdict));
    nodes.world.runFor(500);
    return verdicts;
  }

  private static ByteBuffer framed(byte[] bytes) {
    return ByteBuffer.allocate(Frame.LENGTH_BYTES + bytes.length)
        .putInt(bytes.length)
        .put(bytes)
        .flip();
  }
}
