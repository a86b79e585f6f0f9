package barnabas.sql.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.testkit.Barnabas;
import java.util.List;
import org.junit.jupiter.api.Test;

class VersionOrderTest {
  private static final String STATEMENTS =
      """
      CREATE STREAM s (k INT KEY, v INT) WITH (KAFKA_TOPIC='s', FORMAT='JSON', PARTITIONS=2)
      CREATE STREAM one (k INT KEY, v INT) WITH (KAFKA_TOPIC='one', FORMAT='JSON', PARTITIONS=1)
      CREATE STREAM copied AS SELECT * FROM s
      CREATE STREAM one_copied AS SELECT * FROM one
      CREATE STREAM rekeyed AS SELECT * FROM copied PARTITION BY v
      CREATE TABLE direct AS SELECT v AS id, COUNT(*) AS n FROM s GROUP BY v
      CREATE TABLE by_key AS SELECT k AS id, COUNT(*) AS n FROM copied GROUP BY k
      CREATE TABLE of_one AS SELECT v AS id, COUNT(*) AS n FROM one_copied GROUP BY v
      CREATE TABLE by_value AS SELECT v AS id, COUNT(*) AS n FROM copied GROUP BY v
      CREATE TABLE by_new_key AS SELECT v AS id, COUNT(*) AS n FROM rekeyed GROUP BY v
      """;

  @Test
  void aJoinIsRefusedOnlyIfItsTableRegroupsTheResultsOfSeveralSubtasks() {
    try (var sql = new SqlFixture(Barnabas.start())) {
      STATEMENTS.lines().forEach(sql::run);
      sql.run("CREATE STREAM serial AS " + join("by_value"));

      sql.runInParallel();

      for (String table : List.of("direct", "by_key", "of_one")) {
        assertThat(sql.run("CREATE STREAM with_" + table + " AS " + join(table)))
            .isInstanceOf(Answer.Done.class);
      }
      for (String table : List.of("by_value", "by_new_key")) {
        for (String prefix : List.of("CREATE STREAM refused AS ", "INSERT INTO serial ", "")) {
          assertThatThrownBy(() -> sql.run(prefix + join(table)))
              .hasMessageContaining("regroups the results of a parallel query");
        }
      }
    }
  }

  private static String join(String table) {
    return "SELECT v, n FROM s JOIN " + table + " t ON s.v = t.id EMIT CHANGES";
  }
}
