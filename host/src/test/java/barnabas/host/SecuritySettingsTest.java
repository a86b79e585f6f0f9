package barnabas.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.host.config.ClusterRole;
import barnabas.host.config.CommandLine;
import barnabas.host.config.GivenSettings;
import barnabas.host.config.ListenerSetting;
import barnabas.host.config.ServerSettings;
import barnabas.host.config.StartRefused;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.security.tls.TlsNetwork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which security settings are safe, and the messages for the others. No sockets are opened.
class SecuritySettingsTest {
  private static final ConfigCatalogue CATALOGUE = ConfigCatalogue.load();
  private static final String SAFE =
      """
      listeners=SASL_SSL://0.0.0.0:9092 advertised.host.name=broker super.users=User:admin
      sasl.enabled.mechanisms=SCRAM-SHA-512
      authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
      """;
  private static final String CLUSTER =
      """
      node.id=1 controller.quorum.voters=1@127.0.0.1:1,2@127.0.0.2:1,3@127.0.0.3:1
      controller.listener.names=QUORUM,OLD security.inter.broker.protocol=SASL_SSL
      listeners=SASL_SSL://:9092,OUT://:9094,OLD://127.0.0.1:2,QUORUM://:1
      listener.security.protocol.map=SASL_SSL:SASL_SSL,OUT:SASL_SSL,QUORUM:SSL,OLD:PLAINTEXT
      listener.name.quorum.ssl.client.auth=required
      listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=\
      org.apache.kafka.common.security.scram.ScramLoginModule~required~username=a~password=hunter2;
      """;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "metrics.listener=https://0.0.0.0:9404",
        "sasl.oauthbearer.jwks.endpoint.url=http://[::1]:8080/certs",
        "listeners=SSL://:9092 ssl.client.auth=required sasl.enabled.mechanisms=",
        CLUSTER
      })
  void safeSettingsNeedNoLeaveAndCauseNoWarning(String change) throws StartRefused {
    assertThat(settings(change).warnings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          listeners=SASL_PLAINTEXT://:9092 | without encryption
          listeners=SSL://:9092 ssl.client.auth=requested | without authentication
          listeners=SSL://:9092 ssl.client.auth=required ssl.truststore.certificates= | and a trust store
          metrics.listener=0.0.0.0:9404 | an https:// prefix
          metrics.listener=https://1 listener.name.metrics.ssl.client.auth=requested ssl.truststore.certificates= | need ssl.truststore.location
          sasl.enabled.mechanisms= | sasl.enabled.mechanisms is not set
          sasl.enabled.mechanisms=SCRAM | use SCRAM-SHA-256
          ssl.keystore.key= ssl.keystore.certificate.chain= | the listener SASL_SSL: ssl.keystore.location
          listener.name.sasl_ssl.ssl.client.auth=true | Invalid value true
          authorizer.class.name=com.example.Rules | no plug-ins
          sasl.oauthbearer.jwks.endpoint.url=HTTP://keys.example/certs | allow.insecure.public.listener=true
          listener.name.sasl_ssl.sasl.oauthbearer.jwks.endpoint.url=http://10.0.0.1:80 | use https
          principal.builder.class=com.example.Names | no plug-ins
          listener.name.sasl_ssl.scram-sha-512.sasl.server.callback.handler.class=a.B | no plug-ins
          ssl.key.password=${env:NO_SUCH_VARIABLE} | is not set
          CLUSTER listener.security.protocol.map=SASL_SSL:SASL_SSL,OUT:SASL_SSL | no security protocol for the listener QUORUM
          CLUSTER inter.broker.listener.name=OUT | set listener.name.out.scram-sha-512.sasl.jaas.config=
          CLUSTER sasl.mechanism.inter.broker.protocol=PLAIN | must be one of
          CLUSTER listeners=SASL_SSL://:9092,QUORUM://:1,OLD://:2 | OLD://:2 would be open
          """)
  void aMistakeIsRefusedWithItsCause(String change, String cause) {
    assertThatThrownBy(() -> settings(change))
        .isInstanceOf(StartRefused.class)
        .hasMessageContaining(cause);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          authorizer.class.name= | has full access
          super.users= | no user can create the first ACL
          super.users=User:a,User:b | which matches no principal
          super.users=User:CN=a,emailAddress=b | which is User:CN=a,1.2.840.113549.1.9.1=#160162
          super.users=admin | which matches no principal
          ssl.client.auth=required | set listener.name.sasl_ssl.ssl.client.auth
          listener.name.sasl.ssl.ssl.client.auth=required | no such listener
          listener.name.sasl_ssl.scram.sha.512.sasl.jaas.config=x | no such listener or mechanism
          listener.name.sasl_ssl.ssl.clientauth=required | unknown key
          listeners=SASL_PLAINTEXT://127.0.0.1:1 | no listener has TLS
          CLUSTER controller.listener.names=OLD,QUORUM listeners=SASL_SSL://:2,OLD://127.0.0.1:1 | User:ANONYMOUS on OLD
          initial.users.file=none | no users are created
          """)
  void whatIsProbablyNotMeantCausesAWarning(String change, String message) throws StartRefused {
    assertThat(settings(change).warnings()).singleElement().asString().contains(message);
  }

  @Test
  void aNodeCanDialEachListenerThatItHasALoginFor() throws StartRefused {
    ServerSettings settings = settings(CLUSTER);

    ClusterRole place = settings.membership().cluster();
    assertThat(place.controllerListeners())
        .map(ListenerSetting::name)
        .containsExactly("QUORUM", "OLD");
    assertThat(place.dialling()).containsOnlyKeys("QUORUM", "OLD", "SASL_SSL");
    assertThat(place.dialling().get("SASL_SSL").login().name()).isEqualTo("SCRAM-SHA-512");
    assertThat(settings.toString()).doesNotContain("hunter2", "PRIVATE KEY");
  }

  @Test
  void theHeapLimitsTlsConnectionsUnlessTheOperatorInsists() throws StartRefused {
    var values = new TreeMap<String, String>();

    ServerSettings.limitTlsConnections(
        values, 400L * TlsNetwork.CONNECTION_BYTES, new ArrayList<>());

    assertThat(values).containsEntry("max.connections", "100");
    assertThat(settings("max.connections=2000000000").warnings())
        .anyMatch(line -> line.contains("raise -Xmx"));
  }

  @Test
  void aLocalClusterDoesNotTurnASecuredListenerIntoAPlainOne() {
    assertThatThrownBy(
            () -> LocalClusterPlan.of(3, given("listeners=SASL_SSL://127.0.0.1:1"), CATALOGUE))
        .hasMessageContaining("requires a PLAINTEXT listener");
  }

  @Test
  void aPastedKeyIsRefusedBeforeItsLinesAreTakenForSettings(@TempDir Path folder) throws Exception {
    Path file =
        Files.writeString(folder.resolve("a"), "ssl.keystore.key=" + Certificates.NODE.keyPem());

    assertThatThrownBy(() -> merged(file.toString()))
        .hasMessageContaining("line 1: a value in PEM needs");
  }

  @Test
  void aPasswordOnTheCommandLineIsRefusedAndAReferenceIsNot() throws StartRefused {
    assertThatThrownBy(() -> merged("--override=listener.name.OUT.ssl.key.password=hunter2"))
        .isInstanceOf(StartRefused.class)
        .hasMessageContaining("list of processes")
        .hasMessageNotContaining("hunter2");
    assertThat(merged("--override=ssl.key.password=${env:A}").warnings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "log.dirs=/a, /tmp/kraft-logs",
        "log.dir=/var/tmp",
        "sql.dir=//tmp/sql",
        "remote.log.storage.url=file:///tmp/store",
        "iceberg.warehouse=/tmp/lake"
      })
  void aServiceWithAPrivateTmpKeepsNoDataThere(String setting) throws StartRefused {
    var service = Map.of("BARNABAS_PRIVATE_TMP", "true");
    CommandLine temporary = CommandLine.parse(List.of("--override", setting));
    CommandLine lasting = CommandLine.parse(List.of("--override", setting.replace("tmp", "tmpl")));

    assertThatThrownBy(() -> GivenSettings.merged(temporary, service, CATALOGUE))
        .hasMessageContaining("when the service stops");
    assertThat(GivenSettings.merged(lasting, service, CATALOGUE).warnings()).isEmpty();
    assertThat(GivenSettings.merged(temporary, Map.of(), CATALOGUE).warnings()).isEmpty();
  }

  private static GivenSettings merged(String... arguments) throws StartRefused {
    return GivenSettings.merged(CommandLine.parse(List.of(arguments)), Map.of(), CATALOGUE);
  }

  private static ServerSettings settings(String change) throws StartRefused {
    return ServerSettings.checked(given(change), CATALOGUE);
  }

  /// A key without a value is taken out, and `~` is a blank within a value.
  private static GivenSettings given(String change) {
    var given = new TreeMap<>(Certificates.KEY);
    given.putAll(Certificates.TRUST);
    for (String pair : (SAFE + change.replace("CLUSTER", CLUSTER)).strip().split("\\s+", -1)) {
      String[] parts = pair.split("=", 2);
      given.compute(parts[0], (_, _) -> parts[1].isEmpty() ? null : parts[1].replace('~', ' '));
    }
    return GivenSettings.of(given);
  }
}
