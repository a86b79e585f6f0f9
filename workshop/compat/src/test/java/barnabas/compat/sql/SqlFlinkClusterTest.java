package barnabas.compat.sql;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Checkout;
import barnabas.compat.harness.Setup;
import barnabas.harness.Ports;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Runs queries on a [FlinkCluster], whose task managers authenticate to the broker and to its
/// schema registry.
@Tag("sql")
@Timeout(600)
class SqlFlinkClusterTest {
  private static final String PASSWORD = "the-secret-of-sql";
  private static final String KEY_STORE_PASSWORD = "the-secret-of-flinks-client";
  private static final String LOGIN_MODULE =
      "org.apache.kafka.common.security.plain.PlainLoginModule required";
  private static final int KEYS = 50;
  private static final int BULK_KEYS = 10_000;
  private static final int BULK_RECORDS = 200_000;

  private static final String SOURCE =
      """
      CREATE STREAM clicks (usr STRING KEY, id INT)
        WITH (KAFKA_TOPIC='clicks', VALUE_FORMAT='DELIMITED', PARTITIONS=4);
      """;

  private static final String COUNTS =
      """
      CREATE TABLE counts WITH (VALUE_FORMAT='JSON') AS
        SELECT usr, COUNT(*) AS n, SUM(CAST(id AS BIGINT)) AS total FROM clicks GROUP BY usr;
      """;

  private static final String COPIES =
      "CREATE STREAM copies WITH (VALUE_FORMAT='AVRO') AS SELECT * FROM clicks;";

  private static final String JOINED =
      """
      CREATE STREAM joined WITH (VALUE_FORMAT='JSON') AS
        SELECT c.usr, id FROM clicks c JOIN counts t ON c.usr = t.usr;
      """;

  private static final String CHANGES =
      """
      CREATE STREAM changes (usr STRING KEY, n BIGINT, total BIGINT)
        WITH (KAFKA_TOPIC='COUNTS', VALUE_FORMAT='JSON');
      """;

  private final int sqlPort = Ports.free();
  private Path folder;
  private Path flinkFolder;
  private Path taskManagersFile;

  @BeforeEach
  void createFolder() throws IOException {
    folder = Checkout.newFolder("flink-cluster");
    flinkFolder = folder.resolve("flink");
    taskManagersFile = folder.resolve("task-managers.properties");
  }

  @Test
  void resultsAreExactlyOnceAfterAKillAndFlinkNeverGetsThePassword() throws Exception {
    try (var flink = new FlinkCluster(flinkFolder);
        Broker broker = startBroker(flink);
        var user = new SqlUser(broker.address(), "http://127.0.0.1:" + sqlPort, "sql", PASSWORD)) {
      flink.awaitTaskManagers();
      user.eventually(() -> assertThat(Ports.listens(sqlPort)).isTrue());
      user.run(SOURCE);
      String counts = user.start(COUNTS);
      user.eventually(
          () ->
              assertThat(user.explain(counts).toString())
                  .contains("ERROR", "there is no file " + taskManagersFile, "sasl.jaas.config"));
      writeTaskManagersFile();
      String copies = user.start(COPIES);
      for (String query : List.of(counts, copies)) {
        user.eventually(() -> assertThat(flink.taskManagersOf(query)).hasSize(2));
      }

      int records = produceThroughKill(user, flink, counts);

      assertExactlyOnce(user, records);
      assertThat(user.rows("SELECT usr, COUNT(*) FROM copies GROUP BY usr EMIT CHANGES LIMIT 5;"))
          .hasSize(5)
          .allMatch(row -> row.startsWith("[\"user"));
      assertNoSecrets(flink);
    }
  }

