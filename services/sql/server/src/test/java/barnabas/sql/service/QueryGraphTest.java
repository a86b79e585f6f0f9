package barnabas.sql.service;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.testkit.Barnabas;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class QueryGraphTest {
  private static final String JOIN = "SELECT s.k AS k, n AS v FROM s JOIN t ON s.k = t.v";

  @AutoClose private final SqlFixture sql = new SqlFixture(Barnabas.start());

  @BeforeEach
  void joinWithARegroupedCopy() {
    sql.run(
        "CREATE STREAM s (k INT KEY, v INT) WITH (KAFKA_TOPIC='s', FORMAT='JSON', PARTITIONS=2)");
    sql.run("CREATE STREAM c AS SELECT * FROM s");
    sql.run("CREATE TABLE t AS SELECT v, MAX(k) AS n FROM c GROUP BY v");
    sql.run("CREATE STREAM j AS " + JOIN);
  }

  @Test
  void withoutParallelismOnlyAJoinWaitsForQueries() {
    assertThat(upstream("CSAS_C")).isEmpty();
    assertThat(upstream("CTAS_T")).containsExactly("C");
    assertThat(upstream("CSAS_J")).containsExactly("CSAS_C C", "CTAS_T T");
  }

  @Test
  void anExistingQueryWaitsForAWriterThatBecomesParallel() {
    sql.runInParallel();
    sql.restart();

    assertThat(((Answer.Done) sql.run("INSERT INTO j " + JOIN)).warnings())
        .singleElement()
        .asString()
        .contains("may reorder");
    assertThat(upstream("CTAS_T")).containsExactly("CSAS_C C");
  }

  @Test
  void aJoinWaitsForALaterWriterUnlessThatReadsItsResults() {
    sql.run("INSERT INTO c WITH (QUERY_ID='LATER') SELECT * FROM s");
    assertThat(upstream("CSAS_J")).containsExactly("CSAS_C C", "LATER C", "CTAS_T T");

    sql.run("INSERT INTO c WITH (QUERY_ID='CYCLE') SELECT * FROM j");
    assertThat(upstream("CSAS_J")).containsExactly("CSAS_C C", "LATER C", "CTAS_T T");
  }

  /// Without the numbers that end generated ids.
  private List<String> upstream(String name) {
    var jobs = sql.engine().jobs;
    String id =
        jobs.keySet().stream().filter(each -> each.startsWith(name)).findAny().orElseThrow();
    return requireNonNull(jobs.get(id)).upstream().stream()
        .map(each -> each.replaceFirst("_\\d+ ", " "))
        .toList();
  }
}
