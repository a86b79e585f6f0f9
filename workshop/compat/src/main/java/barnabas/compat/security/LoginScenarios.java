package barnabas.compat.security;

import static barnabas.compat.harness.JavaCluster.bytes;
import static barnabas.compat.harness.SecuredBroker.SASL_LISTENERS;
import static java.util.Objects.requireNonNull;

import barnabas.compat.harness.JavaCluster;
import barnabas.compat.harness.Kdc;
import barnabas.compat.harness.Login;
import barnabas.compat.harness.Scenarios;
import barnabas.compat.harness.SecuredBroker;
import barnabas.harness.Certificates;
import barnabas.harness.Folders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/// Tests each [AuthClient] with every security protocol and SASL mechanism that it supports, always
/// as `alice`. Arguments: as for `KafkaToolScenarios`; address and prefix are not used.
public final class LoginScenarios {
  /// SASLprep would change the ligature; Kafka's clients don't apply it.
  private static final String SCRAM_PASSWORD = "pä ß=,ﬁ";

  /// Records that are sent at once, in more requests than may be in flight.
  private static final int BURST = 200;

  private static final int BUSY_RECORD_BYTES = 1000;

  private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
  private static final String SETTINGS =
      """
      sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER,GSSAPI
      oauthbearer.sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;
      oauthbearer.sasl.server.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler
      sasl.oauthbearer.jwks.endpoint.url=%s
      sasl.oauthbearer.expected.issuer=%s
      sasl.oauthbearer.expected.audience=%s
      sasl.kerberos.service.name=kafka
      gssapi.sasl.jaas.config=%s
      """;

  private final OidcProvider provider = new OidcProvider();
  private final Kdc kdc = new Kdc();
  private final Path tokens = Folders.temporary();
  private final SecuredBroker broker;

  /// By mechanism.
  private final Map<String, String> secrets = new LinkedHashMap<>();

  private int visits;

  public static void main(String[] args) throws Exception {
    System.out.println("VERSION kafka-clients 4.4.0, the others as above");
    var logins = new LoginScenarios();
    var all = new Scenarios();
    for (AuthClient visitor : AuthClient.values()) {
      logins.addTo(all, visitor);
    }
    all.add("kafka-clients reauthenticates with requests in flight", logins::busyClients);
    all.add("TLS 1.2", logins::olderTls);
    all.add("a certificate of another authority is refused", logins::foreignCertificate);
    all.add("kafka-clients fetches its token with client credentials", logins::clientCredentials);
    all.add("the provider changes its key", logins::keyChanges);
    all.add("tokens are accepted while the provider is down", logins::providerIsDown);
    all.play(args.length > 2 ? args[2] : "");
  }

  private LoginScenarios() throws Exception {
    System.setProperty(ALLOWED_URLS, provider.tokenUrl());
    String jaas = Kdc.jaas("kafka/localhost", kdc.add("kafka/localhost").toString());
    broker =
        new SecuredBroker(
            SETTINGS.formatted(provider.keysUrl(), provider.issuer(), OidcProvider.AUDIENCE, jaas),
            List.of(
                "-D" + ALLOWED_URLS + "=" + provider.keysUrl(),
                "-Djava.security.krb5.conf=" + kdc.configuration()));
    broker.addUser("alice", SCRAM_PASSWORD, "TOPIC alice-… READ WRITE\nGROUP alice-… READ");
    secrets.put("PLAIN", SecuredBroker.PLAIN_PASSWORD);
    secrets.put("SCRAM-SHA-256", SCRAM_PASSWORD);
    secrets.put("SCRAM-SHA-512", SCRAM_PASSWORD);
    secrets.put("OAUTHBEARER", token(OidcProvider.AUDIENCE).secret());
    secrets.put("GSSAPI", kdc.add("alice").toString());
  }

  private void addTo(Scenarios all, AuthClient visitor) {
    all.add(
        visitor + " over SSL with a client certificate",
        () -> visitor.completes(visit(certificate(broker.certificates()), 0)));
    for (String mechanism : secrets.keySet().stream().filter(visitor::has).toList()) {
      all.add(
          visitor + " with " + mechanism + ", with and without TLS",
          () -> {
            for (String listener : SASL_LISTENERS) {
              visitor.completes(visit(login(listener, mechanism), 0));
            }
          });
    }
    int pauseMs = 2 * SecuredBroker.BRIEF_SESSION_MS / AuthCheck.RECORDS;
    boolean knowsKip368 = visitor == AuthClient.JAVA || visitor == AuthClient.KAFKAJS;
    all.add(
        visitor + (knowsKip368 ? " reauthenticates" : " goes on when its session has expired"),
        () ->
            visitor.completes(
                visit(
                    login(
                        SecuredBroker.BRIEF + "SASL_SSL", knowsKip368 ? "SCRAM-SHA-256" : "PLAIN"),
                    pauseMs)));
    all.add(
        visitor + " is refused with a wrong password or user",
        () -> {
          visitor.isNotLetIn(broker.login("SASL_PLAINTEXT", "PLAIN", "alice", "wrong"));
          visitor.isNotLetIn(broker.login("SASL_SSL", "SCRAM-SHA-256", "alice", "wrong"));
          visitor.isNotLetIn(broker.login("SASL_SSL", "SCRAM-SHA-512", "bob", SCRAM_PASSWORD));
        });
    all.add(
        visitor + " is refused with a token for another audience",
        () -> visitor.isNotLetIn(token("urn:other")));
  }

