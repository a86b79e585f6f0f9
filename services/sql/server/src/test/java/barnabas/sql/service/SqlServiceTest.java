package barnabas.sql.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.application.Cluster;
import barnabas.application.Producer;
import barnabas.client.ProducerRecord;
import barnabas.sql.engine.Dataflow;
import barnabas.sql.engine.Engine;
import barnabas.sql.engine.Job;
import barnabas.sql.engine.QueryCounters;
import barnabas.sql.engine.QueryReader;
import barnabas.sql.engine.Result;
import barnabas.sql.expression.Source;
import barnabas.sql.format.Registry;
import barnabas.sql.plan.Jobs;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.Packed;
import barnabas.sql.type.SqlRefusal;
import barnabas.testkit.Barnabas;
import barnabas.testkit.Fault;
import barnabas.wire.ApiKey;
import barnabas.wire.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Statements on a real broker. The engine only notes what it is asked to run.
class SqlServiceTest {
  private static final String ORDERS =
      "CREATE STREAM orders (id VARCHAR KEY, amount INT) WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON', PARTITIONS=3);";
  private static final String USERS =
      "CREATE TABLE users (id VARCHAR PRIMARY KEY, age INT) WITH (KAFKA_TOPIC='users', VALUE_FORMAT='JSON', PARTITIONS=2);";
  private static final String SUMS =
      "CREATE TABLE sums AS SELECT id, SUM(amount) AS total FROM orders GROUP BY id;";

  private final Barnabas broker = Barnabas.start();
  private final Session admin = new Session(new TestUser("admin"));
  @AutoClose private final SqlFixture sql = new SqlFixture(broker);
  private final Cluster cluster = sql.cluster();
  private final NotingEngine engine = sql.engine();

  @Test
  void aNewServerRunsTheSameJobsButNotPausedOnes() {
    run(
        admin,
        ORDERS
            + SUMS
            + "CREATE STREAM big AS SELECT * FROM orders WHERE amount > 9; PAUSE CSAS_BIG_2");
    Map<String, Job> before = Map.copyOf(engine.jobs);

    sql.restart();

    assertThat(engine.jobs).isEqualTo(before).containsOnlyKeys("CTAS_SUMS_1");
    assertThat(sql.service().persistentQueries())
        .extracting(Answer.QueryInfo::state)
        .containsExactly("PAUSED", "STARTING");
  }

  @Test
  void entriesOfVersionOneAreReadAndABrokenOneCostsOnlyItself() {
    String stream =
        "CREATE STREAM `S` (`N` INTEGER) WITH (KAFKA_TOPIC='s', KEY_FORMAT='KAFKA', VALUE_FORMAT='JSON')";
    String copy = stream.replace("`S`", "`C`").replace("'s'", "'c'");
    Catalog.createCompacted(new Topics(cluster), QueryCounters.TOPIC, QueryCounters.PARTITIONS, 1);
    write(Catalog.TOPIC, "source/BAD", "{{");
    write(
        Catalog.TOPIC,
        "source/S",
        "{\"version\":1,\"owner\":\"User:a\",\"statements\":[\"%s\",\"typed\"]}".formatted(stream));
    write(
        Catalog.TOPIC,
        "query/Q",
        "{\"version\":1,\"owner\":\"User:a\",\"paused\":false,\"starts\":[],\"statements\":[\"%s\",\"%s\",\"INSERT INTO c SELECT * FROM s\"]}"
            .formatted(stream, copy));
    write(Catalog.TOPIC, "sequence", "{\"version\":1,\"sequence\":41}");

    sql.restart();

    assertThat(((Answer.Sources) run(admin, "SHOW STREAMS")).sources())
        .extracting(Source::name)
        .containsExactly("S");
    assertThat(engine.jobs).containsOnlyKeys("Q");
    assertThat(((Answer.Done) run(admin, ORDERS)).sequence()).isEqualTo(42);
  }

  @Test
  void aQueryFromTheLatestRecordBeginsWhereItsStreamEndedAtTheStatement() {
    run(
        admin,
        "SET 'auto.offset.reset'='latest';"
            + ORDERS
            + "INSERT INTO orders VALUES ('a', 1), ('a', 2);"
            + SUMS);

    assertThat(engine.jobs.get("CTAS_SUMS_1").starts())
        .extracting(each -> each.split(" ", -1)[3])
        .containsExactlyInAnyOrder("0", "0", "2");
  }

