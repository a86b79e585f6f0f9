package barnabas.sql.service;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import barnabas.sql.engine.Job;
import barnabas.sql.engine.Wait;
import barnabas.testkit.Barnabas;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueryGraphTest {
  private static final String JOIN = "SELECT s.k AS k, n AS v FROM s JOIN t ON s.k = t.v";
  private static final String STREAM_JOIN =
      "SELECT %s.k AS k, %1$s.v AS v FROM %1$s JOIN s WITHIN 1 HOUR ON %1$s.k = s.k";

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

    assertThat(upstream("CTAS_T")).containsExactly("CSAS_C C");
    assertThat(sql.engine().jobs.values())
        .filteredOn(Job::serial)
        .singleElement()
        .matches(job -> job.id().startsWith("CSAS_C"));
  }

  @Test
  void theWaitOutlastsTheParallelism() {
    sql.runInParallel();
    sql.restart();
    sql.service().tidy();

    sql.engine().parallel = false;
    sql.restart();

    assertThat(upstream("CTAS_T")).contains("CSAS_C C");
  }

  @ParameterizedTest
  @CsvSource({
    "STREAM d AS SELECT * FROM s, true",
    "STREAM d AS SELECT * FROM s PARTITION BY v, true",
    "STREAM d WITH (PARTITIONS=3) AS SELECT * FROM s, false",
    "'TABLE d AS SELECT k, MAX(v) AS v FROM s GROUP BY k', false"
  })
  void aJoinIsRefusedIfSubtasksHaveReorderedTheInputOfItsTable(String writer, boolean isAccepted) {
    sql.runInParallel();
    sql.restart();
    sql.run("CREATE " + writer);
    sql.run("CREATE TABLE u AS SELECT v, SUM(k) AS n FROM d GROUP BY v");

    Throwable refusal =
        catchThrowable(
            () -> sql.run("CREATE STREAM l AS SELECT s.k AS k, n FROM s JOIN u ON s.k = u.v"));

    if (isAccepted) {
      assertThat(refusal).isNull();
    } else {
      assertThat(refusal).hasMessageContaining("would miss rows");
    }
  }

  @Test
  void aRunningParallelWriterBecomesSerialWhenAJoinNeedsItsOrder() {
    sql.runInParallel();
    sql.restart();
    sql.run("CREATE STREAM d AS SELECT * FROM s");
    sql.run("CREATE TABLE u AS SELECT v, SUM(k) AS n FROM d GROUP BY v");

    sql.run("CREATE STREAM l AS SELECT s.k AS k, n FROM s JOIN u ON s.k = u.v");

    assertThat(sql.engine().jobs.values())
        .anyMatch(job -> job.id().startsWith("CSAS_D") && job.serial());
  }

  @Test
  void aQueryIsRefusedThatLeadsReorderedRowsToAJoinsTable() {
    sql.runInParallel();
    sql.restart();
    sql.run("CREATE STREAM d WITH (PARTITIONS=3) AS SELECT * FROM s");

    assertThat(catchThrowable(() -> sql.run("INSERT INTO c SELECT * FROM d")))
        .hasMessageContaining("would miss rows");
  }

  @Test
  void aJoinWaitsForALaterWriterUnlessThatReadsItsResults() {
    sql.run("INSERT INTO c WITH (QUERY_ID='LATER') SELECT * FROM s");
    assertThat(upstream("CSAS_J")).containsExactly("CSAS_C C", "LATER C", "CTAS_T T");

    sql.run("INSERT INTO c WITH (QUERY_ID='CYCLE') SELECT * FROM j");
    assertThat(upstream("CSAS_J")).containsExactly("CSAS_C C", "LATER C", "CTAS_T T");
  }

  @Test
  void aJoinDoesNotWaitForAFormerWriterThatNowReadsItsResults() {
    createStreams("a", "b", "d");
    sql.run("INSERT INTO b WITH (QUERY_ID='FIRST') " + STREAM_JOIN.formatted("a"));
    sql.run("INSERT INTO d WITH (QUERY_ID='LINK') SELECT * FROM b");
    sql.run("CREATE STREAM second AS " + STREAM_JOIN.formatted("d"));

    sql.run("TERMINATE LINK");
    sql.run("INSERT INTO a WITH (QUERY_ID='LINK') SELECT * FROM second");

    assertThat(upstream("FIRST")).contains("CSAS_SECOND SECOND");
    assertThat(upstream("CSAS_SECOND")).doesNotContain("FIRST b", "LINK d");
  }

  @Test
  void aDroppedWaitDoesNotReturnWhenTheQueriesFormACycle() {
    sql.runInParallel();
    sql.restart();
    createStreams("a", "b", "d");
    sql.run("INSERT INTO b WITH (QUERY_ID='FIRST') SELECT v AS k, k AS v FROM a PARTITION BY v");
    sql.run("INSERT INTO d WITH (QUERY_ID='LINK') SELECT * FROM b");
    sql.run("CREATE STREAM second AS " + STREAM_JOIN.formatted("d"));
    sql.run("TERMINATE LINK");
    sql.run("INSERT INTO a SELECT * FROM second");
    sql.service().tidy();

    sql.run("INSERT INTO d SELECT * FROM b");

    assertThat(upstream("FIRST")).contains("CSAS_SECOND SECOND");
    assertThat(upstream("CSAS_SECOND")).doesNotContain("FIRST b");
  }

  @Test
  void aJoinDoesNotWaitForANewQueryThatReusesTheIdOfItsTerminatedWriter() {
    createStreams("d");
    sql.run("INSERT INTO d WITH (QUERY_ID='LINK') SELECT * FROM s");
    sql.run("CREATE STREAM second AS " + STREAM_JOIN.formatted("d"));
    sql.run("TERMINATE LINK");

    sql.run("INSERT INTO d WITH (QUERY_ID='LINK') " + STREAM_JOIN.formatted("second"));

    assertThat(upstream("LINK")).contains("CSAS_SECOND SECOND");
    assertThat(upstream("CSAS_SECOND")).doesNotContain("LINK d");
  }

  private void createStreams(String... names) {
    for (String name : names) {
      sql.run(
          "CREATE STREAM %s (k INT KEY, v INT) WITH (KAFKA_TOPIC='%1$s', FORMAT='JSON', PARTITIONS=2)"
              .formatted(name));
    }
  }

  /// Without the numbers that end generated ids.
  private List<String> upstream(String name) {
    var jobs = sql.engine().jobs;
    String id =
        jobs.keySet().stream().filter(each -> each.startsWith(name)).findAny().orElseThrow();
    return Wait.encode(requireNonNull(jobs.get(id)).upstream()).stream()
        .map(each -> each.replaceFirst("_\\d+ ", " "))
        .toList();
  }
}
