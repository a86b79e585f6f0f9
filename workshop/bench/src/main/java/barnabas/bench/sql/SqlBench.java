package barnabas.bench.sql;

import barnabas.bench.load.Latencies;
import barnabas.harness.Distribution;
import barnabas.harness.Node;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;

/// Runs each [Query] in SQL and in Kafka Streams with `exactly_once_v2`, in turns, on the same
/// broker and records, and checks that their results agree. CPU time is that of all processes,
/// including the broker's. Its arguments are the launcher, and the names of rows if not all.
public final class SqlBench {
  private static final int SQL_PORT = 29093;

  /// After one that warms the JVMs up.
  private static final int ROUNDS = Integer.getInteger("rounds", 3);

  private static final long POLL_NANOS = 50_000_000;
  private static final Duration ROUND_MAX = Duration.ofMinutes(5);
  private static final int PINGS = 20_000;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpClient http =
      HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();
  private final Topics topics;
  private final Path folder;
  private int queries;

  private record Cost(double seconds, double cpuSeconds, String resultTopic) {}

  private SqlBench(Topics topics, Path folder) {
    this.topics = topics;
    this.folder = folder;
  }

  public static void main(String[] args) throws Exception {
    List<String> rows = List.of(args).subList(1, args.length);
    Path folder = Files.createTempDirectory("barnabas-bench");
    List<String> settings =
        List.of(
            "listeners=PLAINTEXT://" + Topics.BROKER,
            "sql.listener=" + SQL_PORT,
            "node.id=1",
            "sql.node=1",
            "log.dirs=" + folder.resolve("data"));
    var barnabas = Distribution.withOverrides(List.of(args[0], "start"));
    Node broker = new Node(barnabas, folder.resolve("broker.log"), settings).start();
    try (var topics = new Topics()) {
      topics.fill();
      var bench = new SqlBench(topics, folder);
      bench.execute(Query.SOURCES);
      for (Query query : Query.ALL) {
        if (rows.isEmpty() || rows.contains(query.name())) {
          bench.compare(query);
        }
      }
      if (rows.isEmpty() || rows.contains("latency")) {
        bench.measureLatency();
      }
    } finally {
      broker.stop(Duration.ofMinutes(2));
      Utils.delete(folder.toFile());
    }
  }

