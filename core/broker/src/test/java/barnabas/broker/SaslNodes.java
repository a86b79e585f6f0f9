package barnabas.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.auth.Bytes;
import barnabas.auth.ClientExchange;
import barnabas.auth.ClientMechanism;
import barnabas.auth.InitialUser;
import barnabas.auth.ListenerSecurity;
import barnabas.auth.PlainServer;
import barnabas.auth.PrincipalRules;
import barnabas.auth.Scram;
import barnabas.auth.ScramClient;
import barnabas.auth.ScramCredential;
import barnabas.auth.ScramServer;
import barnabas.auth.Secret;
import barnabas.auth.SecurityProtocol;
import barnabas.auth.ServerMechanism;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.MetadataRequest;
import barnabas.wire.MetadataResponse;
import barnabas.wire.SaslAuthenticateRequest;
import barnabas.wire.SaslAuthenticateResponse;
import barnabas.wire.SaslHandshakeRequest;
import barnabas.wire.SaslHandshakeResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A cluster whose client listener requires SASL, with the initial users alice and bob.
final class SaslNodes {
  static final Secret PENCIL = Secret.of("pencil");
  static final byte[] SALT = "salt".getBytes(UTF_8);
  static final ScramClient ALICE = new ScramClient(Scram.SHA_256, "alice", PENCIL);
  static final ScramClient BOB = new ScramClient(Scram.SHA_256, "bob", PENCIL);

  final SimWorld world = new SimWorld(1);
  final Nodes nodes;

  /// @param more mechanisms beside SCRAM-SHA-256 and PLAIN
  SaslNodes(int count, long reauthMs, Map<String, String> settings, ServerMechanism... more) {
    this(count, security(reauthMs, more), settings);
  }

  SaslNodes(int count, ListenerSecurity security, Map<String, String> settings) {
    ScramCredential credential = ALICE.credential(SALT, 4096);
    List<InitialUser> users =
        List.of(
            new InitialUser.Salted("alice", credential), new InitialUser.Salted("bob", credential));
    nodes = new Nodes(world, count, count, settings, security, users);
  }

  private static ListenerSecurity security(long reauthMs, ServerMechanism... more) {
    List<ServerMechanism> mechanisms =
        new ArrayList<>(List.of(new ScramServer(Scram.SHA_256), new PlainServer(Map.of())));
    mechanisms.addAll(List.of(more));
    return new ListenerSecurity(
        SecurityProtocol.SASL_PLAINTEXT,
        mechanisms.stream()
            .map(each -> new ListenerSecurity.EnabledMechanism(each, reauthMs))
            .toList(),
        PrincipalRules.DEFAULT,
        ListenerSecurity.Limits.DEFAULT);
  }

  Caller caller() {
    return nodes.outsideCaller(1);
  }

  static SaslHandshakeRequest handshake(String mechanism) {
    return SaslHandshakeRequest.DEFAULT.withMechanism(mechanism);
  }

  static SaslAuthenticateRequest token(String text) {
    return SaslAuthenticateRequest.DEFAULT.withAuthBytes(UTF_8.encode(text));
  }

  /// The last answer of a login.
  SaslAuthenticateResponse logIn(Caller caller, ClientMechanism mechanism) {
    assertThat(caller.call(handshake(mechanism.name()), SaslHandshakeResponse.class).errorCode())
        .isZero();
    ClientExchange client = begin(mechanism);
    SaslAuthenticateResponse answer = SaslAuthenticateResponse.DEFAULT;
    while (answer.errorCode() == 0
        && step(client, answer.authBytes()) instanceof ClientExchange.Send send) {
      answer = caller.call(token(new String(send.token(), UTF_8)), SaslAuthenticateResponse.class);
    }
    return answer;
  }

  ClientExchange begin(ClientMechanism mechanism) {
    SimNode machine = world.node("client");
    return mechanism.begin(
        new ClientMechanism.Context(
            machine.loop("caller"), machine.work(), machine.randomness(), "node"));
  }

  ClientExchange.Step step(ClientExchange client, ByteBuffer challenge) {
    List<ClientExchange.Step> steps = new ArrayList<>();
    client.evaluate(Bytes.copy(challenge), steps::add);
    nodes.await("the client's step", () -> !steps.isEmpty());
    assertThat(steps.getFirst()).isNotInstanceOf(ClientExchange.Failed.class);
    return steps.getFirst();
  }

  long failures() {
    return nodes.machine(1).meter().value("login_failures", "listener", "OUTSIDE");
  }

  static void assertServed(Caller caller) {
    assertThat(caller.call(MetadataRequest.DEFAULT, MetadataResponse.class).brokers()).isNotEmpty();
  }

  /// The connection ends at once, without a further answer.
  void assertShutOut(Caller caller) {
    world.runFor(500);
    assertThat(caller.isClosed()).isTrue();
    assertThat(caller.hasFrame()).isFalse();
  }
}
