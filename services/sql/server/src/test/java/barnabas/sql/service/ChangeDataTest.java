package barnabas.sql.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.application.Producer;
import barnabas.client.ProducerRecord;
import barnabas.client.TopicPartition;
import barnabas.sql.format.Registry;
import barnabas.sql.plan.Jobs;
import barnabas.testkit.Barnabas;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// The resources are keys and values of Debezium 3.7.1 for PostgreSQL, with its defaults. `orders`
/// has two rows of the snapshot, an insert with a new column, an update, a delete and its
/// tombstone.
class ChangeDataTest {
  private static final String ORDERS = " WITH (KAFKA_TOPIC='orders', FORMAT='DEBEZIUM_JSON')";

  private final Barnabas broker = Barnabas.start();
  @AutoClose private final SqlFixture sql = new SqlFixture(broker);

  @Test
  void aTableKeepsItsInferredColumnsAndLosesADeletedRowWithoutATombstone() throws IOException {
    write("orders", 0, 2);
    sql.run("CREATE TABLE o" + ORDERS);
    write("orders", 2, 5);

    sql.restart();

    assertThat(sql.results("SELECT * FROM o WHERE id < 3"))
        .containsExactly("[1, tea, 100.00, 2026-03-01, 2026-03-01T08:30:00Z]");
    sql.run("CREATE OR REPLACE TABLE o" + ORDERS);
    assertThat(sql.results("SELECT price, day, note FROM o WHERE placed > '9999-01-01'"))
        .containsExactly("[-9.99, 1969-12-31, a new column]");
  }

  @Test
  void eachFieldOfTheKeyIsAColumnAndDebeziumsTypesAreInferred() throws IOException {
    write("kinds", 0, 1);

    sql.run("CREATE TABLE k WITH (KAFKA_TOPIC='kinds', VALUE_FORMAT='DEBEZIUM_JSON')");

    assertThat(sql.results("SELECT big, r, n, t, ts, tz, j, list FROM k WHERE a = 7 AND b = 'x'"))
        .containsExactly(
            "[8, 0.5, 3.125000000000000000, 03:04:05.678, 1969-12-31T23:59:58.123Z,"
                + " 2026-03-01T08:30:00.987Z, [true], [41, 42]]");
  }

  @Test
  void declaredColumnsConvertTheTypesAndAlsoReadChangesWithoutASchema() throws IOException {
    write("orders", 0, 6);
    sql.write("orders", "{\"id\":9}", List.of("{\"op\":\"c\",\"after\":{\"price\":\"1.5\"}}"));

    sql.run("CREATE TABLE o (id BIGINT PRIMARY KEY, price DOUBLE, day STRING)" + ORDERS);

    assertThat(sql.results("SELECT id, price FROM o"))
        .containsExactlyInAnyOrder("[1, 100.0]", "[3, -9.99]", "[9, 1.5]");
  }

  @Test
  void aStreamAndATopicShowTheChangesWithTypes() throws IOException {
    write("orders", 0, 6);

    sql.run("CREATE STREAM s" + ORDERS);

    assertThat(sql.results("SELECT id, op, before->id, after->price FROM s"))
        .containsExactly(
            "[1, r, null, 10.50]",
            "[2, r, null, 4.25]",
            "[3, c, null, -9.99]",
            "[1, u, null, 100.00]",
            "[2, d, 2, null]");
    assertThat(sql.results("SELECT * FROM orders LIMIT 1").getFirst())
        .startsWith("[{\"id\":1}, null, [1, tea, 10.50, 2026-03-01, 2026-03-01T08:30:00Z, null]");
    sql.run("SET 'auto.offset.reset'='earliest'");
    assertThat(sql.results("SELECT after->price FROM orders EMIT CHANGES LIMIT 1"))
        .containsExactly("[10.50]");
  }

  @Test
  void aQueryThatNamesThePayloadSeesPlainJson() throws IOException {
    write("orders", 0, 1);

    sql.run(
        "CREATE STREAM s (payload STRUCT<after STRUCT<price STRING>>) WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON')");

    assertThat(sql.results("SELECT payload->after->price FROM s")).containsExactly("[BBo=]");
    assertThat(sql.results("SELECT payload->after->price FROM orders")).containsExactly("[BBo=]");
  }