  @Test
  void aResultIsKeptAsLongAsItsSource() {
    run(
        admin,
        ORDERS.replace("PARTITIONS=3", "PARTITIONS=3, RETENTION_MS=-1")
            + SUMS.replace("GROUP", "WINDOW TUMBLING (SIZE 1 HOUR) GROUP"));

    assertThat(cluster.admin().topicConfigs("SUMS").join())
        .containsEntry("retention.ms", "-1")
        .containsEntry("cleanup.policy", "compact,delete");
  }

  @Test
  void aJoinWaitsForTheQueryThatFillsItsTable() {
    run(
        admin,
        ORDERS + SUMS + "INSERT INTO orders VALUES ('a', 1); SET 'auto.offset.reset'='earliest'");
    run(admin, "CREATE STREAM j AS SELECT o.id, total FROM orders o JOIN sums s ON o.id = s.id");
    Job join = requireNonNull(engine.jobs.get("CSAS_J_2"));

    try (Dataflow flow = Jobs.plan(join, cluster, Registry.NONE);
        QueryReader reader = flow.intake(0, 1, join.starts())) {
      assertThat(topicsRead(reader, 1, Duration.ofMillis(200))).isEmpty();

      writeAt("SUMS", "{\"TOTAL\":1}", 1);
      var topics = new Topics(cluster);
      topics.commit(
          Job.group("CTAS_SUMS_1"), topics.ends(topics.require("orders").partitions()).join());

      assertThat(topicsRead(reader, 2, Duration.ofSeconds(30))).containsExactly("SUMS", "orders");
    }
  }

  @Test
  void aJoinReadsATablesRecordBeforeALaterOneOfItsStream() {
    run(
        admin,
        ORDERS
            + "CREATE TABLE prices (id STRING PRIMARY KEY, n INT) WITH (KAFKA_TOPIC='prices', VALUE_FORMAT='JSON', PARTITIONS=3);"
            + "CREATE STREAM j AS SELECT o.id, p.n FROM orders o JOIN prices p ON o.id = p.id");
    Job join = engine.jobs.values().iterator().next();

    try (Dataflow flow = Jobs.plan(join, cluster, Registry.NONE);
        QueryReader reader = flow.intake(0, 1, join.starts())) {
      for (int timeMs = 1; timeMs <= 20; timeMs++) {
        writeAt("prices", "{}", timeMs);
        writeAt("orders", "{}", timeMs);

        assertThat(topicsRead(reader, 2, Duration.ofSeconds(30)))
            .containsExactly("prices", "orders");
      }
    }
  }

  @Test
  void aPushQueryEndsWhenItsRightIsWithdrawn() {
    run(admin, ORDERS);
    var allowed = new AtomicBoolean(true);
    var reader = new Session(new TestUser("reader", (_, _) -> allowed.get()));
    try (Cursor cursor =
        ((Answer.Rows) run(reader, "SELECT * FROM orders EMIT CHANGES")).cursor()) {
      allowed.set(false);

      assertThatThrownBy(() -> cursor.next(Duration.ofSeconds(30))).hasMessage("READ orders");
    }
  }

  @Test
  void queriesThatWouldFillTheHeapEndOrAreRefused() {
    run(
        admin,
        ORDERS
            + "SET 'auto.offset.reset'='earliest'; INSERT INTO orders VALUES "
            + String.join(",", Collections.nCopies(1_000, "('a', 1)")));

    assertThat(
            rows(
                admin,
                "SELECT EXPLODE(GENERATE_SERIES(1, 100000)) FROM orders EMIT CHANGES LIMIT 2"))
        .hasSize(2);
    assertThatThrownBy(() -> rows(admin, "SELECT COLLECT_LIST(LPAD(id, 2000000, 'x')) FROM orders"))
        .hasMessageContaining("sql.jvm.options");
  }

