package barnabas.security.kerberos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.auth.ClientExchange.Failed;
import barnabas.auth.ClientMechanism;
import barnabas.auth.Principal;
import barnabas.auth.ServerExchange;
import barnabas.auth.ServerExchange.Accepted;
import barnabas.auth.ServerExchange.Refused;
import barnabas.auth.ServerExchange.Unavailable;
import barnabas.auth.ServerMechanism;
import barnabas.security.provider.Conversation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kerby.kerberos.kerb.KrbException;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Both ends, with Apache Kerby as the KDC on loopback.
class KerberosTest {
  private static final String BROKER = "kafka/localhost@EXAMPLE.COM";
  private static final String OTHER_BROKER = "kafka/other@EXAMPLE.COM";
  private static final String ALICE = "alice@EXAMPLE.COM";
  private static final String GONE = "gone@EXAMPLE.COM";

  @TempDir static Path folder;

  @AutoClose("stop")
  private static SimpleKdcServer kdc;

  private final Conversation loop = new Conversation();
  private final ServerMechanism server = Kerberos.server(Map.of(), jaas(BROKER));

  @BeforeAll
  static void startKdc() throws IOException, KrbException {
    kdc = new SimpleKdcServer();
    kdc.setWorkDir(folder.toFile());
    kdc.setKdcHost("127.0.0.1");
    kdc.setAllowUdp(false);
    try (var free = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      kdc.setKdcTcpPort(free.getLocalPort());
    }
    kdc.init();
    kdc.start();
    kdc.createAndExportPrincipals(
        folder.resolve("keytab").toFile(),
        BROKER,
        OTHER_BROKER,
        "web/localhost@EXAMPLE.COM",
        ALICE,
        GONE);
    kdc.deletePrincipal(GONE);
  }

  @Test
  void aTicketLogsInAndItsReplayDoesNot() {
    var accepted = (Accepted) loop.logIn(client(ALICE, "kafka"), server);
    var replayed = (Unavailable) loop.ask(server, loop.firstToken);

    assertThat(accepted.principal()).isEqualTo(Principal.user("alice"));
    assertThat(replayed.reason()).contains("replay");
  }

  @Test
  void aTicketForAnotherPrincipalOfTheKeytabIsRefused() {
    assertThat(loop.logIn(client(ALICE, "web"), server)).isInstanceOf(Refused.class);
    assertThat(loop.logIn(client(ALICE, "kafka"), Kerberos.server(Map.of(), jaas(OTHER_BROKER))))
        .isInstanceOf(Refused.class);
  }

  @Test
  void aPrincipalWithoutARuleIsRefused() {
    ServerMechanism forServices =
        Kerberos.server(Map.of(LocalNames.KEY, "RULE:[2:$1]"), jaas(BROKER));

    var refused = (Refused) loop.logIn(client(ALICE, "kafka"), forServices);

    assertThat(refused.user()).isEqualTo(ALICE);
    assertThat(refused.reason()).contains(LocalNames.KEY);
  }

  @Test
  void aServerWithoutTheKeyIsNotBelieved() {
    var impostor =
        new ServerMechanism() {
          @Override
          public String name() {
            return Kerberos.NAME;
          }

          @Override
          public ServerExchange begin(Context context) {
            return (_, then) ->
                then.accept(new Accepted(Principal.ANONYMOUS, new byte[0], Accepted.NEVER));
          }
        };

    assertThat(loop.logIn(client(ALICE, "kafka"), impostor)).isInstanceOf(Failed.class);
  }

  @ParameterizedTest
  @CsvSource({
    GONE + ", kafka, Client not found",
    ALICE + ", none, none/localhost: Server not found"
  })
  void whatTheKdcDeniesIsFinal(String principal, String service, String reason) {
    var failed = (Failed) loop.logIn(client(principal, service), server);

    assertThat(failed.reason()).contains(reason);
    assertThat(failed.retriable()).isFalse();
  }

  @Test
  void aKeytabWithoutThePrincipalIsRefusedBeforeAnyLogin() {
    assertThatThrownBy(() -> Kerberos.server(Map.of(), jaas("kafka/x@EXAMPLE.COM")))
        .hasMessageContaining("has no usable key of kafka/x@EXAMPLE.COM");
  }

  private static ClientMechanism client(String principal, String service) {
    return Kerberos.client(Map.of("sasl.kerberos.service.name", service), jaas(principal));
  }

  private static Map<String, String> jaas(String principal) {
    return Map.of(
        "useKeyTab",
        "true",
        "keyTab",
        folder.resolve("keytab").toString(),
        "principal",
        principal,
        "refreshKrb5Config",
        "true");
  }
}
