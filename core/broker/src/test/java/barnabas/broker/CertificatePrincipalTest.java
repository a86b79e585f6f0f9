package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.auth.ListenerSecurity;
import barnabas.auth.Principal;
import barnabas.auth.PrincipalRules;
import barnabas.auth.SecurityProtocol;
import barnabas.broker.session.Session;
import barnabas.broker.shard.Shard;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.Payload;
import barnabas.world.Certificate;
import barnabas.world.Connection;
import barnabas.world.Network;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests how a session's principal is derived from a verified TLS client certificate.
class CertificatePrincipalTest {
  private final List<String> closed = new ArrayList<>();

  @ParameterizedTest
  @CsvSource({"CN=Alice, alice, 0", ", ANONYMOUS, 0", "O=Other, ANONYMOUS, 1"})
  void theRulesNameItOrItIsShutOut(String subject, String name, int closings) {
    var security =
        new ListenerSecurity(
            SecurityProtocol.SSL,
            List.of(),
            PrincipalRules.parse("RULE:CN=(.*)/$1/L"),
            ListenerSecurity.Limits.DEFAULT);

    Session session =
        open(new Nodes(new SimWorld(1), 1, 1, Map.of(), security, List.of()), subject);

    assertThat(session.principal()).isEqualTo(Principal.user(name));
    assertThat(closed).hasSize(closings);
  }

  @Test
  void aConnectionClosesWhenItsCertificateExpires() {
    var security =
        new ListenerSecurity(
            SecurityProtocol.SSL,
            List.of(),
            PrincipalRules.DEFAULT,
            ListenerSecurity.Limits.DEFAULT);
    var nodes = new Nodes(new SimWorld(1), 1, 1, Map.of(), security, List.of());
    open(
        nodes,
        new Certificate("CN=Alice", List.of(), List.of(), nodes.machine(1).wallMs() + 20_000));
    assertThat(closed).isEmpty();

    nodes.world.runFor(15_000);

    assertThat(closed).containsExactly("its certificate has expired");
  }

  @Test
  void aCertificateDoesNotReplaceALogin() {
    Session session = open(new SaslNodes(1, 0, Map.of()).nodes, "CN=Alice");

    assertThat(session.principal()).isEqualTo(Principal.ANONYMOUS);
    assertThat(closed).containsExactly("not authenticated within 10000 ms");
  }

  private Session open(Nodes nodes, String subject) {
    return open(nodes, subject == null ? null : new Certificate(subject));
  }

  private Session open(Nodes nodes, Certificate certificate) {
    Shard shard = nodes.node(1).shards().getFirst();
    Session session = new Session(nodes.node(1).services().listenerContexts(shard).getLast());
    var address = new Network.Address("client", 1);
    shard.loop().post(() -> session.opened(new Silent(address, address, certificate, 0, closed)));
    nodes.world.runFor(11_000);
    return session;
  }

  /// A connection on which nothing comes after the handshake.
  private record Silent(
      Network.Address remote,
      Network.Address local,
      Certificate peerCertificate,
      long queuedBytes,
      List<String> closed)
      implements Connection {
    @Override
    public void send(List<? extends Payload> payloads) {
      throw new AssertionError("nothing was asked");
    }

    @Override
    public void pauseReading() {}

    @Override
    public void resumeReading() {}

    @Override
    public void close(String reason) {
      closed.add(reason);
    }
  }
}
