package barnabas.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.auth.PasswordLogin;
import barnabas.host.config.GivenSettings;
import barnabas.host.config.ListenerSetting;
import barnabas.host.config.ServerSettings;
import barnabas.host.config.StartRefused;
import barnabas.host.node.ChildSettings;
import barnabas.host.sql.SqlPlan;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.process.SqlStartup;
import barnabas.security.pki.Authority;
import barnabas.world.Certificate;
import barnabas.world.Network.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SqlSettingsTest {
  private static final String REGISTRY = "http://127.0.0.1:32401";

  @TempDir private Path folder;

  @Test
  void withoutSettingsItFollowsTheFirstListener() throws Exception {
    SqlPlan plan = plan(Map.of());

    assertThat(List.of(plan.rest().bind(), plan.postgres().bind()))
        .containsOnly(new Address("127.0.0.1", 0));
    assertThat(plan.rest().security()).isNull();
    assertThat(plan.client()).isEqualTo(Map.of("bootstrap.servers", "127.0.0.1:32400"));
    assertThat(plan.directory()).isEqualTo(folder.resolve("sql")).isDirectory();
  }

  @Test
  void neitherProtocolIsOpenedToOtherMachinesUnasked() {
    for (String key : List.of("sql.listener", "sql.postgres.listener")) {
      assertThatThrownBy(() -> plan(Map.of(key, "0.0.0.0:32401")))
          .isInstanceOf(IOException.class)
          .hasMessageContainingAll(key, ListenerSetting.ALLOW_INSECURE);
    }
  }

  @Test
  void aclsMakeClientsLogIn() throws Exception {
    SqlPlan plan =
        plan(
            Map.of(
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:ANONYMOUS"));

    assertThat(plan.hasAcls()).isTrue();
    assertThat(plan.rest().authenticates()).isTrue();
  }

  @Test
  void aToolGetsAHostThatTheServerAcceptsOnLoopback() throws Exception {
    SqlPlan plan = plan(Map.of("advertised.listeners", "PLAINTEXT://kafka.invalid:32400"));

    assertThat(plan.rest().hosts()).containsExactly(Map.entry("PLAINTEXT", "127.0.0.1"));
  }

  @Test
  void itHasTheClientCertificatesAndTheUsersOfItsListener() throws Exception {
    Authority authority = Authority.create("CN=authority");
    Path client = Files.writeString(folder.resolve("client"), "security.protocol=SASL_SSL");
    var keys = new TreeMap<String, String>();
    keys.put("listeners", "SASL_SSL://127.0.0.1:32400");
    keys.put("sql.client.config", "" + client);
    keys.put("ssl.keystore.type", "PEM");
    keys.put("ssl.keystore.location", "" + authority.identity().write(folder.resolve("key.pem")));
    keys.put("ssl.truststore.type", "PEM");
    keys.put("ssl.truststore.location", "" + authority.writeCertificate(folder.resolve("ca.pem")));
    keys.put("sasl.enabled.mechanisms", "SCRAM-SHA-512");
    keys.put("ssl.client.auth", "required");
    assertThat(plan(keys).tls()).as("KIP-684").containsEntry("ssl.client.auth", "none");

    keys.put("listener.name.sasl_ssl.ssl.client.auth", "required");
    SqlPlan plan = plan(keys);
    assertThat(plan.tls()).containsEntry("ssl.client.auth", "required");
    var login = (PasswordLogin) plan.rest().security().sessions().offer("PLAIN").mechanism();
    assertThat(login.listener().mechanismNames()).containsExactly("SCRAM-SHA-512");
    assertThat(
            plan.rest()
                .security()
                .sessions()
                .principalRules()
                .principal(new Certificate("CN=alice")))
        .isNull();

    keys.put("listener.name.sql.ssl.client.auth", "none");
    assertThat(plan(keys).tls()).containsEntry("ssl.client.auth", "none");
  }

  @Test
  void postgresCanBeOff() throws Exception {
    assertThat(plan(Map.of("sql.postgres.listener", "off")).postgres()).isNull();
  }

  @Test
  void theAddressOfAFlinkClusterCountsBeforeItsFile() throws Exception {
    Path file = Files.writeString(folder.resolve("flink"), "rest.port=1\nparallelism.default=2\n");

    SqlPlan plan = plan(Map.of("sql.flink.config", "" + file, "sql.flink.address", "flink:8081"));

    assertThat(plan.flink())
        .isEqualTo(
            Map.of("rest.address", "flink", "rest.port", "8081", "parallelism.default", "2"));
  }

  @Test
  void taskManagersReadTheBrokersClientFileUnlessFlinksSettingsNameAnother() throws Exception {
    Path client = Files.writeString(folder.resolve("client"), "");
    Path flink = Files.writeString(folder.resolve("flink"), "barnabas.client.config=/other");

    SqlPlan usual = plan(Map.of("sql.client.config", "" + client));
    SqlPlan other = plan(Map.of("sql.client.config", "" + client, "sql.flink.config", "" + flink));

    assertThat(usual.flink()).containsEntry(SqlStartup.CLIENT_FILE, "" + client);
    assertThat(other.flink()).containsEntry(SqlStartup.CLIENT_FILE, "/other");
  }

  @Test
  void aRegistrysSettingLeadsBackToItsKeyInTheFile() throws Exception {
    String passwords = "ssl.key.password=a\nschema.registry.ssl.key.password=b\n";
    Path own = Files.writeString(folder.resolve("own"), passwords);
    Path other = Files.writeString(folder.resolve("other"), passwords + "schema.registry.url=x");
    String setting = "registry:schema.registry.ssl.key.password";

    Map<String, String> ofOwn = plan(Map.of("sql.client.config", "" + own), REGISTRY).client();
    Map<String, String> ofOther = plan(Map.of("sql.client.config", "" + other), REGISTRY).client();

    assertThat(ofOwn).containsEntry(setting, "a");
    assertThat(SqlStartup.keyInFile(ofOwn, setting)).isEqualTo("ssl.key.password");
    assertThat(ofOther).containsEntry(setting, "b");
    assertThat(SqlStartup.keyInFile(ofOther, setting))
        .isEqualTo("schema.registry.ssl.key.password");
  }

  @Test
  void bothProcessesGetTheFolderOfFunctions() throws Exception {
    Path jars = folder.resolve("my functions");

    SqlPlan plan = plan(Map.of("sql.extension.dir", "" + jars, "sql.jvm.options", "-Xmx1g"));

    assertThat(plan.jvmOptions()).containsExactly("-Xmx1g", "-Dbarnabas.sql.extension.dir=" + jars);
    assertThat(plan.flinkJvmOptions()).containsExactly("-Dbarnabas.sql.extension.dir=" + jars);
  }

  @Test
  void theNodeIsNamedByItsId() {
    assertThatThrownBy(() -> plan(Map.of("sql.node", "first"))).hasMessageContaining("sql.node");
  }

  private SqlPlan plan(Map<String, String> own) throws IOException, StartRefused {
    return plan(own, null);
  }

  private SqlPlan plan(Map<String, String> own, @Nullable String registryUrl)
      throws IOException, StartRefused {
    var values = new TreeMap<>(own);
    values.put("log.dirs", folder.toString());
    values.putIfAbsent("listeners", "PLAINTEXT://127.0.0.1:32400");
    ServerSettings settings = ServerSettings.checked(values, ConfigCatalogue.load());
    return new SqlSettings(
            new ChildSettings(settings, GivenSettings.of(values), List::of, registryUrl))
        .read();
  }
}