  @Test
  void aSourceStaysReadOnlyAndATypeItsOwners() {
    run(
        admin,
        ORDERS
            + ORDERS.replace("STREAM orders", "SOURCE STREAM kept").replace("'orders'", "'kept'")
            + "CREATE TYPE t AS INT");

    assertThatThrownBy(
            () ->
                run(
                    admin,
                    "CREATE OR REPLACE STREAM kept WITH (KAFKA_TOPIC='kept') AS SELECT * FROM orders"))
        .hasMessageContaining("SOURCE");
    assertThatThrownBy(
            () -> run(new Session(new TestUser("other", (_, _) -> false)), "DROP TYPE t"))
        .hasMessageContaining("WRITE");
  }

  @Test
  void dropEndsItsOwnQueryAndIsRefusedWhileOthersRead() {
    run(admin, ORDERS + SUMS);

    assertThatThrownBy(() -> run(admin, "DROP STREAM orders")).hasMessageContaining("CTAS_SUMS_1");
    run(admin, "DROP TABLE sums DELETE TOPIC; DROP STREAM orders");

    assertThat(engine.jobs).isEmpty();
    assertThat(cluster.admin().topics().join()).containsKey("orders").doesNotContainKey("SUMS");
  }

  @Test
  void terminateWaitsForItsQueryAndKeepsNoOtherChangeWaiting() throws Exception {
    run(admin, ORDERS + SUMS);
    engine.ended = new CompletableFuture<>();
    var terminate =
        CompletableFuture.supplyAsync(
            () -> run(admin, "TERMINATE ALL"), Thread::startVirtualThread);
    engine.asked.get(60, TimeUnit.SECONDS);

    run(admin, USERS);

    assertThat(terminate).isNotDone();
    engine.ended.complete(null);
    assertThat(terminate).succeedsWithin(Duration.ofSeconds(60));
  }

