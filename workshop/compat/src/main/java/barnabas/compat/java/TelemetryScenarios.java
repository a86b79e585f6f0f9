package barnabas.compat.java;

import static barnabas.compat.harness.Scenarios.await;
import static barnabas.compat.harness.Scenarios.equal;
import static barnabas.compat.harness.Scenarios.failsWith;

import barnabas.compat.harness.Broker;
import barnabas.compat.harness.DynamicConfigs;
import barnabas.compat.harness.Scenarios;
import barnabas.compat.harness.Setup;
import barnabas.harness.Folders;
import barnabas.harness.JavaProcess;
import barnabas.harness.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.serialization.StringSerializer;

/// Has Kafka's Java producer push its metrics. Each scenario continues from the previous one.
/// Arguments are not used.
public final class TelemetryScenarios {
  private static final ConfigResource ORDERS =
      new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "orders");
  private static final String SENT = "org.apache.kafka.producer.record.send.total";
  private static final String QUEUED = "org.apache.kafka.producer.record.queue.time.max";

  /// Where the pushed metrics can be read: Barnabas's metrics page, or the [TelemetryFile].
  private final URI pushed;

  private final Broker broker;
  private final Admin admin;

  public static void main(String[] args) throws Exception {
    var scenario = new TelemetryScenarios();
    var all = new Scenarios();
    all.add("a subscription is validated, stored and listed", scenario::subscribes);
    all.add(
        "a producer that matches pushes what is asked for, also after a change", scenario::pushes);
    all.play("");
  }

  private TelemetryScenarios() throws Exception {
    if (Broker.isKafka()) {
      Path file = Files.createFile(Folders.temporary().resolve("pushed")).toAbsolutePath();
      pushed = file.toUri();
      broker =
          Broker.startAnother(
              Setup.of(
                  List.of(),
                  "metric.reporters=" + TelemetryFile.class.getName(),
                  List.of("-D" + TelemetryFile.PROPERTY + "=" + file)));
    } else {
      String address = "127.0.0.1:" + Ports.free();
      pushed = URI.create("http://" + address + "/metrics");
      broker = Broker.startAnother(Setup.of(List.of(), "metrics.listener=" + address, List.of()));
    }
    JavaProcess.atTheEnd(broker::close);
    admin = Admin.create(Map.of("bootstrap.servers", broker.address()));
  }

  private void subscribes() throws Exception {
    failsWith(InvalidRequestException.class, () -> set("interval.ms", "99"));
    failsWith(InvalidConfigurationException.class, () -> set("match", "client_id=("));
    set("match", "client_id=orders-.*,client_software_name=apache-kafka-java");
    set("interval.ms", "300");
    set("metrics", SENT);
    var all = admin.listConfigResources(Set.of(ORDERS.type()), new ListConfigResourcesOptions());
    equal(List.copyOf(all.all().get()), List.of(ORDERS));
  }

  private void pushes() throws Exception {
    try (var orders = producer("orders-1");
        var other = producer("other")) {
      orders.send(new ProducerRecord<>("orders", "one")).get();
      other.send(new ProducerRecord<>("orders", "two")).get();
      String id = orders.clientInstanceId(Duration.ofSeconds(Scenarios.DEADLINE_S)).toString();
      String otherId = other.clientInstanceId(Duration.ofSeconds(Scenarios.DEADLINE_S)).toString();
      await("the counter", () -> hasPushed(id, SENT));
      equal(hasPushed(id, QUEUED), false);
      set("metrics", "org.apache.kafka.producer.");
      await("the gauge", () -> hasPushed(id, QUEUED));
      equal(hasPushed(otherId, ""), false);
    }
  }

  private void set(String key, String value) throws Exception {
    DynamicConfigs.set(admin, ORDERS, Map.of(key, value)).get();
    await(
        key + " to be in force",
        () ->
            admin.describeConfigs(List.of(ORDERS)).all().get().values().stream()
                .allMatch(configs -> value.equals(configs.get(key).value())));
  }

  private KafkaProducer<String, String> producer(String clientId) {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", broker.address(), "client.id", clientId),
        new StringSerializer(),
        new StringSerializer());
  }

  private boolean hasPushed(String instanceId, String metric) throws IOException {
    try (InputStream in = pushed.toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .anyMatch(line -> line.contains(instanceId) && line.contains(metric));
    }
  }
}
