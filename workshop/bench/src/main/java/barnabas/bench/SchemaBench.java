package barnabas.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.bench.load.Latencies;
import barnabas.bench.load.SaturatingProducer;
import barnabas.harness.Distribution;
import barnabas.harness.Folders;
import barnabas.harness.Node;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/// Measures the schema registry: the load of many versions, lookups by id, and the cost of
/// validation. Apache Kafka has no registry, so only Barnabas runs. Its argument is the launcher.
public final class SchemaBench {
  private static final String BROKER = "127.0.0.1:29092";
  private static final int REGISTRY_PORT = 29093;
  private static final int VERSIONS = 100_000;
  private static final int LOOKUPS = 50_000;
  private static final int ROUNDS = 3;
  private static final double SECONDS = 8;

  /// A record has this many longs of 2 bytes, and as many strings of 48 characters: 1 KiB.
  private static final int FIELD_PAIRS = 20;

  private static final int STRING_BYTES = 48;
  private static final List<String> LEVELS = List.of("off", "id", "payload");

  private SchemaBench() {}

  public static void main(String[] args) throws Exception {
    Path folder = Files.createTempDirectory("barnabas-bench");
    var barnabas =
        new Node(
            Distribution.withOverrides(List.of(args[0], "start")),
            folder.resolve("broker.log"),
            List.of(
                "listeners=PLAINTEXT://" + BROKER,
                "schema.registry.listener=" + REGISTRY_PORT,
                "log.dirs=" + folder.resolve("data")));
    try {
      try (BrokerProcess broker = new BrokerProcess(barnabas)) {
        createTopics();
        storeVersions();
        broker.stop();
      }
      try (BrokerProcess broker = new BrokerProcess(barnabas)) {
        measureRegistry(broker);
        measureValidation();
      }
    } finally {
      Folders.delete(folder);
    }
  }

  private static void measureRegistry(BrokerProcess broker)
      throws IOException, InterruptedException, ExecutionException {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", BROKER))) {
      admin.listTopics().names().get();
    }
    double unusedMiB = broker.residentMiB();
    long began = System.nanoTime();
    lookUp(VERSIONS);
    System.out.printf(
        "first answer with %,d versions: %.2f s; resident MiB: %.0f before, %.0f after%n",
        VERSIONS, (System.nanoTime() - began) / 1e9, unusedMiB, broker.residentMiB());
    measureLookups("first");
    measureLookups("next");
  }

  private static void measureLookups(String which) throws IOException {
    var random = new Random(which.hashCode());
    var latencies = new Latencies();
    for (int i = 0; i < LOOKUPS; i++) {
      long began = System.nanoTime();
      lookUp(1 + random.nextInt(VERSIONS));
      latencies.add(System.nanoTime() - began);
    }
    System.out.printf(
        "the %s %,d lookups by id: p50 %.0f µs, p99 %.0f µs%n",
        which, LOOKUPS, latencies.micros(0.5), latencies.micros(0.99));
  }

  private static void measureValidation() {
    double[][] rates = new double[LEVELS.size()][ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
      for (int level = 0; level < LEVELS.size(); level++) {
        byte[][] values = {record(level + 1)};
        try (var producer = new SaturatingProducer(BROKER, LEVELS.get(level), values, "none")) {
          producer.send(SECONDS / 2);
          rates[level][round] = producer.send(SECONDS) / SECONDS;
          producer.finish();
        }
      }
    }
    Arrays.stream(rates).forEach(Arrays::sort);
    for (int level = 0; level < LEVELS.size(); level++) {
      double median = rates[level][ROUNDS / 2];
      System.out.printf(
          "validation %s: %,.0f records/s of 1 KiB, ×%.2f%n",
          LEVELS.get(level), median, median / rates[0][ROUNDS / 2]);
    }
  }

  private static void createTopics() throws InterruptedException, ExecutionException {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", BROKER))) {
      var schemas =
          new NewTopic("_schemas", 1, (short) 1).configs(Map.of("cleanup.policy", "compact"));
      admin.createTopics(List.of(schemas)).all().get();
      for (String level : LEVELS) {
        boolean off = level.equals("off");
        Map<String, String> configs =
            Map.of(
                "confluent.value.schema.validation",
                Boolean.toString(!off),
                "schema.validation.level",
                off ? "id" : level);
        admin.createTopics(List.of(new NewTopic(level, 1, (short) 1).configs(configs))).all().get();
      }
    }
  }

  /// The first versions are those of the topics. The others have ten fields, ten in each subject.
  private static void storeVersions() {
    var text = new StringSerializer();
    try (var producer = new KafkaProducer<>(Map.of("bootstrap.servers", BROKER), text, text)) {
      for (int id = 1; id <= VERSIONS; id++) {
        boolean ofTopic = id <= LEVELS.size();
        String subject = ofTopic ? LEVELS.get(id - 1) + "-value" : "topic" + id / 10 + "-value";
        String names = "\"subject\":\"%s\",\"version\":%d".formatted(subject, 1 + id % 10);
        String schema = schema(id, ofTopic ? FIELD_PAIRS : 5).replace("\"", "\\\"");
        var _ =
            producer.send(
                new ProducerRecord<>(
                    "_schemas",
                    "{\"keytype\":\"SCHEMA\"," + names + ",\"magic\":1}",
                    "{%s,\"id\":%d,\"schema\":\"%s\",\"deleted\":false}"
                        .formatted(names, id, schema)));
      }
    }
  }

  private static String schema(int id, int fieldPairs) {
    String pair = "{\"name\":\"n%1$d\",\"type\":\"long\"},{\"name\":\"s%1$d\",\"type\":\"string\"}";
    return IntStream.range(0, fieldPairs)
        .mapToObj(pair::formatted)
        .collect(
            Collectors.joining(
                ",", "{\"type\":\"record\",\"name\":\"R" + id + "\",\"fields\":[", "]}"));
  }

  private static byte[] record(int id) {
    ByteBuffer bytes = ByteBuffer.allocate(5 + FIELD_PAIRS * (3 + STRING_BYTES));
    bytes.put((byte) 0).putInt(id);
    for (int i = 0; i < FIELD_PAIRS; i++) {
      bytes.put((byte) 0x80).put((byte) 1).put((byte) (2 * STRING_BYTES));
      bytes.put("x".repeat(STRING_BYTES).getBytes(UTF_8));
    }
    return bytes.array();
  }

  /// Fails unless the schema is found.
  private static void lookUp(int id) throws IOException {
    URI uri = URI.create("http://127.0.0.1:" + REGISTRY_PORT + "/schemas/ids/" + id);
    try (var body = ((HttpURLConnection) uri.toURL().openConnection()).getInputStream()) {
      body.readAllBytes();
    }
  }
}
