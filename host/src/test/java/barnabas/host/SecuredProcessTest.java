package barnabas.host;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.security.tls.TlsContext;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import java.io.IOException;
import java.io.Writer;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a secured broker in a separate process, with the most verbose logging. All passwords
/// contain the same word.
@Tag("slow")
class SecuredProcessTest {
  private static final String PLANTED = "hunter2";
  private static final String LOGIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required ";
  private static final ConfigResource BROKER = new ConfigResource(ConfigResource.Type.BROKER, "1");

  @TempDir static Path folder;
  private static Process process;
  private static String printed;
  private static Admin admin;
  private static ECKey signingKey;

  @BeforeAll
  static void start() throws Exception {
    var builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "--enable-native-access=ALL-UNNAMED",
            "-Dslf4j.provider=barnabas.host.logging.LogProvider",
            "-cp",
            System.getProperty("java.class.path"),
            Main.class.getName(),
            settings().toString());
    builder.environment().put("ADMIN_PASSWORD", PLANTED);
    builder.environment().put(LocalClusterProcess.CHILD, "true");
    process = builder.redirectError(folder.resolve("log").toFile()).start();
    printed =
        String.join(
            "\n",
            process.inputReader().lines().takeWhile(line -> !line.startsWith("  stop")).toList());
    assertThat(printed).as(Files.readString(folder.resolve("log"))).contains(Main.UP);
    admin = admin("admin", PLANTED);
  }

  @AfterAll
  static void stop() throws InterruptedException {
    process.destroyForcibly().waitFor();
    admin.close();
  }

  @Test
  void metricsNeedALoginAndARight() throws Exception {
    assertThat(scrape("").getResponseCode()).isEqualTo(401);
    assertThat(scrape("watcher").getResponseCode()).isEqualTo(401);
    assertThat(scrape("watcher:wrong-" + PLANTED).getResponseCode()).isEqualTo(401);
    assertThat(scrape("watcher:ü:" + PLANTED).getResponseCode()).isEqualTo(403);

    var cluster = new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL);
    var entry =
        new AccessControlEntry(
            "User:watcher", "127.0.0.1", AclOperation.DESCRIBE, AclPermissionType.ALLOW);
    admin.createAcls(List.of(new AclBinding(cluster, entry))).all().get();

    assertThat(scrape("watcher:ü:" + PLANTED).getResponseCode()).isEqualTo(200);
    assertThat(events())
        .contains(
            "login_failed User:watcher METRICS",
            "refused User:watcher METRICS",
            "login User:admin SASL_SSL",
            "admin User:admin SASL_SSL");
  }

  @Test
  void aCertificateIsALoginForMetrics() throws IOException {
    assertThat(page())
        .contains(
            "barnabas_certificate_expiry_timestamp_seconds{listener=\"SASL_SSL\"} "
                + (double)
                    Certificates.NODE.certificate().getNotAfter().toInstant().getEpochSecond());
  }

  @Test
  void noSecretIsLoggedStoredOrTold() throws Exception {
    List<String> reported = new ArrayList<>(List.of(printed));
    try (Admin foreignPeer = admin("admin", "wrong-" + PLANTED)) {
      assertThatThrownBy(() -> foreignPeer.listTopics().names().get())
          .hasCauseInstanceOf(SaslAuthenticationException.class)
          .hasMessageNotContaining(PLANTED);
    }
    var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
    admin
        .alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("bob", scram, PLANTED)))
        .all()
        .get();
    for (String key :
        List.of("ssl.key.password", "listener.name.sasl_ssl.plain.sasl.jaas.config")) {
      var set = new AlterConfigOp(new ConfigEntry(key, PLANTED), AlterConfigOp.OpType.SET);
      assertThatThrownBy(
              () -> admin.incrementalAlterConfigs(Map.of(BROKER, List.of(set))).all().get())
          .hasMessageNotContaining(PLANTED);
    }

    var unknown =
        new AlterConfigOp(new ConfigEntry("plugin.password", PLANTED), AlterConfigOp.OpType.SET);
    admin.incrementalAlterConfigs(Map.of(BROKER, List.of(unknown))).all().get();

    var options = new DescribeConfigsOptions().includeSynonyms(true);
    for (ConfigEntry entry :
        admin.describeConfigs(List.of(BROKER), options).all().get().get(BROKER).entries()) {
      reported.add(entry.value() + entry.synonyms());
    }
    reported.add(page());
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file :
          files
              .filter(
                  each -> Files.isRegularFile(each) && !each.startsWith(folder.resolve("given")))
              .toList()) {
        reported.add(Files.readString(file, ISO_8859_1));
      }
    }

    assertThat(events()).contains("login_failed User:admin SASL_SSL");
    String keyLine = Certificates.NODE.keyPem().lines().toList().get(1);
    assertThat(
            reported.stream()
                .flatMap(String::lines)
                .filter(line -> line.contains(PLANTED) || line.contains(keyLine)))
        .isEmpty();
  }

  @Test
  void metricsTakeATokenWithItsGroups() throws Exception {
    var cluster = new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL);
    var entry =
        new AccessControlEntry("Group:ops", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW);
    admin.createAcls(List.of(new AclBinding(cluster, entry))).all().get();

    assertThat(scrapeAsMemberOf("ops")).isEqualTo(200);
    assertThat(scrapeAsMemberOf("sales")).isEqualTo(403);
  }

  private static int scrapeAsMemberOf(String group) throws Exception {
    Map<String, Object> claims =
        Map.of("iss", "test", "aud", "kafka", "sub", "monitor", "groups", group, "exp", 1L << 32);
    var token = new JWSObject(new JWSHeader(JWSAlgorithm.ES256), new Payload(claims));
    token.sign(new ECDSASigner(signingKey));
    HttpsURLConnection request = request(Certificates.TRUST);
    request.setRequestProperty("Authorization", "Bearer " + token.serialize());
    return request.getResponseCode();
  }

  private static Path settings() throws Exception {
    Path given = Files.createDirectory(folder.resolve("given"));
    Path users =
        Files.writeString(
            given.resolve("users"), "SCRAM-SHA-256=[name=watcher,password=ü:" + PLANTED + "]\r\n");
    var keys = new Properties();
    keys.putAll(Certificates.KEY);
    keys.putAll(Certificates.TRUST);
    keys.put("log.dirs", folder.resolve("data").toString());
    keys.put("logging.level", "TRACE");
    keys.put("logging.layout", "json");
    keys.put("listeners", "SASL_SSL://127.0.0.1:0");
    keys.put("metrics.listener", "https://127.0.0.1:0");
    keys.put("listener.name.metrics.ssl.client.auth", "requested");
    keys.put("sasl.enabled.mechanisms", "PLAIN,OAUTHBEARER");
    signingKey = new ECKeyGenerator(Curve.P_256).generate();
    Path jwks = Files.writeString(given.resolve("jwks"), new JWKSet(signingKey).toString());
    keys.put("sasl.oauthbearer.jwks.endpoint.url", jwks.toUri().toString());
    keys.put("sasl.oauthbearer.expected.issuer", "test");
    keys.put("sasl.oauthbearer.expected.audience", "kafka");
    keys.put("sasl.oauthbearer.groups.claim.name", "groups");
    keys.put(
        "listener.name.sasl_ssl.plain.sasl.jaas.config",
        LOGIN + "user_admin='${env:ADMIN_PASSWORD}';");
    keys.put("connection.failed.authentication.delay.ms", "1");
    keys.put("initial.users.file", users.toString());
    keys.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    keys.put("super.users", "User:admin;User:CN=node");
    keys.put("sasl.oauthbearer.client.credentials.client.secret", PLANTED);
    keys.put("plugin.password", PLANTED);
    try (Writer out = Files.newBufferedWriter(given.resolve("server.properties"))) {
      keys.store(out, null);
    }
    return given.resolve("server.properties");
  }

  private static Admin admin(String user, String password) {
    Map<String, Object> keys = new HashMap<>(Certificates.TRUST);
    keys.put("bootstrap.servers", printed.replaceFirst("(?s).*SASL_SSL://(\\S+).*", "$1"));
    keys.put("security.protocol", "SASL_SSL");
    keys.put("sasl.mechanism", "PLAIN");
    keys.put("sasl.jaas.config", LOGIN + "username='%s' password='%s';".formatted(user, password));
    return Admin.create(keys);
  }

  private static String page() throws IOException {
    Map<String, String> ssl = new HashMap<>(Certificates.TRUST);
    ssl.putAll(Certificates.KEY);
    return new String(request(ssl).getInputStream().readAllBytes(), UTF_8);
  }

  private static HttpsURLConnection scrape(String login) throws IOException {
    HttpsURLConnection request = request(Certificates.TRUST);
    if (!login.isEmpty()) {
      request.setRequestProperty(
          "Authorization", "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));
    }
    return request;
  }

  private static HttpsURLConnection request(Map<String, String> ssl) throws IOException {
    URI page = URI.create(printed.replaceFirst("(?s).*(https://\\S+).*", "$1"));
    var request = (HttpsURLConnection) page.toURL().openConnection(Proxy.NO_PROXY);
    request.setSSLSocketFactory(TlsContext.forClient("test", ssl).sslContext().getSocketFactory());
    return request;
  }

  private static List<String> events() throws IOException {
    List<String> events = new ArrayList<>();
    var json = new ObjectMapper();
    for (String line : Files.readAllLines(folder.resolve("log"))) {
      if (line.contains("barnabas.audit")) {
        JsonNode event = json.readTree(line);
        events.add(
            String.join(
                " ",
                event.path("event").asText(),
                event.path("principal").asText(),
                event.path("listener").asText()));
      }
    }
    return events;
  }
}