  /// The join starts while its table is still being filled.
  @Test
  void aJoinAndItsTableAreExactlyOnceAfterKillsOfTheBrokerAndOfAllOfFlink() throws Exception {
    writeTaskManagersFile();
    try (var flink = new FlinkCluster(flinkFolder);
        Broker broker = startBroker(flink);
        var user = new SqlUser(broker.address(), "http://127.0.0.1:" + sqlPort, "sql", PASSWORD)) {
      user.eventually(() -> assertThat(Ports.listens(sqlPort)).isTrue());
      user.run(SOURCE);
      produceBulk(user);
      user.run(COUNTS + JOINED);
      user.awaitRows("SELECT COUNT(*) FROM joined;", "[" + BULK_RECORDS + "]");
      assertThat(user.rows("SELECT usr, COUNT(*) FROM clicks GROUP BY usr EMIT CHANGES LIMIT 5;"))
          .hasSize(5);

      broker.killAndRestart();
      produceBulk(user);
      user.eventually(() -> assertThat(Ports.listens(sqlPort)).isTrue());
      user.eventually(() -> assertThat(counted(user)).isGreaterThan(BULK_RECORDS));
      flink.killAndRestart();
      produceBulk(user);

      long[] totals = new long[BULK_KEYS];
      IntStream.range(0, BULK_RECORDS).forEach(id -> totals[id % BULK_KEYS] += 3L * id);
      user.awaitRows("SELECT SUM(n) FROM counts;", "[" + 3 * BULK_RECORDS + "]");
      user.awaitRows(
          "SELECT usr, total FROM counts;",
          IntStream.range(0, BULK_KEYS)
              .mapToObj(key -> "[\"user%d\",%d]".formatted(key, totals[key]))
              .toArray(String[]::new));
      user.run(CHANGES);
      user.awaitRows("SELECT COUNT(*) FROM changes;", "[" + 3 * BULK_RECORDS + "]");
      user.awaitRows("SELECT COUNT(*) FROM joined;", "[" + 3 * BULK_RECORDS + "]");
    }
  }

  /// Each click must meet the table's row that the click itself has written.
  @Test
  void aJoinFindsEveryRowOfATableThatRegroupsAnotherQuerysResults() throws Exception {
    writeTaskManagersFile();
    try (var flink = new FlinkCluster(flinkFolder);
        Broker broker = startBroker(flink);
        var user = new SqlUser(broker.address(), "http://127.0.0.1:" + sqlPort, "sql", PASSWORD)) {
      user.eventually(() -> assertThat(Ports.listens(sqlPort)).isTrue());
      user.run(SOURCE);
      produceBulk(user);
      String copies =
          user.start("CREATE STREAM copies WITH (VALUE_FORMAT='JSON') AS SELECT * FROM clicks;");

      user.run(
          """
          CREATE TABLE by_id WITH (FORMAT='JSON') AS
            SELECT id, COUNT(*) AS n FROM copies GROUP BY id;
          CREATE STREAM joined WITH (FORMAT='JSON') AS
            SELECT c.id AS id, n FROM clicks c JOIN by_id t ON c.id = t.id;
          """);
      produceBulk(user);

      user.awaitRows(
          "SELECT COUNT(*), SUM(n) FROM joined;",
          "[%d,%d]".formatted(2 * BULK_RECORDS, 3 * BULK_RECORDS));
      assertThat(flink.taskManagersOf(copies)).hasSize(1);
    }
  }

  private static void produceBulk(SqlUser user) {
    user.produce(
        IntStream.range(0, BULK_RECORDS)
            .mapToObj(id -> new ProducerRecord<>("clicks", "user" + id % BULK_KEYS, "" + id))
            .toList());
  }

  private Broker startBroker(FlinkCluster flink) throws IOException, InterruptedException {
    Path client =
        Files.writeString(
            folder.resolve("client.properties"),
            """
            security.protocol=SASL_PLAINTEXT
            sasl.mechanism=PLAIN
            sasl.jaas.config=%s username="sql" password="%s";
            """
                .formatted(LOGIN_MODULE, PASSWORD));
    Path flinkSettings =
        Files.write(
            folder.resolve("flink.properties"),
            List.of(
                "execution.checkpointing.dir=file://" + flinkFolder.resolve("checkpoints"),
                "parallelism.default=2",
                "security.ssl.rest.keystore-password=" + KEY_STORE_PASSWORD,
                "barnabas.client.config=" + taskManagersFile));
    String settings =
        String.join(
            "\n",
            "sasl.enabled.mechanisms=PLAIN",
            "listener.name.sasl_plaintext.plain.sasl.jaas.config=%s user_sql=\"%s\";"
                .formatted(LOGIN_MODULE, PASSWORD),
            "schema.registry.listener=" + Ports.free(),
            "sql.node=1",
            "sql.listener=127.0.0.1:" + sqlPort,
            "sql.client.config=" + client,
            "sql.flink.config=" + flinkSettings,
            "sql.flink.address=" + flink.address());
    return Broker.start(Setup.of(List.of("SASL_PLAINTEXT"), settings, List.of()));
  }

