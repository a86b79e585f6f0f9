package barnabas.host.node;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.auth.PasswordLogin;
import barnabas.auth.PlainServer;
import barnabas.host.config.ServerSettings;
import barnabas.host.config.StartRefused;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.security.pki.Authority;
import barnabas.security.pki.Identity;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Dynamic TLS and SASL configs on the listeners of one node of a cluster, which is not started.
@Tag("slow")
class StoredSecurityTest {
  private static final ConfigCatalogue CATALOGUE = ConfigCatalogue.load();
  private static final Authority OLD = Authority.create("CN=authority");
  private static final Identity NODE = OLD.issue("CN=node", "127.0.0.1");
  private static final Authority NEW = Authority.create("CN=new");
  private static final Identity RENEWED = NEW.issue("CN=renewed", "127.0.0.1");
  private static final String LOGIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required"
          + " username=\"node\" password=\"%1$s\" user_node=\"%1$s\" user_%2$s=\"secret\";";

  private final ServerSettings settings;
  private final LiveSecurity security;

  StoredSecurityTest() throws StartRefused {
    var keys = new TreeMap<String, String>();
    keys.put("ssl.truststore.type", "PEM");
    keys.put("ssl.truststore.certificates", OLD.identity().certificatePem());
    keys.put("ssl.keystore.key", NODE.keyPem());
    keys.put("ssl.keystore.certificate.chain", NODE.certificatePem());
    keys.put("node.id", "1");
    keys.put("ssl.allow.dn.changes", "true");
    keys.put("controller.quorum.voters", "1@127.0.0.1:1,2@127.0.0.1:2,3@127.0.0.1:3");
    keys.put("listeners", "BROKERS://127.0.0.1:4,VOTERS://127.0.0.1:1");
    keys.put("listener.security.protocol.map", "BROKERS:SASL_SSL,VOTERS:SASL_SSL");
    keys.put("controller.listener.names", "VOTERS");
    keys.put("sasl.enabled.mechanisms", "PLAIN");
    keys.put("sasl.jaas.config", LOGIN.formatted("old", "alice"));
    keys.put("metrics.listener", "https://127.0.0.1:5");
    settings = ServerSettings.checked(keys, CATALOGUE);
    security = new LiveSecurity(settings, CATALOGUE);
  }

  @Test
  void aStartAppliesAChangeOfTheAuthorityThatWasMadeInSteps() {
    Map<String, String> stored = new HashMap<>(trustingBoth("brokers"));
    stored.putAll(renewed("brokers"));
    assertThat(check(Map.of(), stored)).contains("would not trust CN=renewed");

    assertThat(applyAtStart(stored)).isEmpty();

    assertThat(settings.listeners().getFirst().tls().subject()).isEqualTo("CN=renewed");
  }

  @Test
  void theControllerListenerKeepsWhatTheFileNeedsForTheNextStart() {
    Map<String, String> first = trustingBoth("voters");
    assertThat(check(Map.of(), first)).isEmpty();
    assertThat(applyAtStart(first)).isEmpty();
    Map<String, String> second = new HashMap<>(first);
    second.putAll(renewed("voters"));

    assertThat(check(first, second)).contains("settings of its file", "CN=renewed");
    assertThat(check(Map.of(), login("voters", "new", "alice"))).contains("settings of its file");
    assertThat(check(Map.of(), login("voters", "old", "bob"))).isEmpty();
    assertThat(check(Map.of(), login("brokers", "new", "alice"))).isEmpty();
  }

  @Test
  void aRemovedUserIsGoneFromMetricsTooAndOtherFaultsDoNotKeepIt() {
    Map<String, String> stored = new HashMap<>(login("brokers", "old", "bob"));
    stored.put("listener.name.brokers.ssl.keystore.key", "/absent");
    stored.put("listener.name.voters.plain.sasl.jaas.config", "${env:ABSENT}");

    assertThat(applyAtStart(stored)).contains("BROKERS", "VOTERS");

    var metrics =
        (PasswordLogin) settings.metricsListener().security().sessions().offer("PLAIN").mechanism();
    var users = (PlainServer) metrics.listener().offer("PLAIN").mechanism();
    assertThat(users.passwords()).containsOnlyKeys("node", "bob");
  }

  private static Map<String, String> trustingBoth(String listener) {
    return Map.of(
        "listener.name." + listener + ".ssl.truststore.certificates",
        OLD.identity().certificatePem() + NEW.identity().certificatePem());
  }

  private static Map<String, String> renewed(String listener) {
    String prefix = "listener.name." + listener + ".ssl.keystore.";
    return Map.of(
        prefix + "key", RENEWED.keyPem(), prefix + "certificate.chain", RENEWED.certificatePem());
  }

  private static Map<String, String> login(String listener, String password, String user) {
    return Map.of(
        "listener.name." + listener + ".plain.sasl.jaas.config", LOGIN.formatted(password, user));
  }

  private String check(Map<String, String> before, Map<String, String> after) {
    var fault = new CompletableFuture<String>();
    security.check(before, after, fault::complete);
    return fault.join();
  }

  private String applyAtStart(Map<String, String> stored) {
    var fault = new CompletableFuture<String>();
    security.applyAtStart(stored, fault::complete);
    return fault.join();
  }
}
