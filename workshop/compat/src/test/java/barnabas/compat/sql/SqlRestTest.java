package barnabas.compat.sql;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Suites;
import barnabas.harness.Ports;
import barnabas.harness.Program;
import barnabas.tools.Main;
import barnabas.tools.output.Terminal;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// ksqlDB's REST API and `barnabas sql` at a real broker, with statements that need no Flink.
@Tag("slow")
@Timeout(120)
class SqlRestTest {
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final Map<String, String> EARLIEST =
      Map.of("ksql.streams.auto.offset.reset", "earliest");

  @AutoClose private static Broker broker;
  private static Cli cli;
  private static String url;
  private static String console;
  private static String firstWords;

  @BeforeAll
  static void start() throws Exception {
    url = "http://127.0.0.1:" + Ports.free();
    console = "http://127.0.0.1:" + Ports.free();
    broker =
        Broker.start(
            "sql.listener=" + url,
            "sql.postgres.listener=off",
            "schema.registry.listener=" + console);
    cli = Cli.of(broker);
    firstWords =
        cli.run(
            "sql",
            """
            CREATE STREAM orders (id INT KEY, price DECIMAL(6,2), tags ARRAY<STRING>)
              WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON', PARTITIONS=1);
            INSERT INTO orders VALUES (1, 9.50, ARRAY['a;b']);
            INSERT INTO orders (id, price) VALUES (2, 100)""");
  }

  @Test
  void theFirstCommandHasTheServerStarted() throws Exception {
    JsonNode status = cli.json("sql --status");

    assertThat(firstWords).contains("sql.node=1", "Stream created");
    assertThat(status.get("url").asText()).isEqualTo(url);
    assertThat(get("/info").at("/KsqlServerInfo/version").asText()).isEqualTo("0.29.0");
    assertThat(get("/healthcheck").get("isHealthy").asBoolean()).isTrue();
    assertThat(get("/status/stream/ORDERS/create").get("status").asText()).isEqualTo("SUCCESS");
  }

  @Test
  void recordsLookTheSameEverywhereAndTheirExportIsProducedAgain(@TempDir Path folder)
      throws Exception {
    Path schema =
        Files.writeString(
            folder.resolve("m.proto"), "syntax = \"proto3\"; message M { int32 n = 1; }");
    // The first has a field that the schema lacks, and the second names its schema in a header.
    String records =
        """
        {"key":{"base64":"AAAAAAEACAIQAQ=="},"value":{"base64":"AAAAAAEACAIQAQ=="}}
        {"value":{"base64":"CAM="},"headers":{"__value_schema_id":{"base64":"AAAAAAEA"}}}
        {"key":"Jürgen","value":null,"headers":[{"name":"a"},{"name":"a","value":{"base64":"/w=="}}]}
        {"key":"","value":{"base64":"/wA="}}
        """;
    inProcess("{\"n\":1}", "produce varied -p 0 --value-schema " + schema);
    inProcess(records, "produce varied -p 0 --json --as-record");
    inProcess("", "queues set q --dead-letters --from earliest");
    inProcess("", "consume varied --queue q --reject -n 5");
    inProcess("", "consume q.dlq --from beginning --follow -n 5");
    String[] values = {"{\"n\":1}", "{\"n\":2}", "{\"n\":3}"};

    String export = fromConsole("topics/varied/records/export/decoded");
    inProcess(fromConsole("topics/varied/records/export"), "produce copy --json");

    assertThat(export).contains(values);
    assertThat(Cli.JSON.readerFor(JsonNode.class).readValues(export).readAll())
        .isEqualTo(
            Cli.JSON
                .readerFor(JsonNode.class)
                .readValues(inProcess("", "consume varied --json --decode"))
                .readAll());
    assertThat(inProcess("", "consume copy --json"))
        .isEqualTo(inProcess("", "consume varied --json").replace("varied", "copy"));
    assertThat(Cli.JSON.readTree(fromConsole("topics/varied/records")).findValuesAsText("text"))
        .contains(values);
    assertThat(Cli.JSON.readTree(fromConsole("queues/q/dead-letters")).findValuesAsText("value"))
        .contains(values)
        .isEqualTo(
            Cli.JSON.readTree(inProcess("", "queues dead q --json")).findValuesAsText("value"));
    assertThat(cli.run("sql", "PRINT varied FROM BEGINNING LIMIT 5")).contains(values);
    try (var user = new SqlUser(broker, url)) {
      assertThat(user.rows("SELECT n FROM varied LIMIT 3;")).containsExactly("[1]", "[2]", "[3]");
    }
  }

  private static String fromConsole(String path) throws Exception {
    var request = HttpRequest.newBuilder(URI.create(console + "/console/api/v1/" + path)).build();
    return HTTP.send(request, BodyHandlers.ofString()).body();
  }

  /// A command's standard output, without the start of a JVM.
  private static String inProcess(String input, String command) {
    var out = new ByteArrayOutputStream();
    var terminal = new Terminal(new ByteArrayInputStream(input.getBytes(UTF_8)), out, System.err);
    assertThat(Main.run(terminal, (command + " -b " + broker.address()).split(" ", -1)))
        .as(command)
        .isZero();
    return out.toString(UTF_8);
  }