  /// In UTF-16, with the password behind a config provider.
  private void writeTaskManagersFile() throws IOException {
    Path secrets = Files.writeString(folder.resolve("secrets"), "password=" + PASSWORD);
    Files.writeString(
        taskManagersFile,
        "sasl.jaas.config=%s username=\"sql\" password=\"${file:%s:password}\";\r\n"
            .formatted(LOGIN_MODULE, secrets),
        UTF_16);
  }

  /// Produces from before a query's first results until it has written more without the killed task
  /// manager.
  ///
  /// @return the number of records, whose ids start at 0
  private static int produceThroughKill(SqlUser user, FlinkCluster flink, String query) {
    var done = new AtomicBoolean();
    CompletableFuture<Integer> load =
        CompletableFuture.supplyAsync(() -> produce(user, done), Thread::startVirtualThread);
    try {
      user.eventually(() -> assertThat(counted(user)).isPositive());
      String killed = flink.taskManagersOf(query).getFirst();
      flink.kill(killed);
      user.eventually(
          () -> assertThat(flink.taskManagersOf(query)).hasSize(2).doesNotContain(killed));
      long before = counted(user);
      user.eventually(() -> assertThat(counted(user)).isGreaterThan(before));
    } finally {
      done.set(true);
    }
    return load.join();
  }

  /// Each record waits for its acknowledgement, which limits the rate.
  private static int produce(SqlUser user, AtomicBoolean done) {
    int id = 0;
    for (; !done.get() || id < KEYS; id++) {
      user.produce(List.of(new ProducerRecord<>("clicks", "user" + id % KEYS, "" + id)));
    }
    return id;
  }

  private static long counted(SqlUser user) {
    return user.rows("SELECT n FROM counts;").stream()
        .mapToLong(row -> Long.parseLong(row.substring(1, row.length() - 1)))
        .sum();
  }

  /// Each record is copied once, and changes its key's row once.
  private static void assertExactlyOnce(SqlUser user, int records) {
    List<String> changes = new ArrayList<>();
    long[] totals = new long[KEYS];
    for (int id = 0; id < records; id++) {
      totals[id % KEYS] += id;
      changes.add("[\"user%d\",%d,%d]".formatted(id % KEYS, id / KEYS + 1, totals[id % KEYS]));
    }
    user.run(CHANGES);
    user.awaitRows("SELECT usr, n, total FROM changes;", changes.toArray(String[]::new));
    user.awaitRows(
        "SELECT id FROM copies;",
        IntStream.range(0, records).mapToObj("[%d]"::formatted).toArray(String[]::new));
  }

  private void assertNoSecrets(FlinkCluster flink) throws IOException {
    assertThat(filesWith("AS total", flinkFolder.resolve("jobmanager").toFile()))
        .as("the job manager's files with a serialized query")
        .isNotEmpty();
    Map<String, String> answers = flink.answers();
    for (String secret : List.of(PASSWORD, KEY_STORE_PASSWORD)) {
      assertThat(filesWith(secret, flinkFolder.toFile())).as(secret).isEmpty();
      answers.forEach((path, answer) -> assertThat(answer).as(path).doesNotContain(secret));
    }
  }

  /// The files below a folder that contain a text. Flink deletes files meanwhile.
  private static List<File> filesWith(String text, File file) throws IOException {
    List<File> found = new ArrayList<>();
    if (file.listFiles() instanceof File[] children) {
      for (File child : children) {
        found.addAll(filesWith(text, child));
      }
      return found;
    }
    try {
      return Files.readString(file.toPath(), ISO_8859_1).contains(text) ? List.of(file) : found;
    } catch (NoSuchFileException _) {
      return found;
    }
  }
}
