package barnabas.compat.security;

import static barnabas.compat.harness.JavaCluster.bytes;
import static barnabas.compat.harness.Scenarios.equal;
import static barnabas.compat.harness.Scenarios.failsWith;
import static java.util.Objects.requireNonNull;

import barnabas.compat.harness.ClusterView;
import barnabas.compat.harness.JavaCluster;
import barnabas.compat.harness.Login;
import barnabas.compat.harness.Scenarios;
import barnabas.compat.harness.SecuredBroker;
import barnabas.compat.tools.KafkaTools;
import barnabas.harness.Certificates;
import barnabas.harness.Program;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/// Uses Kafka's tools to give `alice` a password and ACLs, and to revoke them. Each scenario
/// continues from the previous one. Arguments are not used.
public final class SecuredScenarios {
  private static final String USER = "kafka-configs --entity-type users --entity-name alice ";
  private static final String BROKER = "kafka-configs --entity-type brokers --entity-name 1 ";
  private static final String ROLES =
      " --allow-principal User:alice --producer --consumer --topic alice- --group alice-"
          + " --resource-pattern-type prefixed";

  private final SecuredBroker broker = new SecuredBroker();
  private final ClusterView view = broker.view("alice");
  private final JavaCluster cluster = view.topics();
  private final KafkaTools tools = new KafkaTools(view.bootstrap(), "alice");
  private final Login alice = broker.login("SASL_SSL", "SCRAM-SHA-512", "alice", "first");

  public static void main(String[] args) throws Exception {
    var scenario = new SecuredScenarios();
    var all = new Scenarios(scenario.tools.screen());
    all.add("kafka-configs adds and describes a SCRAM user", scenario::addsUser);
    all.add(
        "kafka-acls adds and lists the rights of a producer and consumer", scenario::addsRights);
    for (AuthClient visitor : List.of(AuthClient.JAVA, AuthClient.LIBRDKAFKA)) {
      all.add(visitor + " uses them with SCRAM", () -> scenario.visit(visitor, scenario.alice));
      all.add(
          visitor + " uses them with PLAIN and with a certificate",
          () -> scenario.otherLogins(visitor));
    }
    all.add("a pattern that the broker resolves leaves out forbidden topics", scenario::pattern);
    all.add("a denial stops a consumer that is reading", scenario::denies);
    all.add(
        "a client does what a schema registry does, with rights to its topic and group",
        scenario::registry);
    all.add("kafka-configs shows no secret of the broker", scenario::hidesSecrets);
    all.add("kafka-configs has the broker read its keystore again", scenario::reloads);
    all.add("OpenSSL sees the renewed certificate without a restart", scenario::isRenewed);
    all.add("users and ACLs outlast a kill of the broker", scenario::restart);
    all.add("kafka-acls removes rights", scenario::removesRights);
    all.add("kafka-configs changes a password and deletes a user", scenario::removesUser);
    all.play("");
  }

  private SecuredScenarios() throws Exception {
    tools.run("kafka-topics --create --topic forbidden");
  }

  private void addsUser() throws Exception {
    change(USER + "--alter --add-config SCRAM-SHA-512=[iterations=4100,password=first]");

    tools.run(USER + "--describe").has("…'alice' are SCRAM-SHA-512=iterations=4100");
    equal(topicsOf(alice), Set.of());
  }

  private void addsRights() throws Exception {
    change("kafka-acls --add" + ROLES);

    tools
        .run("kafka-acls --list --topic alice-any --resource-pattern-type match")
        .has("…resourceType=TOPIC, name=alice-, patternType=PREFIXED…")
        .has("(principal=User:alice, host=*, operation=WRITE, permissionType=ALLOW)")
        .has("(principal=User:alice, host=*, operation=READ, permissionType=ALLOW)")
        .lacks("GROUP");
  }

  private void otherLogins(AuthClient visitor) throws Exception {
    visit(visitor, broker.login("SASL_PLAINTEXT", "PLAIN", "alice", SecuredBroker.PLAIN_PASSWORD));
    visit(visitor, broker.login("SSL", "", "alice", broker.certificates().pem("Alice").toString()));
  }

  private void visit(AuthClient visitor, Login login) throws Exception {
    visitor.completes(new AuthCheck(login, view.ledTopic(visitor + "-" + login.protocol()), 0));
  }