  @Test
  void troubleIsShownWhileTheCatalogueCannotBeWritten() {
    broker.onCommit().answer(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    assertThatThrownBy(() -> run(admin, ORDERS)).isInstanceOf(SqlRefusal.class);
    Fault fault =
        broker
            .on(ApiKey.INIT_PRODUCER_ID)
            .always()
            .answer(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);

    sql.service().tidy();
    String problem = sql.service().info().problem();
    fault.remove();
    sql.service().tidy();

    assertThat(problem).contains("lacks a permission");
    assertThat(sql.service().info().problem()).isEmpty();
  }

  @Test
  void aPullQuerySeesTheInsertBeforeItAndDescribeShowsWhatTheViewSkipped() {
    run(admin, USERS);
    write("users", "bob", "no JSON");
    for (int age = 0; age < 20; age++) {
      run(admin, "INSERT INTO users VALUES ('anna', " + age + ")");

      assertThat(rows(admin, "SELECT age FROM users WHERE id = 'anna'"))
          .containsExactly(List.of(age));
    }
    assertThat(
            ((Answer.Described) run(admin, "DESCRIBE users")).description().skipped().unreadable())
        .isEqualTo(1);
  }

  @Test
  void aKeyIsFoundInWhicheverPartitionItsProducerChose() {
    run(admin, ORDERS);
    for (int partition = 0; partition < 3; partition++) {
      sql.send(
          new ProducerRecord(
              "orders",
              partition,
              1,
              UTF_8.encode("a"),
              UTF_8.encode("{\"amount\":1}"),
              List.of()));
    }

    assertThat(rows(admin, "SELECT COUNT(*) FROM orders WHERE id = 'a'"))
        .containsExactly(List.of(3L));
  }

  @Test
  void abortedAndOpenTransactionsAreNotRead() {
    run(admin, ORDERS + "INSERT INTO orders VALUES ('a', 1)");
    try (Producer producer = cluster.producer(Map.of("transactional.id", "t"))) {
      producer.begin().join();
      producer.send("orders", "a", "{\"amount\":2}").join();
      producer.abort().join();
      producer.begin().join();
      producer.send("orders", "a", "{\"amount\":3}").join();

      assertThat(rows(admin, "SELECT amount FROM orders")).containsExactly(List.of(1));
    }
  }

  @Test
  void aStrangerIsRefusedEverythingAndShownNothing() {
    run(admin, ORDERS + USERS + SUMS);
    var foreignPeer = new Session(new TestUser("stranger", (_, _) -> false));

    for (String statement :
        List.of(
            "SELECT * FROM orders",
            "SELECT * FROM users WHERE id = 'a'",
            "SELECT * FROM orders EMIT CHANGES",
            "SELECT * FROM _barnabas_sql",
            "SELECT * FROM missing",
            "PRINT orders",
            "DESCRIBE orders",
            "EXPLAIN SELECT * FROM orders",
            "ASSERT TOPIC orders",
            "ASSERT SCHEMA SUBJECT 'orders-value'",
            "INSERT INTO orders VALUES ('a', 1)",
            "CREATE STREAM mine AS SELECT * FROM orders",
            ORDERS.replace("STREAM orders", "STREAM mine"),
            "ALTER STREAM orders ADD COLUMN x INT",
            "DROP TABLE sums",
            "TERMINATE ALL",
            "PAUSE CTAS_SUMS_2")) {
      assertThatThrownBy(() -> run(foreignPeer, statement), statement)
          .extracting("kind")
          .isEqualTo(SqlRefusal.Kind.FORBIDDEN);
    }
    assertThat(((Answer.Sources) run(foreignPeer, "SHOW STREAMS")).sources()).isEmpty();
    assertThat(((Answer.Topics) run(foreignPeer, "SHOW ALL TOPICS")).topics()).isEmpty();
    assertThat(((Answer.Queries) run(foreignPeer, "SHOW QUERIES")).queries()).isEmpty();
  }

  @Test
  void aReaderMayDropItsOwnStreamButWritesNoTopic() {
    run(admin, ORDERS);
    var reader =
        new Session(
            new TestUser(
                "reader",
                (right, _) ->
                    right == Caller.Permission.READ || right == Caller.Permission.DESCRIBE));

    run(reader, ORDERS.replace("STREAM orders", "STREAM mine"));

    assertThatThrownBy(() -> run(reader, SUMS)).hasMessage("WRITE SUMS");
    assertThatThrownBy(() -> run(reader, "DROP STREAM mine DELETE TOPIC"))
        .hasMessage("DELETE orders");
    assertThatThrownBy(() -> run(reader, "DROP STREAM orders")).hasMessage("WRITE orders");
    assertThat(((Answer.Done) run(reader, "DROP STREAM mine")).message()).contains("was dropped");
  }

  @Test
  void noStatementWritesTheCatalogue() {
    run(admin, ORDERS);

    assertThatThrownBy(
            () ->
                run(
                    admin,
                    "CREATE STREAM x WITH (KAFKA_TOPIC='_barnabas_sql') AS SELECT * FROM orders"))
        .hasMessageContaining("read-only");
  }

  /// The topics of the next events that a reader sends to stages.
  private static List<Object> topicsRead(QueryReader reader, int count, Duration wait) {
    List<Object> topics = new ArrayList<>();
    long endNanos = System.nanoTime() + wait.toNanos();
    while (topics.size() < count && System.nanoTime() - endNanos < 0) {
      reader.available().join();
      reader.advance(packet -> topics.add(requireNonNull(Packed.values(packet.payload())[3])));
    }
    return topics;
  }

  private void writeAt(String topic, String value, long timeMs) {
    sql.send(
        new ProducerRecord(
            topic, ProducerRecord.ANY, timeMs, UTF_8.encode("a"), UTF_8.encode(value), List.of()));
  }

  private void write(String topic, String key, String value) {
    sql.write(topic, key, List.of(value));
  }

  private Answer run(Session session, String script) {
    return sql.service().split(script).stream()
        .map(each -> sql.service().execute(each, session))
        .toList()
        .getLast();
  }

  private List<List<Object>> rows(Session session, String query) {
    return SqlFixture.drain(run(session, query)).stream()
        .map(each -> ((Result.Row) each).values())
        .toList();
  }

  static final class NotingEngine implements Engine {
    final Map<String, Job> jobs = new TreeMap<>();
    boolean parallel;
    private final CompletableFuture<String> asked = new CompletableFuture<>();
    private CompletableFuture<Void> ended = CompletableFuture.completedFuture(null);

    @Override
    public void start(Job job, Listener listener) {
      jobs.put(job.id(), job);
    }

    @Override
    public CompletableFuture<Void> stop(String id) {
      return remove(id);
    }

    @Override
    public CompletableFuture<Void> remove(String id) {
      jobs.remove(id);
      asked.complete(id);
      return ended;
    }

    @Override
    public boolean isParallel() {
      return parallel;
    }

    @Override
    public void close() {}
  }
}
