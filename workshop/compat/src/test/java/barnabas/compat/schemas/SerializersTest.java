package barnabas.compat.schemas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.compat.Cli;
import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Checkout;
import barnabas.compat.harness.Suite.Preparation;
import barnabas.compat.harness.Suites;
import barnabas.harness.Ports;
import barnabas.harness.Program;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/// Each third-party serializer writes the same orders in all three formats, to topics that validate
/// payloads; so do `produce` and SQL. Every other one must read them, and so must `consume` and
/// SQL.
@Tag("serializers")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SerializersTest {
  private static final Path FOLDER = Suites.CLIENTS.resolve("serializers").toAbsolutePath();
  private static final Path PYTHON = Checkout.TARGET.resolve("python").toAbsolutePath();
  private static final List<String> PYTHON_PACKAGES =
      List.of(
          "python-confluent-kafka",
          "fastavro",
          "protobuf",
          "googleapis-common-protos",
          "jsonschema",
          "orjson",
          "httpx",
          "cachetools",
          "authlib",
          "attrs");

  /// This client leaves out the message indexes of the wire format.
  private static final String WITHOUT_INDEXES = "kafkajs-protobuf";

  private static final List<String> CLIENTS = List.of("confluent-js", "kafkajs", "python");
  private static final Map<String, String> SQL_FORMATS =
      Map.of("avro", "AVRO", "protobuf", "PROTOBUF", "json", "JSON_SR");
  private static final Map<String, String> FILES =
      Map.of("avro", "order.avsc", "protobuf", "order.proto", "json", "order.json");
  private static final String COLUMNS =
      "id AS `id`, item AS `item`, price AS `price`, tags AS `tags`";
  private static final List<String> TOPICS =
      Stream.concat(CLIENTS.stream(), Stream.of("produce", "sql"))
          .flatMap(writer -> FILES.keySet().stream().map(format -> writer + "-" + format))
          .filter(topic -> !topic.equals(WITHOUT_INDEXES))
          .toList();

  private final int registryPort = Ports.free();
  @AutoClose private final Broker broker = Broker.start("schema.registry.listener=" + registryPort);
  private final Cli cli = Cli.of(broker);

  SerializersTest() throws IOException, InterruptedException {}

  @BeforeAll
  void write() throws IOException {
    Suites.packages(FOLDER, "@confluentinc/schemaregistry").prepare();
    List<String> create =
        new ArrayList<>(List.of("micromamba", "create", "-qy", "-c", "conda-forge", "-p"));
    create.add(PYTHON.toString());
    create.addAll(PYTHON_PACKAGES);
    new Preparation(PYTHON.resolve("bin/python"), create).prepare();
    cli.run(
        "topics create "
            + String.join(" ", TOPICS)
            + " "
            + WITHOUT_INDEXES
            + " --config confluent.value.schema.validation=true --config schema.validation.level=payload");
    CLIENTS.forEach(
        client ->
            visit(
                client, "write", TOPICS.stream().filter(each -> each.startsWith(client)).toList()));
    String orders = Files.readString(FOLDER.resolve("orders.jsonl"));
    FILES.forEach(
        (format, file) -> {
          cli.runWithInput(
              orders, "produce produce-" + format + " --value-schema " + FOLDER.resolve(file));
          cli.runWithInput(
              """
              CREATE STREAM out_%s (`id` INT, `item` STRING, `price` DOUBLE, `tags` ARRAY<STRING>)
                WITH (KAFKA_TOPIC='sql-%1$s', VALUE_FORMAT='%s');
              INSERT INTO out_%1$s VALUES (1, 'tea', 3.5, ARRAY['hot']);
              INSERT INTO out_%1$s VALUES (-2, 'Käse 🧀', 0.25, ARRAY['a', 'b']);
              """
                  .formatted(format, SQL_FORMATS.get(format)),
              "sql");
        });
  }

  @ParameterizedTest
  @FieldSource("CLIENTS")
  void aClientReadsWhatAllHaveWritten(String client) throws IOException {
    String output = visit(client, "read", TOPICS);

    for (String topic : TOPICS) {
      String prefix = "RECORD " + topic + " ";
      assertThat(
              parse(
                  output
                      .lines()
                      .filter(line -> line.startsWith(prefix))
                      .map(line -> line.substring(prefix.length()))))
          .as("%s in%n%s", topic, output)
          .isEqualTo(orders());
    }
  }

  @ParameterizedTest
  @FieldSource("TOPICS")
  void consumeAndSqlReadWhatWasWritten(String topic) throws IOException {
    String statements =
        "CREATE STREAM `%s` WITH (KAFKA_TOPIC='%1$s', VALUE_FORMAT='%s'); SELECT %s FROM `%1$s`;"
            .formatted(topic, SQL_FORMATS.get(topic.replaceFirst(".*-", "")), COLUMNS);

    String consumed = cli.run("consume " + topic + " --decode");
    String selected = cli.runWithInput(statements, "sql --json");

    assertThat(parse(consumed.lines().filter(line -> line.startsWith("{")))).isEqualTo(orders());
    assertThat(parse(selected.lines().filter(line -> line.startsWith("{\"id"))))
        .as(selected)
        .isEqualTo(orders());
  }

  @Test
  void consumeAndSqlReadProtobufWithoutMessageIndexes() throws IOException {
    cli.run("topics create unchecked-protobuf");
    visit("kafkajs", "write", List.of("unchecked-protobuf"));

    consumeAndSqlReadWhatWasWritten("unchecked-protobuf");
  }

  @Test
  void protobufWithoutMessageIndexesFailsValidation() {
    assertThatThrownBy(() -> visit("kafkajs", "write", List.of(WITHOUT_INDEXES)))
        .hasMessageContaining("INVALID_RECORD");
  }

  private String visit(String client, String action, List<String> topics) {
    List<String> command = new ArrayList<>();
    command.addAll(
        client.equals("python")
            ? List.of(PYTHON.resolve("bin/python").toString(), "-B", "visit.py")
            : List.of("node", "visit.mjs"));
    command.addAll(List.of(client, broker.address(), "http://127.0.0.1:" + registryPort, action));
    command.addAll(topics);
    Program.Ended ended = Program.run(FOLDER, "", command);
    assertThat(ended.code()).as("%s: %s", command, ended.output()).isZero();
    return ended.output();
  }

  private static List<JsonNode> orders() throws IOException {
    return parse(Files.readAllLines(FOLDER.resolve("orders.jsonl")).stream());
  }

  private static List<JsonNode> parse(Stream<String> lines) throws JsonProcessingException {
    List<JsonNode> records = new ArrayList<>();
    for (String line : lines.toList()) {
      records.add(Cli.JSON.readTree(line));
    }
    return records;
  }
}
