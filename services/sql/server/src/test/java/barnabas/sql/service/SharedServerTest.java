package barnabas.sql.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.application.Cluster;
import barnabas.application.Producer;
import barnabas.sql.engine.Result;
import barnabas.sql.type.SqlRefusal;
import barnabas.testkit.Barnabas;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Users who don't trust each other. `admin` has all rights, and every other user those on topics
/// that begin with the user's name and a dash.
@Tag("slow")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SharedServerTest {
  private static final String STREAM =
      "CREATE STREAM %s (%s INT) WITH (KAFKA_TOPIC='%s', VALUE_FORMAT='JSON', PARTITIONS=1)";
  private static final String SLOW =
      "LEN(REGEXP_EXTRACT('(a{1,20}c?){90}b', LPAD('a', 4000000, 'a')))";

  private final List<String> audit = new ArrayList<>();
  private final Session admin = new Session(new User("admin", audit));
  private final Session alice = new Session(new User("alice", audit));
  @AutoClose private final SqlFixture sql = new SqlFixture(Barnabas.start());
  private final Cluster cluster = sql.cluster();

  @Test
  void aTypeNeedsARightAndNamesAndDefinitionsHaveLimits() {
    run(alice, STREAM.formatted("mine", "n", "alice-1"));
    String wide =
        IntStream.range(0, 1_000)
            .mapToObj(i -> "f".repeat(200) + i + " INT")
            .collect(Collectors.joining(", ", " AS STRUCT<", ">"));

    assertThatThrownBy(() -> run(new Session(new User("nobody", audit)), "CREATE TYPE t AS INT"))
        .hasMessage("WRITE _barnabas_sql");
    for (String statement :
        List.of("CREATE TYPE %s AS INT", STREAM.formatted("%s", "n", "alice-1"))) {
      assertThatThrownBy(() -> run(alice, statement.formatted("x".repeat(250))))
          .hasMessage("A name can have at most 249 characters.");
    }
    assertThatThrownBy(
            () -> IntStream.range(0, 200).forEach(i -> run(alice, "CREATE TYPE t" + i + wide)))
        .hasMessageContaining("The definitions of one user are limited to");

    run(admin, "CREATE TYPE other" + wide);
    run(alice, "DROP TYPE t0");
    assertThat(((Answer.Done) run(alice, "CREATE TYPE t0" + wide)).message())
        .contains("Registered");
  }

  @Test
  void aCatalogueThatIsTooLargeLoadsWithoutItsOverlongNames() {
    run(admin, STREAM.formatted("orders", "n", "orders"));
    try (Producer producer = cluster.producer(Map.of("compression.type", "lz4"))) {
      for (int i = 0; i <= Catalog.LOADED_BYTES_MAX / 1_000_000; i++) {
        String name = "T".repeat(500_000) + i;
        producer
            .send(
                Catalog.TOPIC,
                "type/" + name,
                "{\"version\":1,\"owner\":\"nobody\",\"statements\":[\"CREATE TYPE %s AS INT\"]}"
                    .formatted(name))
            .join();
      }
    }

    sql.restart();

    run(alice, STREAM.formatted("mine", "n", "alice-1"));
    assertThat(((Answer.Sources) run(admin, "SHOW STREAMS")).sources()).hasSize(2);
    assertThat(((Answer.TypeList) run(admin, "SHOW TYPES")).types().size()).isZero();
  }

  @Test
  void aCatalogueThatIsTooLargeLoadsItsQueriesFirstAndReservesTheOtherNames() {
    run(admin, STREAM.formatted("orders", "n", "orders"));
    run(
        admin,
        "CREATE STREAM big AS SELECT n, '%s' AS t FROM orders".formatted("x".repeat(200_000)));
    long last = Catalog.LOADED_BYTES_MAX / 100_000;
    try (Producer producer = cluster.producer(Map.of("compression.type", "lz4"))) {
      for (long i = 1_000; i <= 1_000 + last; i++) {
        String type =
            "{\"version\":1,\"owner\":\"nobody\",\"statements\":[\"CREATE TYPE T%d AS INT\"]%s}";
        var _ = producer.send(Catalog.TOPIC, "type/T" + i, type.formatted(i, " ".repeat(100_000)));
      }
    }

    sql.restart();

    assertThat(sql.service().persistentQueries()).hasSize(1);
    assertThat(((Answer.Sources) run(admin, "SHOW STREAMS")).sources()).hasSize(2);
    assertThatThrownBy(() -> run(admin, "CREATE TYPE t" + (1_000 + last) + " AS INT"))
        .hasMessageContaining("was not loaded");
  }

  @Test
  void aStreamTakesNoNameThatItsCreatorMayNotWrite() {
    cluster.admin().createTopic("payments", 1).join();
    run(admin, STREAM.formatted("`salaries`", "n", "hr"));
    run(alice, STREAM.formatted("refunds", "n", "alice-1"));
    cluster.admin().createTopic("refunds", 1).join();

    for (String statement :
        List.of(
            STREAM.formatted("payments", "n", "alice-1"),
            STREAM.formatted("`Payments`", "n", "alice-1"),
            STREAM.formatted("salaries", "n", "alice-1"),
            "CREATE STREAM payments WITH (KAFKA_TOPIC='alice-2') AS SELECT * FROM refunds")) {
      assertThatThrownBy(() -> run(alice, statement), statement)
          .extracting("kind")
          .isEqualTo(SqlRefusal.Kind.FORBIDDEN);
    }
    for (String statement :
        List.of(
            "SELECT * FROM refunds",
            "INSERT INTO refunds VALUES (1)",
            "CREATE STREAM c AS SELECT * FROM refunds")) {
      assertThatThrownBy(() -> run(admin, statement), statement).hasMessageContaining("ambiguous");
    }
    run(admin, STREAM.formatted("payments", "n", "payments-v2"));
    assertThat(results(alice, "SELECT * FROM refunds")).isEmpty();
  }

  @Test
  void aScriptIsNotRedirectedToAnotherUsersTopic() {
    run(alice, STREAM.formatted("orders", "n", "alice-1"));
    String ifMissing = "IF NOT EXISTS orders";

    assertThatThrownBy(() -> run(admin, STREAM.formatted(ifMissing, "n", "shop")))
        .hasMessageContaining("another user's");
    run(admin, STREAM.formatted(ifMissing, "n", "alice-1"));
    run(alice, STREAM.formatted(ifMissing, "n", "alice-2"));

    cluster.admin().createTopic("Orders", 1).join();
    assertThatThrownBy(() -> run(admin, "INSERT INTO orders VALUES (1)"))
        .hasMessageContaining("ambiguous");
  }

  @Test
  void anErrorShowsNeitherTopicNorColumnsOfAHiddenStream() {
    run(admin, STREAM.formatted("pay", "secret_column", "secret-topic"));
    run(admin, "CREATE STREAM copy WITH (KAFKA_TOPIC='secret-copy') AS SELECT * FROM pay");
    run(alice, STREAM.formatted("mine", "n", "alice-1"));

    for (String statement :
        List.of(
            "INSERT INTO pay SELECT * FROM mine",
            "EXPLAIN INSERT INTO pay SELECT * FROM mine",
            "INSERT INTO pay (x) VALUES (1)",
            "SELECT x FROM pay",
            "DESCRIBE pay",
            "DROP TABLE pay",
            "ALTER TABLE pay ADD COLUMN x INT",
            "CREATE OR REPLACE STREAM pay AS SELECT * FROM mine",
            "PAUSE CSAS_COPY_1",
            "TERMINATE ALL")) {
      assertThatThrownBy(() -> run(alice, statement), statement)
          .hasMessageNotContainingAny("secret", "SECRET")
          .extracting("kind")
          .isEqualTo(SqlRefusal.Kind.FORBIDDEN);
    }
  }

  @Test
  void theAuditLogHasTheUserWhoCreatesOrDeletesATopic() {
    run(alice, STREAM.formatted("mine", "n", "alice-1"));
    run(alice, "DROP STREAM mine DELETE TOPIC");
    assertThatThrownBy(
        () ->
            run(alice, STREAM.formatted("bad", "n", "alice-2").replace("=1)", "=1, REPLICAS=9)")));

    assertThat(audit.removeLast()).startsWith("alice INVALID: create topic alice-2: ");
    assertThat(audit)
        .containsExactly(
            "alice done: create topic alice-1",
            "alice done: stream/`MINE`/create",
            "alice done: stream/`MINE`/drop",
            "alice done: delete topic alice-1");
  }

  @Test
  void aRecordThatIsTooLargeIsSkippedAndNamed() {
    run(admin, STREAM.formatted("s", "n", "s"));
    int bytes = (int) (Runtime.getRuntime().maxMemory() / 32);
    var large =
        Map.of(
            "compression.type",
            "zstd",
            "max.request.size",
            "" + 2 * bytes,
            "buffer.memory",
            "" + 2 * bytes);
    try (Producer producer = cluster.producer(large)) {
      producer.send("s", "k", "{\"n\":1}" + " ".repeat(bytes)).join();
      producer.send("s", "k", "{\"n\":2}").join();
    }

    List<Result> results = results(admin, "SELECT n FROM s");

    assertThat(results).hasSize(2).endsWith(new Result.Row(List.of(2), false));
    assertThat(results.getFirst().toString())
        .startsWith("unreadable: s partition 0 offset 0: The record has");
  }

  @Test
  void aQueryEndsAtItsDeadlineInsideOfAnExpression() {
    run(admin, STREAM.formatted("s", "n", "s"));
    run(admin, "SET 'query.timeout.ms' = '150'");

    for (String statement :
        List.of(
            "SELECT " + SLOW,
            "SELECT * FROM s WHERE ROWPARTITION = " + SLOW,
            "INSERT INTO s VALUES (" + SLOW + ")")) {
      assertThatThrownBy(() -> results(admin, statement), statement)
          .hasMessageContaining("cancelled after 150 ms");
    }

    // It would wait for ever if the cancelled ones still had their turns for large rows.
    assertThat(results(alice, "SELECT LEN(LPAD('a', 4000000, 'a'))")).hasSize(1);
  }

  @Test
  void aUserCannotLiftTheDeadlineAboveTheOperatorsCeiling() {
    run(alice, "SET 'query.timeout.ms' = '999999999999'");

    assertThat(Settings.timeout(alice)).isEqualTo(Duration.ofHours(1));
  }

  @Test
  void slowQueriesHoldNoThreadOfTheListeners() {
    List<Cursor> cursors = new ArrayList<>();
    List<CompletableFuture<?>> readers = new ArrayList<>();
    for (int i = 0; i <= Runtime.getRuntime().availableProcessors(); i++) {
      Cursor cursor = ((Answer.Rows) run(alice, "SELECT " + SLOW)).cursor();
      cursors.add(cursor);
      readers.add(
          CompletableFuture.runAsync(
              () -> cursor.next(Duration.ofMinutes(5)), Thread::startVirtualThread));
    }

    var quick =
        CompletableFuture.supplyAsync(() -> results(admin, "SELECT 1"), Thread::startVirtualThread);

    assertThat(quick.join()).containsExactly(new Result.Row(List.of(1), false));
    assertThat(readers).noneMatch(CompletableFuture::isDone);
    cursors.forEach(Cursor::close);
    readers.forEach(CompletableFuture::join);
  }

  @Test
  void aColumnMayBeNamedWithItsSchema() {
    run(admin, STREAM.formatted("orders", "id", "orders"));
    run(admin, "INSERT INTO orders VALUES (7)");

    assertThat(
            results(
                admin,
                "SELECT \"public\".\"orders\".\"id\", public.orders.* FROM \"public\".\"orders\" WHERE public.orders.id = 7"))
        .containsExactly(new Result.Row(List.of(7, 7), false));
  }

  private Answer run(Session session, String statement) {
    return sql.service().execute(statement, session);
  }

  private List<Result> results(Session session, String query) {
    return SqlFixture.drain(run(session, query));
  }

  private record User(String principal, List<String> audit) implements Caller {
    @Override
    public boolean may(Permission right, String topic) {
      return otherMay(principal, right, topic);
    }

    @Override
    public boolean otherMay(String other, Permission right, String topic) {
      return other.equals("admin") || topic.startsWith(other + "-");
    }

    @Override
    public void require(Permission right, String topic) {
      if (!may(right, topic)) {
        throw new SqlRefusal(SqlRefusal.Kind.FORBIDDEN, right + " " + topic);
      }
    }

    @Override
    public void changed(String what) {
      audit.add(principal + " " + what);
    }
  }
}