  /// Without TLS: with it the client overlooks answers in its buffer while it reauthenticates, and
  /// waits for its timeout, at either broker.
  private void busyClients() throws Exception {
    AuthCheck visit = visit(login(SecuredBroker.BRIEF + "SASL_PLAINTEXT", "SCRAM-SHA-256"), 0);
    JavaCluster cluster = broker.view("alice").topics();
    Map<String, Object> settings = Map.copyOf(visit.login().properties());
    try (var producer = cluster.producer(settings);
        var consumer = cluster.consumer("busy", settings)) {
      consumer.assign(List.of(new TopicPartition(visit.topic(), 0)));
      var written = new AtomicInteger();
      Scenarios.await(
          "three reauthentications of each",
          () -> {
            for (int i = 0; i < BURST; i++) {
              producer.send(
                  new ProducerRecord<>(
                      visit.topic(),
                      bytes(written.getAndIncrement()),
                      new byte[BUSY_RECORD_BYTES]));
            }
            JavaCluster.read(consumer, BURST)
                .forEach(record -> Scenarios.equal(record.key(), bytes(record.offset())));
            return JavaAuthCheck.reauthentications(producer.metrics()) >= 3
                && JavaAuthCheck.reauthentications(consumer.metrics()) >= 3;
          });
    }
  }

  private void olderTls() throws Exception {
    JavaAuthCheck.make(
        visit(certificate(broker.certificates()), 0), Map.of("ssl.enabled.protocols", "TLSv1.2"));
  }

  private void foreignCertificate() throws Exception {
    AuthClient.JAVA.isNotLetIn(certificate(new Certificates()));
  }

  private void clientCredentials() throws Exception {
    JavaAuthCheck.make(
        visit(login("SASL_SSL", "OAUTHBEARER"), 0),
        Map.of(
            "sasl.oauthbearer.token.endpoint.url",
            provider.tokenUrl(),
            "sasl.oauthbearer.client.credentials.client.id",
            "alice",
            "sasl.oauthbearer.client.credentials.client.secret",
            OidcProvider.CLIENT_SECRET));
  }

  private void keyChanges() throws Exception {
    Login old = token(OidcProvider.AUDIENCE);
    AuthClient.LIBRDKAFKA.completes(visit(old, 0));

    provider.changeKey();

    // A broker may refuse the token that makes it fetch the keys.
    AuthCheck visit = visit(token(OidcProvider.AUDIENCE), 0);
    Scenarios.await(
        "the new key to take effect", () -> AuthClient.LIBRDKAFKA.attempt(visit).code() == 0);
    AuthClient.LIBRDKAFKA.isNotLetIn(old);
  }

  private void providerIsDown() throws Exception {
    AuthClient.LIBRDKAFKA.completes(visit(token(OidcProvider.AUDIENCE), 0));
    Login unused = token(OidcProvider.AUDIENCE);

    provider.stop();

    AuthClient.LIBRDKAFKA.completes(visit(unused, 0));
  }

  private AuthCheck visit(Login login, int pauseMs) throws Exception {
    return new AuthCheck(login, broker.view("alice").ledTopic("" + ++visits), pauseMs);
  }

  private Login login(String listener, String mechanism) {
    return broker.login(listener, mechanism, "alice", requireNonNull(secrets.get(mechanism)));
  }

  /// The broker's mapping rule makes `alice` of its subject.
  private Login certificate(Certificates authority) throws Exception {
    return broker.login("SSL", "", "alice", authority.pem("Alice").toString());
  }

  private Login token(String audience) throws Exception {
    Path file =
        Files.writeString(Files.createTempFile(tokens, "token", ""), provider.token(audience));
    System.setProperty(ALLOWED_URLS, System.getProperty(ALLOWED_URLS) + ",file:" + file);
    return broker.login("SASL_SSL", "OAUTHBEARER", "alice", file.toString());
  }
}