  @Test
  void debeziumsFormatIsNotWrittenAndAQueryWritesTheEnvelope() throws IOException {
    write("orders", 0, 1);
    sql.run("CREATE STREAM s" + ORDERS);

    sql.run("CREATE STREAM prices AS SELECT id, after->price FROM s");

    assertThat(Jobs.parse(sql.job()).sink().valueFormat().name()).isEqualTo("CONNECT_JSON");
    for (String statement :
        List.of(
            "INSERT INTO s (id, op) VALUES (1, 'c')",
            "CREATE STREAM c WITH (FORMAT='DEBEZIUM_JSON') AS SELECT * FROM s")) {
      assertThatThrownBy(() -> sql.run(statement)).hasMessageContaining("can only be read");
    }
  }

  @Test
  void everyTypeIsWrittenInTheEnvelopeAndInferredAgain() {
    sql.run(
        "CREATE STREAM s (k INT KEY, b BOOLEAN, d DOUBLE, m DECIMAL(5,2), ts TIMESTAMP, dt DATE, tm TIME,"
            + " a ARRAY<STRUCT<x INT>>, p MAP<STRING, INT>, q MAP<INT, STRING>, y BYTES)"
            + " WITH (KAFKA_TOPIC='t', FORMAT='CONNECT_JSON', PARTITIONS=2)");
    sql.run(
        "INSERT INTO s VALUES (1, true, 0.5, 10.5, '2020-01-02T03:04:05.006', '1960-01-02', '03:04:05',"
            + " ARRAY[STRUCT(x := 1)], MAP('a' := 1), MAP(2 := 'b'), TO_BYTES('a', 'utf8'))");

    sql.run("CREATE STREAM i WITH (KAFKA_TOPIC='t', FORMAT='CONNECT_JSON')");

    assertThat(sql.results("SELECT k, b, d, m, ts, dt, tm, a, p, q, FROM_BYTES(y, 'utf8') FROM i"))
        .containsExactly(
            "[1, true, 0.5, 10.50, 2020-01-02T03:04:05.006Z, 1960-01-02, 03:04:05, [[1]], {a=1}, {2=b}, a]");
    assertThat(sql.results("SELECT payload->m FROM t")).containsExactly("[BBo=]");
  }

  @Test
  void aTopicWithoutChangesIsRefusedWithTheReason() {
    broker.createTopic("orders");
    assertThatThrownBy(() -> sql.run("CREATE TABLE o" + ORDERS)).hasMessageContaining("no record");

    sql.write("orders", "1", List.of("{}"));
    assertThatThrownBy(() -> sql.run("CREATE TABLE o" + ORDERS)).hasMessageContaining("no valid");

    sql.write(
        "orders",
        "1",
        List.of(
            "{'schema':{'type':'struct','fields':[{'type':'int32','field':'n'}]},'payload':{}}"
                .replace('\'', '"')));
    assertThatThrownBy(() -> sql.run("CREATE TABLE o" + ORDERS))
        .hasMessageContaining("CONNECT_JSON");
  }

  @Test
  void noCheckpointPassesChangesThatWereDeletedBeforeTheirTableReadThem() throws IOException {
    write("orders", 0, 3);
    sql.run("CREATE TABLE o" + ORDERS);
    sql.run("CREATE TABLE copy WITH (FORMAT='JSON') AS SELECT * FROM o");

    try (var flow = Jobs.plan(sql.job(), sql.cluster(), Registry.NONE);
        var admin = sql.cluster().admin();
        var first = flow.intake(0, 1, List.of())) {
      List<String> positions = first.positions();
      admin.deleteRecords(Map.of(new TopicPartition("orders", 0), 1L)).join();

      try (var resumed = flow.intake(0, 1, positions)) {
        assertThatThrownBy(resumed::positions)
            .hasMessageContaining("would differ from the database");
      }
    }
  }

  private void write(String topic, int from, int to) throws IOException {
    try (InputStream file = getClass().getResourceAsStream("/debezium/" + topic + ".tsv");
        Producer producer = sql.cluster().producer()) {
      List<String> lines = new String(file.readAllBytes(), UTF_8).lines().toList();
      for (String line : lines.subList(from, to)) {
        String[] parts = line.split("\t", 2);
        var value = parts[1].equals("null") ? null : UTF_8.encode(parts[1]);
        producer.send(ProducerRecord.of(topic, UTF_8.encode(parts[0]), value)).join();
      }
    }
  }
}
