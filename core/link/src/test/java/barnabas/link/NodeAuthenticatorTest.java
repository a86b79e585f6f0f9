package barnabas.link;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.auth.Audit;
import barnabas.auth.ClientExchange;
import barnabas.auth.ClientMechanism;
import barnabas.auth.ListenerSecurity;
import barnabas.auth.PlainClient;
import barnabas.auth.PlainServer;
import barnabas.auth.Principal;
import barnabas.auth.PrincipalRules;
import barnabas.auth.Scram;
import barnabas.auth.ScramClient;
import barnabas.auth.ScramServer;
import barnabas.auth.ScramUsers;
import barnabas.auth.Secret;
import barnabas.auth.SecurityProtocol;
import barnabas.auth.ServerMechanism;
import barnabas.auth.UserIdentity;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimWorld;
import barnabas.world.Certificate;
import barnabas.world.ConnectionHandler;
import barnabas.world.Network;
import barnabas.world.Outcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeAuthenticatorTest {
  private static final Peer TWO = new Peer(2, new Network.Address("two", 9093));
  private static final Secret PASSWORD = Secret.of("correct horse");
  private static final ScramClient NODE = new ScramClient(Scram.SHA_256, "node", PASSWORD);
  private static final PlainClient ALICE = new PlainClient("alice", PASSWORD);
  private static final PlainClient BOB = new PlainClient("bob", PASSWORD);
  private static final ListenerSecurity SASL =
      security(
          SecurityProtocol.SASL_PLAINTEXT,
          new ScramServer(Scram.SHA_256),
          new PlainServer(Map.of("alice", PASSWORD, "bob", PASSWORD)));

  private final SimWorld world = new SimWorld(1);
  private final SimNode server = world.node("two");
  private final Links two = new Links(server.loop("loop"), server.network(), 2);
  private final Rights rights = new Rights();
  private final List<String> heard = new ArrayList<>();
  private final List<String> audited = new ArrayList<>();

  @Test
  void aNodeKnowsItsOwnUserWithoutMetadata() {
    listen(SASL, NODE);

    assertThat(dial(NODE).isOpen()).isTrue();
    assertThat(audited).singleElement().asString().contains("User:node");
  }

  @Test
  void alsoWherePlainIsCheckedAgainstScramUsers() {
    listen(security(SecurityProtocol.SASL_PLAINTEXT, new PlainServer(Map.of())), ALICE);

    assertThat(dial(ALICE).isOpen()).isTrue();
    assertThat(dial(BOB).isOpen()).isFalse();
  }

  @Test
  void aWrongPasswordIsAuditedAtOnceAndAnsweredLater() {
    listen(SASL, NODE);

    dial(new ScramClient(Scram.SHA_256, "node", Secret.of("guess")));

    assertThat(audited).singleElement().asString().contains("wrong password");
    assertThat(heard).isEmpty();
    assertThat(refusal()).endsWith("invalid credentials for SCRAM-SHA-256");
  }

  @Test
  void aUserIsANodeOnlyAsASuperUser() {
    rights.superUser = "bob";
    listen(SASL, NODE);

    assertThat(dial(BOB).isOpen()).isTrue();
    assertThat(dial(ALICE).isOpen()).isFalse();
    assertThat(refusal()).contains("User:alice may not act as a node");
  }

  @Test
  void aLinkThatRestsOnAnAclEndsWithIt() {
    rights.withAcl = "alice";
    listen(SASL, NODE);
    Link link = dial(ALICE);
    world.runFor(3 * AcceptedLogin.REVIEW_MS);
    assertThat(link.isOpen()).isTrue();

    rights.withAcl = null;
    world.runFor(AcceptedLogin.REVIEW_MS);

    assertThat(link.isOpen()).isFalse();
  }

  @Test
  void whoSkipsTheLoginHearsOnlyThatOneIsNeeded() {
    listen(SASL, NODE);

    dial(null);

    assertThat(refusal())
        .isEqualTo("this listener requires authentication; its protocol is SASL_PLAINTEXT");
  }

  @Test
  void aNodeWithAnotherMechanismHearsWhichThereAre() {
    listen(SASL, NODE);

    dial(new ScramClient(Scram.SHA_512, "node", PASSWORD));

    assertThat(refusal()).endsWith("[SCRAM-SHA-256, PLAIN]");
  }

  @Test
  void aNodeThatLogsInDoesNotFallBackToAPlainLink() {
    listen(two::accept);

    assertThat(dial(NODE).isOpen()).isFalse();
    assertThat(refusal()).contains("does not use authentication");
  }

  @Test
  void thePrincipalOfATokenIsFoundOnceItsProviderAnswers() {
    ClientExchange down = (_, then) -> then.accept(new ClientExchange.Failed("down", true));
    listen(SASL, new Opaque(context -> heard.isEmpty() ? down : ALICE.begin(context)));
    assertThat(dial(ALICE).isOpen()).isFalse();

    world.runFor(3_000);

    assertThat(dial(ALICE).isOpen()).isTrue();
    assertThat(dial(BOB).isOpen()).isFalse();
  }

  @Test
  void anonymousClientsDoNotGetAroundAnAuthorizer() {
    listen(ListenerSecurity.PLAINTEXT, null);
    assertThat(dial(null).isOpen()).isFalse();
    assertThat(refusal()).startsWith("User:ANONYMOUS may not");

    rights.superUser = "ANONYMOUS";

    assertThat(dial(null).isOpen()).isTrue();
  }

  @Test
  void onlyACertificateWithTheNodesOwnSubjectIsANodes() {
    NodeAuthenticator named = gate(security(SecurityProtocol.SSL), null, "CN=node");
    NodeAuthenticator unnamed = gate(security(SecurityProtocol.SSL), null, "");

    assertThat(named.isNodeBySettings(Principal.user("CN=node"))).isTrue();
    assertThat(named.isNodeBySettings(Principal.user("CN=alice"))).isFalse();
    assertThat(named.isNodeBySettings(Principal.ANONYMOUS)).isFalse();
    assertThat(unnamed.isNodeBySettings(Principal.user(""))).isFalse();
  }

  @Test
  void silentConnectionsAreBoundedAndKeepNoNodeOut() {
    listen(SASL, NODE);
    for (int i = 0; i < NodeAuthenticator.LOGINS_MAX + 3; i++) {
      dial(new Opaque(_ -> (_, _) -> {}));
    }

    assertThat(heard).hasSize(3);
    assertThat(dial(NODE).isOpen()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "CN=vote-1, VOTE-1.kafka.svc, false, true",
    "'', vote-1.kafka.svc, false, true",
    "CN=web, *.kafka.svc, false, false",
    "CN=vote-1, fd00:0:0:0:0:0:0:1, false, true",
    "CN=vote-1, vote-1.kafka.svc, true, false",
    "CN=alice, alice.kafka.svc, false, false",
    "CN=alice, *.svc, false, false",
    "CN=alice, *.0.0.1, false, false"
  })
  void aCertificateForANodesHostAdmitsUnlessAnAuthorizerDenies(
      String subject, String host, boolean authorizes, boolean admitted) {
    rights.authorizes = authorizes;
    NodeAuthenticator gate = gate(security(SecurityProtocol.SSL), null, "CN=vote-2");

    var certificate = new Certificate(subject, List.of(), List.of(host));

    assertThat(
            gate.isNodeByPermission(
                UserIdentity.withoutGroups(Principal.user(subject)), certificate, "one"))
        .isEqualTo(admitted);
  }

  @ParameterizedTest
  @CsvSource({
    "localhost, 10.0.0.9, false",
    "::1, 10.0.0.9, false",
    "localhost, 127.0.0.1, true",
    "::1, 0:0:0:0:0:0:0:1, true"
  })
  void aLoopbackNameCountsOnlyFromThisMachine(String name, String from, boolean admitted) {
    rights.authorizes = false;
    NodeAuthenticator gate = gate(security(SecurityProtocol.SSL), null, "CN=vote-2");

    var certificate = new Certificate("CN=alice", List.of(), List.of(name));

    assertThat(
            gate.isNodeByPermission(
                UserIdentity.withoutGroups(Principal.user("CN=alice")), certificate, from))
        .isEqualTo(admitted);
  }

  @Test
  void theEmptyPrincipalAloneIsNoNodeEvenIfItIsListed() {
    rights.superUser = "";
    rights.withAcl = "";
    NodeAuthenticator gate = gate(security(SecurityProtocol.SSL), null, "");

    assertThat(gate.isNodeBySettings(Principal.user(""))).isFalse();
    assertThat(
            gate.isNodeByPermission(
                UserIdentity.withoutGroups(Principal.user("")), new Certificate(""), "one"))
        .isFalse();
  }

  @Test
  void aDeadPeerIsStillKnownByItsPort() {
    listen(SASL, NODE);

    server.kill();

    assertThat(dial(NODE).wasRefused()).isTrue();
  }

  private static ListenerSecurity security(SecurityProtocol protocol, ServerMechanism... offered) {
    return new ListenerSecurity(
        protocol,
        Stream.of(offered).map(each -> new ListenerSecurity.EnabledMechanism(each, 0)).toList(),
        PrincipalRules.DEFAULT,
        ListenerSecurity.Limits.DEFAULT);
  }

  private NodeAuthenticator gate(ListenerSecurity security, ClientMechanism own, String subject) {
    return new NodeAuthenticator(
        two,
        new NodeAuthenticator.Listener(
            "NODES",
            security,
            new DialCredentials(
                null, own, () -> subject == null ? null : new Certificate(subject))),
        rights,
        new Audit(two.loop(), server.meter(), event -> audited.add(event.toString())),
        new ClientMechanism.Context(two.loop(), server.work(), server.randomness(), "two"));
  }

  private void listen(ListenerSecurity security, ClientMechanism own) {
    listen(gate(security, own, null)::accept);
  }

  private void listen(Supplier<ConnectionHandler> handlers) {
    two.serve(Service.QUORUM, () -> (_, _) -> {});
    server
        .network()
        .listen(
            two.loop(),
            TWO.address(),
            List.of(two.loop()),
            _ -> handlers.get(),
            Outcome.of(_ -> {}, cause -> heard.add(cause.getMessage())));
  }

  private Link dial(ClientMechanism login) {
    SimNode machine = world.node("one");
    Links one = new Links(machine.loop("loop"), machine.network(), 1);
    Map<String, DialCredentials> dialling =
        Map.of("NODES", new DialCredentials(null, login, () -> null));
    one.secure(new Connector(dialling, "NODES", machine.work(), machine.randomness()));
    List<Link> made = new ArrayList<>();
    one.loop().post(() -> made.add(one.dial(TWO, Service.QUORUM, new Hearing())));
    world.runFor(50);
    return made.getFirst();
  }

  private String refusal() {
    world.runFor(ListenerSecurity.Limits.DEFAULT.failureDelayMs());
    return heard.getLast();
  }

  /// A mechanism whose settings don't show the user, as with tokens and tickets.
  private record Opaque(Function<Context, ClientExchange> exchanges) implements ClientMechanism {
    @Override
    public String name() {
      return PlainServer.NAME;
    }

    @Override
    public ClientExchange begin(Context context) {
      return exchanges.apply(context);
    }
  }

  private static final class Rights implements NodeTrust {
    private String superUser;
    private String withAcl;
    private boolean authorizes = true;

    @Override
    public ScramUsers users() {
      return ScramUsers.none();
    }

    @Override
    public boolean isSuperUser(Principal principal) {
      return principal.name().equals(superUser);
    }

    @Override
    public boolean hasAcl(Principal principal, String host) {
      return principal.name().equals(withAcl);
    }

    @Override
    public boolean allowsClusterAction(UserIdentity user, String host) {
      return !authorizes || isSuperUser(user.principal()) || hasAcl(user.principal(), host);
    }

    @Override
    public List<String> nodeHosts() {
      return List.of("vote-1.kafka.svc", "10.0.0.1", "fd00::1", "::1", "localhost");
    }

    @Override
    public boolean refusesByDefault() {
      return true;
    }
  }

  private final class Hearing implements LinkHandler {
    @Override
    public void received(Link link, ByteBuffer message) {
      heard.add("a message");
    }

    @Override
    public void closed(Link link, String reason) {
      heard.add(reason);
    }
  }
}
