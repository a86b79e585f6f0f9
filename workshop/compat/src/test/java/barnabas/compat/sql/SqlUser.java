package barnabas.compat.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.harness.Broker;
import barnabas.compat.harness.DynamicConfigs;
import barnabas.harness.Wait;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;

/// Somebody with ksqlDB's REST API and Kafka's Java client. Any thread may use it.
final class SqlUser implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(120);

  /// Many wait at once, and should leave the processors to the queries.
  private static final Duration PAUSE = Duration.ofMillis(400);

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final String url;
  private final Map<String, String> headers;
  private final Admin admin;
  private final KafkaProducer<String, String> producer;

  SqlUser(Broker broker, String url) {
    this(broker.address(), url);
  }

  SqlUser(String bootstrap, String url) {
    this(bootstrap, url, Map.of());
  }

  /// With a password for the REST API.
  SqlUser(String bootstrap, String url, String name, String password) {
    this(bootstrap, url, Map.of("Authorization", basic(name + ":" + password)));
  }

  private SqlUser(String bootstrap, String url, Map<String, String> headers) {
    this.url = url;
    this.headers = headers;
    Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap);
    admin = Admin.create(settings);
    producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  /// Runs statements that must succeed, with streams read from their start.
  ///
  /// @return the answer to the last
  JsonNode run(String script) {
    JsonNode answer = attempt(script);
    assertThat(answer.isArray()).as("%s", answer).isTrue();
    return answer.path(answer.size() - 1);
  }

  JsonNode attempt(String script) {
    try (Stream<String> lines =
        post("/ksql", "ksql", "streamsProperties", script, "earliest").body()) {
      return Cli.JSON.readTree(String.join("\n", lines.toList()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Runs a statement with a query, and gives the id of that.
  String start(String script) {
    return run(script).at("/commandStatus/queryId").asText();
  }

  JsonNode explain(String id) {
    return run("EXPLAIN " + id + ";").get("queryDescription");
  }

  /// The rows of a query as they come, each an array in JSON. It has begun when this returns.
  ///
  /// @param reset `earliest` or `latest`
  Stream<String> open(String query, String reset) {
    HttpResponse<Stream<String>> response =
        post("/query-stream", "sql", "properties", query, reset);
    if (response.statusCode() != 200) {
      throw new AssertionError(query + ": " + response.body().toList());
    }
    return response.body().filter(line -> !line.isBlank()).skip(1);
  }

  /// Of a query that ends.
  List<String> rows(String query) {
    try (Stream<String> rows = open(query, "earliest")) {
      return rows.toList();
    }
  }

  void setTopicConfig(String topic, String key, String value) {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    assertThat(DynamicConfigs.set(admin, resource, Map.of(key, value))).succeedsWithin(PATIENCE);
  }

  /// Asks until the answer has these rows, in any order.
  void awaitRows(String query, String... expected) {
    List<String> sorted = Stream.of(expected).sorted().toList();
    eventually(
        () -> assertThat(rows(query).stream().sorted().toList()).as(query).isEqualTo(sorted));
  }

  /// Repeats assertions until they hold, and else fails with their error.
  void eventually(Runnable assertions) {
    if (!Wait.poll(PATIENCE, PAUSE, () -> hold(assertions))) {
      assertions.run();
    }
  }

  private static boolean hold(Runnable assertions) {
    try {
      assertions.run();
      return true;
    } catch (AssertionError notYet) {
      return false;
    }
  }

  void createTopic(String name, int partitions) {
    var topic = new NewTopic(name, partitions, (short) 1);
    admin.createTopics(List.of(topic)).all().toCompletionStage().toCompletableFuture().join();
  }

  void deleteTopic(String name) {
    admin.deleteTopics(List.of(name)).all().toCompletionStage().toCompletableFuture().join();
  }

  /// @param lines each with a timestamp, a key and a value, and blanks between them
  void produce(String topic, String lines) {
    produce(
        lines
            .lines()
            .map(line -> line.split(" ", 3))
            .map(it -> new ProducerRecord<>(topic, null, Long.valueOf(it[0]), it[1], it[2]))
            .toList());
  }

  void produce(List<ProducerRecord<String, String>> records) {
    List<Future<RecordMetadata>> sent = records.stream().map(producer::send).toList();
    producer.flush();
    assertThat(sent).allMatch(each -> each.state() == Future.State.SUCCESS);
  }

  @Override
  public void close() {
    http.shutdownNow();
    producer.close(Duration.ZERO);
    admin.close(Duration.ZERO);
  }

  private HttpResponse<Stream<String>> post(
      String path, String textField, String propertiesField, String text, String reset) {
    Map<String, ?> body =
        Map.of(textField, text, propertiesField, Map.of("auto.offset.reset", reset));
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url + path))
            .POST(BodyPublishers.ofString(Cli.JSON.valueToTree(body).toString()));
    headers.forEach(request::header);
    return http.sendAsync(request.build(), BodyHandlers.ofLines()).join();
  }

  private static String basic(String userInfo) {
    return "Basic " + Base64.getEncoder().encodeToString(userInfo.getBytes(UTF_8));
  }
}