  private void compare(Query query) throws IOException, InterruptedException, ExecutionException {
    boolean table = query.kind().equals("TABLE");
    List<Long> ours = Topics.summary(runSql(query).resultTopic(), table);
    List<Long> theirs = Topics.summary(runStreams(query).resultTopic(), table);
    if (!ours.equals(theirs)) {
      throw new IllegalStateException(
          "%s: rows and sum are %s in SQL, and %s in Kafka Streams"
              .formatted(query.name(), ours, theirs));
    }
    List<Cost> sql = new ArrayList<>();
    List<Cost> streams = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      sql.add(runSql(query));
      streams.add(runStreams(query));
    }
    int records = Topics.records(query);
    System.out.printf(
        "%s: records/s %,.0f in SQL, %,.0f in Kafka Streams, ×%.2f;"
            + " µs of CPU per record %.1f and %.1f, ×%.2f%n",
        query.name(),
        records / median(sql, Cost::seconds),
        records / median(streams, Cost::seconds),
        median(streams, Cost::seconds) / median(sql, Cost::seconds),
        1e6 * median(sql, Cost::cpuSeconds) / records,
        1e6 * median(streams, Cost::cpuSeconds) / records,
        median(sql, Cost::cpuSeconds) / median(streams, Cost::cpuSeconds));
  }

  private Cost runSql(Query query) throws IOException, InterruptedException, ExecutionException {
    String result = "RESULT" + ++queries;
    String id = create(query.kind(), result, query.select());
    Cost cost = measure("_barnabas_sql_" + id, query, result);
    execute("TERMINATE " + id + ";");
    return cost;
  }

  /// With its defaults, and a thread for each core. Its first rebalance is not counted.
  private Cost runStreams(Query query) throws InterruptedException, ExecutionException {
    String result = "result" + ++queries;
    topics.create(result);
    var builder = new StreamsBuilder();
    query.topology().accept(builder, result);
    var settings = new Properties();
    settings.putAll(
        Map.of(
            "bootstrap.servers",
            Topics.BROKER,
            "application.id",
            result,
            "processing.guarantee",
            "exactly_once_v2",
            "num.stream.threads",
            Runtime.getRuntime().availableProcessors(),
            "state.dir",
            folder.resolve("streams").toString()));
    try (var streams = new KafkaStreams(builder.build(), settings)) {
      streams.start();
      while (streams.state() == KafkaStreams.State.REBALANCING) {
        LockSupport.parkNanos(POLL_NANOS);
      }
      return measure(result, query, result);
    }
  }

  private Cost measure(String group, Query query, String result)
      throws InterruptedException, ExecutionException {
    long began = System.nanoTime();
    double cpuBefore = cpuSeconds();
    while (!topics.isDone(group, query)) {
      if (System.nanoTime() - began > ROUND_MAX.toNanos()) {
        throw new IllegalStateException(group + " has not finished after " + ROUND_MAX);
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    return new Cost((System.nanoTime() - began) / 1e9, cpuSeconds() - cpuBefore, result);
  }

  /// Sends a record each millisecond. The first half warms up.
  private void measureLatency() throws IOException, InterruptedException {
    create("STREAM", "PONGS", "SELECT * FROM pings WHERE sent <> 0");
    var latencies = new Latencies();
    try (var producer = Topics.producer();
        var consumer = Topics.consumer("PONGS");
        var timer = Executors.newSingleThreadScheduledExecutor()) {
      Runnable ping =
          () -> {
            long now = System.nanoTime();
            var _ =
                producer.send(new ProducerRecord<>("pings", "" + now, "{\"sent\":" + now + "}"));
          };
      var _ = timer.scheduleAtFixedRate(ping, 0, 1, TimeUnit.MILLISECONDS);
      for (int received = 0; received < 2 * PINGS; ) {
        var records = consumer.poll(ROUND_MAX);
        if (records.isEmpty()) {
          throw new IllegalStateException("the filter has written nothing for " + ROUND_MAX);
        }
        for (var record : records) {
          if (++received > PINGS) {
            long sent = JSON.readTree(record.value()).get("SENT").asLong();
            latencies.add(System.nanoTime() - sent);
          }
        }
      }
    }
    System.out.printf(
        "latency: from a send through a filter to a read_committed consumer, p50 %.0f ms,"
            + " p99 %.0f ms%n",
        latencies.micros(0.5) / 1000, latencies.micros(0.99) / 1000);
  }

  /// @return the query's id
  private String create(String kind, String name, String select)
      throws IOException, InterruptedException {
    return execute("CREATE %s %s AS %s;".formatted(kind, name, select))
        .at("/0/commandStatus/queryId")
        .asText();
  }

  private JsonNode execute(String sql) throws IOException, InterruptedException {
    String body =
        JSON.writeValueAsString(
            Map.of("ksql", sql, "streamsProperties", Map.of("auto.offset.reset", "earliest")));
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + SQL_PORT + "/ksql"))
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    var response = http.send(request, HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 200) {
      throw new IOException(sql + " failed: " + response.body());
    }
    return JSON.readTree(response.body());
  }

  /// Of this process, the broker, the SQL server and Flink.
  private static double cpuSeconds() {
    return Stream.concat(Stream.of(ProcessHandle.current()), ProcessHandle.current().descendants())
        .flatMap(process -> process.info().totalCpuDuration().stream())
        .mapToDouble(time -> time.toMillis() / 1000.0)
        .sum();
  }

  private static double median(List<Cost> costs, ToDoubleFunction<Cost> figure) {
    List<Cost> sorted = costs.stream().sorted(Comparator.comparingDouble(figure)).toList();
    return figure.applyAsDouble(sorted.get(sorted.size() / 2));
  }
}
