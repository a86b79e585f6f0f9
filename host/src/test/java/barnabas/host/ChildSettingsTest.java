package barnabas.host;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.auth.PasswordLogin;
import barnabas.auth.PlainServer;
import barnabas.host.config.GivenSettings;
import barnabas.host.config.ListenerSetting;
import barnabas.host.config.ServerSettings;
import barnabas.host.config.StartRefused;
import barnabas.host.node.ChildSettings;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.security.ServerSecurity;
import barnabas.world.Certificate;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ChildSettingsTest {
  private final Map<String, String> values =
      new TreeMap<>(
          Map.of(
              "listeners", "OUTSIDE://0.0.0.0:32400,INSIDE://0.0.0.0:32401",
              "advertised.listeners", "OUTSIDE://outside.invalid:32400,INSIDE://localhost:32401",
              "listener.security.protocol.map", "OUTSIDE:PLAINTEXT,INSIDE:PLAINTEXT",
              "inter.broker.listener.name", "INSIDE",
              "allow.insecure.public.listener", "true"));

  @Test
  void childrenUseTheInterBrokerListener() throws Exception {
    var connect = new ConnectSettings(settings());

    assertThat(connect.worker()).containsEntry("bootstrap.servers", "localhost:32401");
    assertThat(connect.rest().advertised().host()).isEqualTo("localhost");
  }

  @Test
  void childrenOfASingleNodeUseThePlaintextListenerIfItIsNearer() throws Exception {
    values.remove("inter.broker.listener.name");
    values.put("listeners", "OUTSIDE://0.0.0.0:32400,PLAINTEXT://0.0.0.0:32401");
    values.put("listener.security.protocol.map", "OUTSIDE:PLAINTEXT,PLAINTEXT:PLAINTEXT");

    assertThat(bootstrap("localhost:1", "localhost:32401")).isEqualTo("localhost:32401");
    assertThat(bootstrap("192.0.2.200:32400", "localhost:32401")).isEqualTo("localhost:32401");
    assertThat(new ConnectSettings(settings()).rest().advertised().host()).isEqualTo("localhost");
    assertThat(bootstrap("localhost:1", "192.0.2.200:32401")).isEqualTo("192.0.2.200:32401");

    assertThat(bootstrap("localhost:32400", "localhost:1")).isEqualTo("localhost:32400");
    assertThat(bootstrap("192.0.2.200:32400", "localhost:1")).isEqualTo("192.0.2.200:32400");
    assertThat(bootstrap("localhost:32400", "192.0.2.200:32401")).isEqualTo("localhost:32400");
  }

  @Test
  void aToolGetsTheHostOfItsListener() throws Exception {
    ListenerSetting rest = new ConnectSettings(settings()).rest();

    assertThat(rest.addressFor("OUTSIDE", "http://localhost:8083"))
        .isEqualTo("http://outside.invalid:8083");
    assertThat(rest.addressFor("INSIDE", "[::1]:5488")).isEqualTo("localhost:5488");
    assertThat(rest.addressFor("INSIDE", "")).isEmpty();
  }

  @Test
  void anEndpointOnAnAddressOfItsOwnHasThatHostForAll() throws Exception {
    values.put("connect.listener", "127.0.0.2:32402");

    assertThat(new ConnectSettings(settings()).rest().hosts().values()).containsOnly("127.0.0.2");
  }

  @Test
  void aHostIsUsedOnlyIfTheCertificateIsValidForIt() throws Exception {
    values.putAll(Certificates.KEY);
    values.put("listener.security.protocol.map", "OUTSIDE:SSL,INSIDE:PLAINTEXT");
    String withoutCertificate = new ConnectSettings(settings()).rest().advertised().host();

    values.put("advertised.listeners", "OUTSIDE://outside.invalid:32400,INSIDE://127.0.0.1:32401");

    assertThat(withoutCertificate).isEqualTo("outside.invalid");
    assertThat(new ConnectSettings(settings()).rest().advertised().host()).isEqualTo("127.0.0.1");
  }

  @Test
  void anEndpointWithItsOwnKeyTrustsAndMapsCertificatesAsTheFirstListenerDoes() throws Exception {
    values.put("listener.security.protocol.map", "OUTSIDE:SSL,INSIDE:PLAINTEXT");
    values.put("listener.name.outside.ssl.client.auth", "required");
    values.put("listener.name.outside.ssl.principal.mapping.rules", "RULE:^CN=(.*)$/$1/");
    Certificates.TRUST.forEach((key, value) -> values.put("listener.name.outside." + key, value));
    Certificates.KEY.forEach((key, value) -> values.put("listener.name.outside." + key, value));
    Certificates.KEY.forEach((key, value) -> values.put("listener.name.connect." + key, value));

    ServerSecurity security = new ConnectSettings(settings()).rest().security();

    assertThat(security.hasTrustStore()).isTrue();
    assertThat(security.sessions().principalRules().principal(new Certificate("CN=alice")))
        .hasToString("User:alice");

    values.put("listener.name.connect.ssl.truststore.location", "own.p12");
    assertThat(settings().withTlsOfFirst("CONNECT"))
        .doesNotContainKey("listener.name.connect.ssl.truststore.type");
  }

  @Test
  void anEndpointDoesNotTakeTheUsersOfAPrivateInterBrokerListener() throws Exception {
    values.putAll(Certificates.KEY);
    values.put("listener.security.protocol.map", "OUTSIDE:SSL,INSIDE:SASL_PLAINTEXT");
    values.put("listener.name.inside.sasl.enabled.mechanisms", "PLAIN");
    values.put(
        "listener.name.inside.plain.sasl.jaas.config",
        "org.apache.kafka.common.security.plain.PlainLoginModule required"
            + " username=\"node\" password=\"secret\" user_node=\"secret\";");

    ServerSecurity security = new ConnectSettings(settings()).rest().security();

    var login = (PasswordLogin) security.sessions().offer("PLAIN").mechanism();
    assertThat(login.listener().offer("PLAIN").mechanism()).isEqualTo(new PlainServer(Map.of()));
  }

  @Test
  void aLoginThatTheFirstListenerLacksIsExplained() throws Exception {
    assertThat(settings().loginNotice("sql.listener")).isEmpty();

    values.putAll(Certificates.KEY);
    values.putAll(Certificates.TRUST);
    values.put("listener.security.protocol.map", "OUTSIDE:PLAINTEXT,INSIDE:SSL");
    values.put("ssl.client.auth", "required");

    assertThat(settings().loginNotice("sql.listener").orElseThrow())
        .contains("SCRAM user, since the listener INSIDE authenticates", "barnabas users add NAME");
  }

  private String bootstrap(String outside, String plaintext) throws Exception {
    values.put("advertised.listeners", "OUTSIDE://" + outside + ",PLAINTEXT://" + plaintext);
    return new ConnectSettings(settings()).worker().get("bootstrap.servers");
  }

  private ChildSettings settings() throws StartRefused {
    var given = new TreeMap<>(values);
    return new ChildSettings(
        ServerSettings.checked(given, ConfigCatalogue.load()), GivenSettings.of(given), List::of);
  }
}
