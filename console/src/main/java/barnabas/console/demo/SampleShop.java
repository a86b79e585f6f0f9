package barnabas.console.demo;

import barnabas.application.Admin;
import barnabas.application.Cluster;
import barnabas.application.Consumer;
import barnabas.application.Producer;
import barnabas.application.QueueConsumer;
import barnabas.application.Refused;
import barnabas.console.http.ApiHandler;
import barnabas.console.http.Binding;
import barnabas.host.node.CatalogProvider;
import barnabas.schemas.Schemas;
import barnabas.schemas.format.SchemaSource;
import barnabas.schemas.format.SchemaType;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The topics, schemas, producers, groups, queue, table and query of the demo. Its threads run
/// until the process ends.
final class SampleShop {
  private static final Logger LOG = LoggerFactory.getLogger(SampleShop.class);
  private static final long TICK_MS = 100;
  private static final int ORDERS_PER_REJECTION = 100;
  private static final Duration BACKLOG = Duration.ofMinutes(20);
  private static final long BACKLOG_TICK_MS = 10_000;
  private static final Duration SQL_START_MAX = Duration.ofSeconds(90);
  private static final String QUERY =
      """
      CREATE STREAM orders (customer STRING KEY) WITH (kafka_topic='orders', value_format='AVRO');
      CREATE TABLE revenue_by_city WITH (kafka_topic='revenue-by-city', value_format='JSON') AS
        SELECT city, COUNT(*) AS orders, ROUND(SUM(total), 2) AS revenue FROM orders GROUP BY city;
      """;

  private final Cluster cluster;
  private final URI api;
  private final HttpClient http =
      HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();
  private final ScheduledExecutorService timer =
      Executors.newScheduledThreadPool(2, Thread.ofPlatform().name("demo").daemon().factory());

  SampleShop(Cluster cluster, URI console) {
    this.cluster = cluster;
    this.api = console.resolve(ApiHandler.ROOT + "/");
  }

  void open() throws IOException, InterruptedException {
    try (Admin admin = cluster.admin()) {
      Map<String, String> hour = Map.of("retention.ms", "3600000", "segment.ms", "300000");
      Map<String, String> withTable = new TreeMap<>(hour);
      if (call(CatalogProvider.PATH + "/status", null).path("problem").asText().isEmpty()) {
        withTable.putAll(Map.of("iceberg.enable", "true", "iceberg.commit.interval.ms", "10000"));
      }
      CompletableFuture.allOf(
              admin.createTopic("orders", 6, withTable),
              admin.createTopic("payments", 3, hour),
              admin.createTopic(
                  "shipping.dlq",
                  1,
                  Map.of("retention.ms", "3600000", "errors.deadletterqueue.group.enable", "true")),
              admin.createTopic("page-views", 6, hour),
              admin.createTopic(
                  "inventory", 3, Map.of("cleanup.policy", "compact", "segment.ms", "300000")))
          .join();
      admin
          .alterGroup(
              "shipping",
              Map.of(
                  "share.auto.offset.reset",
                  "earliest",
                  "errors.deadletterqueue.topic.name",
                  "shipping.dlq",
                  "errors.deadletterqueue.copy.record.enable",
                  "true"))
          .join();
    }
    register("orders-value", "AVRO", SampleRecords.FIRST_ORDER_SCHEMA);
    var records =
        new SampleRecords(
            register("orders-value", "AVRO", SampleRecords.ORDER_SCHEMA),
            register("inventory-value", "PROTOBUF", SampleRecords.STOCK_SCHEMA));
    Producer producer = cluster.producer(Map.of("client.id", "storefront"));
    long nowMs = System.currentTimeMillis();
    for (long timeMs = nowMs - BACKLOG.toMillis(); timeMs < nowMs; timeMs += BACKLOG_TICK_MS) {
      var _ = producer.sendAll(records.at(timeMs));
    }
    producer.flush().join();
    repeat(TICK_MS, () -> producer.sendAll(records.at(System.currentTimeMillis())).join());
    consume("billing", "orders", 1_000);
    consume("billing", "orders", 1_000);
    consume("fraud-detection", "payments", 1_000);
    consume("warehouse", "inventory", 1_000);
    // It reads less than is written.
    consume("analytics", "page-views", 80);
    ship();
  }

  /// Waits for the SQL server, if the package has one.
  void startQuery() throws IOException, InterruptedException {
    if (call("sql", null).path("state").asText().equals("disabled")) {
      return;
    }
    long deadlineNanos = System.nanoTime() + SQL_START_MAX.toNanos();
    while (!call("sql", null).path("state").asText().equals("running")) {
      if (System.nanoTime() - deadlineNanos > 0) {
        throw new IOException("the SQL server did not start: " + call("sql", null));
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(TICK_MS));
    }
    call(
        "sql/statements",
        Map.of("sql", QUERY, "properties", Map.of("auto.offset.reset", "earliest")));
  }

  private void consume(String group, String topic, int recordsPerPoll) {
    Consumer consumer =
        cluster.consumer(
            Map.of(
                "group.id",
                group,
                "client.id",
                group + "-service",
                "auto.offset.reset",
                "earliest",
                "auto.commit.interval.ms",
                "1000",
                "max.poll.records",
                Integer.toString(recordsPerPoll)));
    consumer.subscribe(topic);
    repeat(2 * TICK_MS, () -> consumer.poll(Duration.ZERO));
  }

  /// Works for a queue, and rejects a few orders, which become dead letters.
  private void ship() {
    QueueConsumer worker =
        cluster.queueConsumer(Map.of("group.id", "shipping", "client.id", "shipping-service"));
    worker.subscribe("orders");
    repeat(
        2 * TICK_MS,
        () -> {
          for (var task : worker.poll(Duration.ZERO)) {
            var _ =
                task.record().offset() % ORDERS_PER_REJECTION == 0 ? task.reject() : task.accept();
          }
        });
  }

  /// A user may delete a topic, so refusals are expected.
  private void repeat(long intervalMs, Runnable task) {
    Runnable guarded =
        () -> {
          try {
            task.run();
          } catch (CompletionException | Refused e) {
            LOG.debug("a client of the demo was refused", e);
          }
        };
    var _ = timer.scheduleAtFixedRate(guarded, 0, intervalMs, TimeUnit.MILLISECONDS);
  }

  private SampleRecords.Encoder register(String subject, String type, String text)
      throws IOException, InterruptedException {
    int id = call("schemas/" + subject, Map.of("type", type, "text", text)).path("id").asInt();
    return new SampleRecords.Encoder(
        id, Schemas.parse(new SchemaSource(SchemaType.valueOf(type), text)).codec(null));
  }

  /// @param body null for a GET
  private JsonNode call(String path, @Nullable Object body)
      throws IOException, InterruptedException {
    HttpRequest.Builder request = HttpRequest.newBuilder(api.resolve(path));
    if (body != null) {
      request.POST(HttpRequest.BodyPublishers.ofByteArray(Binding.JSON.writeValueAsBytes(body)));
    }
    HttpResponse<String> response =
        http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 200) {
      throw new IOException(path + ": " + response.body());
    }
    return Binding.JSON.readTree(response.body());
  }
}