  private void pattern() throws Exception {
    String topic = view.ledTopic("matched");
    tools.write(topic, "one\n");
    Map<String, Object> settings = new HashMap<>(alice.properties());
    settings.put("group.protocol", "consumer");

    try (var consumer = cluster.consumer("pattern", settings)) {
      consumer.subscribe(new SubscriptionPattern("forbidden|.*-matched"));
      JavaCluster.read(consumer, 1);

      equal(consumer.assignment(), Set.of(new TopicPartition(topic, 0)));
    }
  }

  private void denies() throws Exception {
    String topic = view.ledTopic("denied");
    tools.write(topic, "one\n");
    try (var consumer = cluster.consumer("denied", Map.copyOf(alice.properties()))) {
      consumer.assign(List.of(new TopicPartition(topic, 0)));
      JavaCluster.read(consumer, 1);

      change(
          "kafka-acls --add --deny-principal User:* --deny-host 127.0.0.1 --operation Read --topic "
              + topic);

      failsWith(TopicAuthorizationException.class, () -> JavaCluster.read(consumer, 1));
    }
  }

  /// It makes and checks a compacted topic, writes to it, joins a group, and reads the topic.
  private void registry() throws Exception {
    String rights = "TOPIC _schemas CREATE READ WRITE DESCRIBE_CONFIGS\nGROUP _schemas READ";
    Login registry = broker.addUser("registry", "secret", rights);
    var topic = new ConfigResource(ConfigResource.Type.TOPIC, "_schemas");
    Map<String, Object> settings = new HashMap<>(registry.properties());
    try (Admin admin = Admin.create(settings)) {
      var schemas =
          new NewTopic(topic.name(), 1, (short) 1).configs(Map.of("cleanup.policy", "compact"));
      admin.createTopics(List.of(schemas)).all().get();
      broker.settle();
      equal(admin.listTopics().names().get(), Set.of(topic.name()));
      equal(
          requireNonNull(admin.describeConfigs(List.of(topic)).all().get().get(topic))
              .get("cleanup.policy")
              .value(),
          "compact");
      failsWith(
          TopicAuthorizationException.class,
          () -> admin.deleteTopics(List.of(topic.name())).all().get());
    }
    cluster.produce(
        List.of(new ProducerRecord<>(topic.name(), bytes("subject"), bytes("schema"))), settings);
    settings.put("group.id", topic.name());
    try (var consumer = cluster.consumer("", settings)) {
      consumer.subscribe(List.of(topic.name()));
      equal(JavaCluster.read(consumer, 1).getFirst().value(), bytes("schema"));
    }
  }

  private void hidesSecrets() {
    tools
        .run(BROKER + "--describe --all")
        .has("ssl.keystore.password=null sensitive=true…")
        .lacks(Certificates.STORE_PASSWORD)
        .lacks(SecuredBroker.PLAIN_PASSWORD);
  }

  private void reloads() throws Exception {
    Path store = broker.certificates().store("broker");

    change(BROKER + "--alter --add-config listener.name.sasl_ssl.ssl.keystore.location=" + store);
  }

  private void isRenewed() throws Exception {
    String renewed = broker.certificates().certificate("broker");
    var connect = List.of("openssl", "s_client", "-connect", alice.address());

    Scenarios.await(
        "the new certificate",
        () -> Program.run(Path.of("."), "", connect).output().contains(renewed));
  }

  private void restart() throws Exception {
    broker.killAndRestart();

    AuthClient.JAVA.completes(new AuthCheck(alice, view.ledTopic("restarted"), 0));
  }

  private void removesRights() throws Exception {
    change("kafka-acls --remove --force" + ROLES);

    tools.run("kafka-acls --list").lacks("User:alice").has("…User:registry…");
    equal(topicsOf(alice), Set.of());
  }

  private void removesUser() throws Exception {
    Login changed = broker.login("SASL_SSL", "SCRAM-SHA-512", "alice", "second");

    change(USER + "--alter --add-config SCRAM-SHA-512=[password=second]");
    AuthClient.JAVA.isNotLetIn(alice);
    equal(topicsOf(changed), Set.of());

    change(USER + "--alter --delete-config SCRAM-SHA-512");
    AuthClient.JAVA.isNotLetIn(changed);
  }

  private void change(String command) throws Exception {
    tools.run(command);
    broker.settle();
  }

  private static Set<String> topicsOf(Login login) throws Exception {
    try (Admin admin = Admin.create(Map.<String, Object>copyOf(login.properties()))) {
      return admin.listTopics().names().get();
    }
  }
}
