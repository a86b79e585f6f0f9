package barnabas.chaos.soak;

import static barnabas.chaos.soak.SoakCluster.JSON;
import static barnabas.chaos.soak.SoakCluster.OLD_NODE;

import barnabas.chaos.process.Pause;
import barnabas.chaos.soak.SoakCluster.Port;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/// Runs SQL on [Source#NUMBERS]. An aggregate is right if it has the count and the sum of all
/// numbers between its smallest and its largest.
record Queries(SoakCluster cluster, Source source) {
  private static final String TOTALS =
      "SELECT lane, MIN(n) AS low, MAX(n) AS high, COUNT(*) AS amount, SUM(n) AS total FROM numbers GROUP BY lane";

  static void create(SoakCluster cluster) throws Exception {
    execute(
        cluster,
        """
        SET 'auto.offset.reset'='earliest';
        CREATE STREAM IF NOT EXISTS numbers (k VARCHAR KEY, lane INT, n BIGINT, pad VARCHAR)
          WITH (KAFKA_TOPIC='numbers', VALUE_FORMAT='JSON');
        CREATE STREAM IF NOT EXISTS copied WITH (KAFKA_TOPIC='copy-sql') AS SELECT * FROM numbers;
        CREATE TABLE IF NOT EXISTS totals AS %s;
        """
            .formatted(TOTALS));
  }

  static void checkTotals(JsonNode row) {
    var numbers =
        LongStream.rangeClosed(row.get(1).asLong(), row.get(2).asLong()).summaryStatistics();
    Sequence.requireEqual(
        "the count and sum of " + row,
        List.of(numbers.getCount(), numbers.getSum()),
        List.of(row.get(3).asLong(), row.get(4).asLong()));
  }

  void pull() throws Exception {
    for (JsonNode row : awaitTotals("totals")) {
      Sequence.requireEqual("the first number of " + row, 0, row.get(1).asInt());
    }
  }

  /// The server runs the first query, and Flink the second.
  void push() throws Exception {
    List<JsonNode> rows = select("SELECT n FROM numbers WHERE lane = 1 EMIT CHANGES LIMIT 20;");
    for (int index = 0; index < 20; index++) {
      Sequence.requireEqual(
          "a row of " + rows,
          rows.getFirst().get(0).asInt() + index,
          rows.get(index).get(0).asInt());
    }
    rows = select(TOTALS + " EMIT CHANGES LIMIT 9;");
    rows.subList(0, 9).forEach(Queries::checkTotals);
  }

  void createAndDrop() throws Exception {
    String drop = "DROP TABLE IF EXISTS recent DELETE TOPIC;";
    execute(cluster, drop + "CREATE TABLE recent AS " + TOTALS + ";");
    awaitTotals("recent");
    execute(cluster, drop);
  }

  private List<JsonNode> awaitTotals(String table) throws Exception {
    int end = source.sent();
    var rows = new ArrayList<JsonNode>();
    Rounds.await(
        "the table " + table,
        () -> {
          Pause.ms(2_000);
          rows.clear();
          rows.addAll(select("SELECT * FROM " + table + ";"));
          rows.forEach(Queries::checkTotals);
          return rows.stream().filter(row -> row.get(2).asInt() >= end).count() == Source.LANES;
        });
    return rows;
  }

  private List<JsonNode> select(String sql) throws Exception {
    String body =
        cluster.request(
            "POST", cluster.url(OLD_NODE, Port.SQL) + "/query-stream", Map.of("sql", sql));
    var rows = new ArrayList<JsonNode>();
    for (String line : body.lines().filter(each -> !each.isBlank()).skip(1).toList()) {
      if (!line.startsWith("[")) {
        throw new IOException(line);
      }
      rows.add(JSON.readTree(line));
    }
    return rows;
  }

  private static void execute(SoakCluster cluster, String sql) throws Exception {
    cluster.request("POST", cluster.url(OLD_NODE, Port.SQL) + "/ksql", Map.of("ksql", sql));
  }
}