  @Test
  void statementsAreAnsweredWithTheirEntities() throws Exception {
    String script = "DESCRIBE ${name}; SHOW STREAMS; SHOW TOPICS; SHOW QUERIES; SHOW FUNCTIONS;";

    JsonNode all =
        json("/ksql", Map.of("ksql", script, "sessionVariables", Map.of("name", "orders")));

    assertThat(all)
        .extracting(each -> each.get("@type").asText())
        .containsExactly(
            "sourceDescription", "streams", "kafka_topics", "queries", "function_names");
    JsonNode fields = all.at("/0/sourceDescription/fields");
    assertThat(fields.at("/0/type").asText()).isEqualTo("KEY");
    assertThat(fields.at("/1/schema/parameters/scale").asInt()).isEqualTo(2);
    assertThat(fields.at("/2/schema/memberSchema/type").asText()).isEqualTo("STRING");
  }

  @Test
  void errorsHaveTheirCodes() throws Exception {
    JsonNode unknown = json("/ksql", Map.of("ksql", "SHOW TABLES; DESCRIBE nowhere;"));
    JsonNode query = json("/ksql", Map.of("ksql", "SELECT * FROM orders;"));

    assertThat(unknown.get("error_code").asInt()).isEqualTo(40_001);
    assertThat(unknown.get("statementText").asText()).isEqualTo("DESCRIBE nowhere;");
    assertThat(unknown.get("entities")).hasSize(1);
    assertThat(query.get("error_code").asInt()).isEqualTo(40_002);
    assertThat(get("/ws/query").get("message").asText()).contains("/ws/query");
  }

  @Test
  void queriesComeInEachForm() throws Exception {
    String push = "SELECT id, price FROM orders EMIT CHANGES LIMIT 2;";

    JsonNode array = json("/query", Map.of("ksql", push, "streamsProperties", EARLIEST));
    String lines = post("/query-stream", Map.of("sql", "SELECT * FROM orders;")).body();
    String text = post("/query", Map.of("ksql", "PRINT orders FROM BEGINNING LIMIT 1;")).body();

    assertThat(array.at("/0/header/schema").asText())
        .isEqualTo("`ID` INTEGER, `PRICE` DECIMAL(6, 2)");
    assertThat(array.at("/2/row/columns/0").asInt()).isEqualTo(2);
    assertThat(array.at("/3/finalMessage").asText()).isEqualTo("Limit Reached");
    assertThat(lines).endsWith("\n[1,9.50,[\"a;b\"]]\n[2,100.00,null]\n");
    assertThat(text).startsWith("rowtime: ").contains("a;b").endsWith("partition: 0\n");
  }

  @Test
  void theClientOfNpmWorks() {
    Path folder = Suites.CLIENTS.resolve("ksqldb-client");
    Suites.packages(folder, "ksqldb-client").prepare();

    Program.Ended ended = Program.run(folder, "", List.of("node", "visit.mjs", url));

    assertThat(ended.code()).as(ended.output()).isZero();
  }

  @Test
  void aFileKeepsItsSessionAndStopsAtItsFirstError(@TempDir Path folder) throws Exception {
    String script =
        """
        -- As Notepad saves it.
        SET 'auto.offset.reset'='earliest';
        DEFINE column='price';
        SELECT id, ${column} FROM ${source}
          EMIT CHANGES LIMIT 2;
        DESCRIBE nowhere;
        SHOW TOPICS""";
    Path file = Files.writeString(folder.resolve("a.sql"), script.replace("\n", "\r\n"), UTF_16);

    Program.Ended ended = cli.attempt("sql --define source=orders", "RUN SCRIPT '" + file + "'");

    assertThat(ended.code()).isEqualTo(1);
    assertThat(ended.output())
        .contains("ID  PRICE\n1   9.50\n2   100.00\n", "a.sql, line 6: ")
        .doesNotContain("PARTITIONS");
  }

  @Test
  void aRecordThatCannotBeReadIsShownAndCounted() {
    cli.feed("{\"a\":\"\\u001b[2J\"}\nno JSON\n", "produce mixed -p 0");
    String script =
        "CREATE STREAM mixed (a STRING) WITH (KAFKA_TOPIC='mixed', VALUE_FORMAT='JSON');"
            + " SELECT * FROM mixed";

    Program.Ended ended = cli.feed(script, "sql --json --url " + url);

    assertThat(ended.code()).as(ended.output()).isOne();
    assertThat(ended.output())
        .contains(
            "{\"A\":\"\\u001b[2J\"}",
            "topic mixed, partition 0, offset 1: ",
            "1 unreadable",
            "--allow-skipped");
    assertThat(cli.feed("SELECT * FROM mixed", "sql --allow-skipped --url " + url).code()).isZero();
  }

  private static JsonNode get(String path) throws Exception {
    HttpRequest request = HttpRequest.newBuilder(URI.create(url + path)).build();
    return Cli.JSON.readTree(HTTP.send(request, BodyHandlers.ofString()).body());
  }

  private static JsonNode json(String path, Map<String, ?> body) throws Exception {
    return Cli.JSON.readTree(post(path, body).body());
  }

  private static HttpResponse<String> post(String path, Map<String, ?> body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url + path))
            .POST(BodyPublishers.ofString(Cli.JSON.writeValueAsString(body)))
            .build();
    return HTTP.send(request, BodyHandlers.ofString());
  }
}
