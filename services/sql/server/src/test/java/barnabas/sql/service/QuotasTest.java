package barnabas.sql.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sql.engine.Result;
import barnabas.testkit.Barnabas;
import barnabas.wire.AlterClientQuotasResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The broker's quotas of users apply to their statements. A first statement is within the burst,
/// and leaves a debt of minutes.
class QuotasTest {
  private static final String TEXT = "x".repeat(500);
  @AutoClose private static final SqlFixture SQL = new SqlFixture(Barnabas.start());

  @BeforeAll
  static void declare() {
    String with = " WITH (KAFKA_TOPIC='notes', VALUE_FORMAT='JSON', PARTITIONS=1)";
    SQL.run("CREATE STREAM s (id VARCHAR KEY, t VARCHAR)" + with);
    SQL.run("CREATE TABLE t (id VARCHAR PRIMARY KEY, t VARCHAR)" + with);
    SQL.write("notes", "k", Collections.nCopies(2_000, "{\"t\":\"" + TEXT + "\"}"));
    List.of("scan", "lookup", "push", "print", "open")
        .forEach(user -> set(user, "consumer_byte_rate", 1));
    List.of("insert", "rows").forEach(user -> set(user, "producer_byte_rate", 1));
    set("cpu", "request_percentage", 1e-7);
    SQL.restart();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "scan   | consumer_byte_rate | SELECT id FROM s LIMIT 1",
        "lookup | consumer_byte_rate | SELECT id FROM t WHERE id = 'k' LIMIT 1",
        "push   | consumer_byte_rate | SELECT id FROM s EMIT CHANGES LIMIT 1",
        "print  | consumer_byte_rate | PRINT notes FROM BEGINNING LIMIT 1"
      })
  void whatAQueryReadsDelaysOnlyItsUsersNextQuery(String user, String quota, String query) {
    Session session = session(user);
    try (Cursor cursor = cursor(query, session)) {
      assertThat(first(cursor)).hasSize(1);
    }

    assertRefused("SELECT 1", session, quota);
    assertThat(SQL.results("SELECT id FROM t WHERE id = 'k'")).containsExactly("[k]");
  }

  @Test
  void anOpenQueryPausesAndCanBeClosed() {
    Cursor cursor = cursor("SELECT id FROM s", session("open"));
    assertThat(first(cursor)).hasSizeLessThan(2_000);

    assertThat(cursor.next(Duration.ofMillis(150))).isEmpty();
    cursor.close();
    assertThat(cursor.next(Duration.ofMinutes(1))).isNull();
  }

  @Test
  void anInsertDelaysTheNextInsertButNoQuery() {
    Session session = session("insert");
    String insert = "INSERT INTO s VALUES ('k', '" + TEXT + "')";
    SQL.service().execute(insert, session);

    try (Cursor cursor = cursor("SELECT 1", session)) {
      assertThat(first(cursor)).hasSize(1);
    }
    assertRefused(insert, session, "producer_byte_rate");
  }

  @Test
  void aStreamOfRowsIsDelayedToo() {
    Session session = session("rows");
    session.properties().put(Settings.TIMEOUT, "1");
    String row = "{\"id\":\"k\",\"t\":\"" + TEXT + "\"}";
    SQL.service().insert("s", row, session).join();

    assertThatThrownBy(() -> SQL.service().insert("s", row, session).join())
        .hasMessageContaining("producer_byte_rate");
  }

  @Test
  void cpuTimeCountsForTheRequestQuota() {
    Session session = session("cpu");
    cursor("SELECT * FROM s", session).close();

    assertRefused("INSERT INTO s VALUES ('k', 'x')", session, "request_percentage");
  }

  private static void assertRefused(String statement, Session session, String quota) {
    session.properties().put(Settings.TIMEOUT, "1");
    assertThatThrownBy(() -> SQL.service().execute(statement, session))
        .hasMessageContaining(session.caller().principal() + " has exceeded the quota " + quota);
  }

  private static Cursor cursor(String query, Session session) {
    return ((Answer.Rows) SQL.service().execute(query, session)).cursor();
  }

  private static List<Result> first(Cursor cursor) {
    return cursor.next(Duration.ofSeconds(30));
  }

  private static Session session(String user) {
    var session = new Session(new TestUser("User:" + user));
    session.properties().put("auto.offset.reset", "earliest");
    return session;
  }

  private static void set(String user, String key, double value) {
    try (var admin = SQL.cluster().admin()) {
      admin
          .<AlterClientQuotasResponse.EntryData>ask(
              (one, reply) ->
                  one.quotas()
                      .alter(
                          new TreeMap<>(Map.of("user", user)),
                          new TreeMap<>(Map.of(key, value)),
                          reply))
          .join();
    }
  }
}
