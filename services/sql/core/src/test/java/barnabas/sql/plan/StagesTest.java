package barnabas.sql.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sql.expression.RawTextCodec;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Examples for each stage, and what [SameAsStreamsTest] can't compare.
class StagesTest {
  private static final String ONE = "{\"n\":1}";
  private static final String TWO = "{\"n\":2}";
  private static final String COUNTS = "CREATE TABLE o AS SELECT k, COUNT(*) AS c FROM s ";

  @Test
  void aRowFromBeforeItsKeysFirstVersionIsCounted() {
    var engine = new MemoryEngine("CREATE STREAM o AS SELECT s.k, t.n FROM s JOIN t ON s.k = t.k");

    engine
        .send("t", "tea", "{}", 50_000)
        .send("s", "tea", "{}", 40_000)
        .send("s", "jam", "{}", 60_000);

    assertThat(engine.take()).isEmpty();
    assertThat(engine.problems())
        .singleElement()
        .asString()
        .contains("dropped", "older than the table's first row");
  }

  @Test
  void aLateRecordIsToldAndAClosedWindowLeavesNoState() {
    var engine =
        new MemoryEngine(
            COUNTS + "WINDOW TUMBLING (SIZE 1 SECOND, GRACE PERIOD 1 SECOND) GROUP BY k");

    engine.send("s", "a", ONE, 1_999).send("s", "a", ONE, 5).send("s", "b", ONE, 2_000);
    engine.send("s", "a", ONE, 6).advance(4_000);

    assertThat(engine.takeTexts())
        .containsExactly("[a, 1000, 2000][1]@1999", "[a, 0, 1000][1]@5", "[b, 2000, 3000][1]@2000");
    assertThat(engine.problems())
        .singleElement()
        .asString()
        .contains("dropped", "offset 3", "closed");
    assertThat(engine.stateCount()).isZero();
  }

  @Test
  void aRecordFromTheFutureClosesNoWindow() {
    var engine =
        new MemoryEngine(
            COUNTS + "WINDOW TUMBLING (SIZE 1 SECOND, GRACE PERIOD 0 SECONDS) GROUP BY k");
    engine.send("s", "a", ONE, 5).send("s", "b", ONE, MemoryEngine.NOW_MS * 1_000).catchUp();

    assertThat(engine.take().getLast().timeMs()).isLessThan(MemoryEngine.NOW_MS * 2);
    assertThat(engine.send("s", "a", ONE, 6).takeTexts()).containsExactly("[a, 0, 1000][2]@6");
  }

  @Test
  void aRowThatCountsInOneOfItsWindowsIsNotDropped() {
    var engine =
        new MemoryEngine(
            COUNTS
                + "WINDOW HOPPING (SIZE 10 SECONDS, ADVANCE BY 5 SECONDS, GRACE PERIOD 0 SECONDS) GROUP BY k");

    engine.send("s", "a", ONE, 100_000).send("s", "a", ONE, 99_000);

    assertThat(engine.problems()).isEmpty();
  }

  @Test
  void aStarTakesAComputedKey() {
    var engine = new MemoryEngine("CREATE STREAM o AS SELECT * FROM s PARTITION BY UCASE(k)");

    assertThat(engine.send("s", "a", ONE, 1).take().getFirst().key()).isEqualTo("[A]");
  }

  /// In Kafka Streams only the rows that reach the window move its clock.
  @Test
  void aRowThatWhereLeavesOutStillClosesWindows() {
    var engine =
        new MemoryEngine(
            COUNTS + "WINDOW TUMBLING (SIZE 1 SECOND) WHERE n = 1 GROUP BY k EMIT FINAL");

    engine.send("s", "a", ONE, 5).send("s", "a", TWO, 1_000).catchUp();

    assertThat(engine.takeTexts()).containsExactly("[a, 0, 1000][1]@5");
  }

  @Test
  void aRowBetweenTwoSessionsJoinsThem() {
    var engine = new MemoryEngine(COUNTS + "WINDOW SESSION (10 MILLISECONDS) GROUP BY k");
    engine.send("s", "a", ONE, 0).send("s", "a", ONE, 20).take();

    engine.send("s", "a", ONE, 10);

    assertThat(engine.takeTexts())
        .containsExactly("[a, 0, 0] gone@0", "[a, 20, 20] gone@20", "[a, 0, 20][3]@20");
  }

  @Test
  void aClosedSessionTakesNoRowWhileTheWatermarkLags() {
    var engine =
        new MemoryEngine(COUNTS + "WINDOW SESSION (10 MILLISECONDS) GROUP BY k EMIT FINAL");

    engine.send("s", "a", ONE, 0).send("s", "b", ONE, 15).send("s", "a", ONE, 8).advance(100);

    assertThat(engine.takeTexts())
        .containsExactly("[a, 0, 0][1]@0", "[a, 8, 8][1]@8", "[b, 15, 15][1]@15");
    assertThat(engine.stateCount()).isZero();
  }

  @Test
  void aJoinEmitsAnUnmatchedRowWhenNoMatchCanArriveAndReportsALateOne() {
    var engine =
        new MemoryEngine(
            "SELECT s.n, r.n FROM s LEFT JOIN r WITHIN 1 SECOND GRACE PERIOD 1 SECOND ON s.k = r.k");

    assertThat(engine.send("s", "a", ONE, 0).advance(2_000).take()).isEmpty();
    assertThat(engine.advance(2_001).takeTexts()).containsExactly("[1, null]");
    assertThat(engine.advance(9_000).send("r", "a", TWO, 500).take()).isEmpty();
    assertThat(engine.problems()).singleElement().asString().contains("window had closed");
    assertThat(engine.stateCount()).isZero();
  }

  @Test
  void threeStreamsAreJoinedOneAfterAnother() {
    var engine =
        new MemoryEngine(
            "SELECT s.n, r.n, x.n FROM s JOIN r WITHIN 1 SECOND ON s.k = r.k JOIN s x WITHIN 1 SECOND ON r.f = x.k");

    engine.send("s", "a", ONE, 0).send("r", "a", "{\"n\":3,\"f\":\"b\"}", 1).send("s", "b", TWO, 2);

    assertThat(engine.takeTexts()).containsExactly("[1, 3, 2]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      textBlock =
          """
      SELECT k, n FROM t WHERE n > 0 ¦ [a, 1] ¦ [a, null] gone
      SELECT t.k, u.n FROM t JOIN u ON t.k = u.k ¦ [a, 2] ¦ [a, null] gone
      SELECT t.k, u.n FROM t JOIN u ON t.f = u.k ¦ [a, 2] ¦ [a, null] gone
      """)
  void aDeletedRowGivesOneTombstoneAndLeavesNoState(String query, String row, String tombstone) {
    var engine = new MemoryEngine(query);

    engine.send("u", "a", TWO, 0).send("t", "a", "{\"n\":1,\"f\":\"a\"}", 1);
    engine.send("t", "a", null, 2).send("t", "a", null, 3).send("u", "a", null, 4);

    assertThat(engine.takeTexts()).containsExactly(row, tombstone);
    assertThat(engine.stateCount()).isZero();
  }

  @Test
  void aTablesRowThatMovesIsTakenBackFromItsGroup() {
    var engine = new MemoryEngine("SELECT n, COUNT(*) FROM t GROUP BY n HAVING COUNT(*) > 0");

    engine.send("t", "a", ONE, 0).send("t", "a", TWO, 1);

    assertThat(engine.takeTexts()).containsExactly("[1, 1]", "[1, null] gone", "[2, 1]");
  }

  @Test
  void aFailedExpressionAndANullGroupAreToldWithTheirOffsets() {
    var engine =
        new MemoryEngine(Script.job("SELECT k, SUM(2 / (n - 1)) FROM s GROUP BY k", Language.V5));

    engine.send("s", "a", TWO, 0).send("s", "a", ONE, 1).send("s", null, TWO, 2);

    assertThat(engine.takeTexts()).containsExactly("[a, 2]", "[a, 2]");
    assertThat(engine.problems())
        .containsExactly(
            "failed: s partition 0 offset 1: Division by zero.",
            "dropped: s partition 0 offset 2: GROUP BY K is NULL.");
  }

  @Test
  void anUnreadableRecordGoesToTheDeadLettersAsItWas() {
    var engine =
        new MemoryEngine(
            "CREATE STREAM d (n INT) WITH (KAFKA_TOPIC='d', VALUE_FORMAT='JSON', DEAD_LETTER_TOPIC='dead'); SELECT n FROM d");

    engine.send("d", null, "oops", 0).send("d", null, ONE, 1);

    assertThat(engine.takeTexts()).containsExactly("[1]");
    assertThat(engine.problems())
        .singleElement()
        .asString()
        .startsWith("unreadable: d partition 0 offset 0");
    assertThat(RawTextCodec.of(engine.deadLetters().getFirst().value())).hasToString("oops");
  }

  @Test
  void rowsAreExplodedAndGetANewKey() {
    var engine =
        new MemoryEngine(
            "CREATE STREAM o AS SELECT n, k, EXPLODE(SPLIT(f, ' ')) AS word FROM s PARTITION BY n");

    engine.send("s", "a", "{\"n\":1,\"f\":\"x y\"}", 7);

    assertThat(engine.takeTexts()).containsExactly("[1][a, x]@7", "[1][a, y]@7");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      quoteCharacter = '~',
      textBlock =
          """
      SELECT n, COUNT(*) FROM s GROUP BY k ¦ not part of GROUP BY: N
      SELECT f, MAX(n) FROM t GROUP BY f ¦ MAX cannot be applied to a table
      SELECT * FROM s WINDOW SESSION (1 HOUR) ¦ WINDOW needs GROUP BY
      SELECT * FROM s EMIT FINAL ¦ needs WINDOW
      SELECT * FROM s ORDER BY n EMIT CHANGES ¦ ORDER BY
      SELECT * FROM s JOIN r ON s.k = r.k ¦ needs WITHIN
      SELECT * FROM t JOIN s ON s.k = t.k ¦ Put the stream first
      SELECT * FROM s JOIN t ON s.k = t.f ¦ primary key
      SELECT * FROM s JOIN t ON s.n = t.k ¦ types don't match
      SELECT n FROM s JOIN t ON s.k = t.k ¦ ambiguous
      CREATE STREAM o AS SELECT n FROM s ¦ must include the key column K
      CREATE STREAM o AS SELECT k, COUNT(*) FROM s GROUP BY k ¦ CREATE TABLE AS
      """)
  void aQueryThatCannotRunIsRefusedWithTheReason(String query, String words) {
    assertThatThrownBy(() -> new MemoryEngine(query))
        .isInstanceOf(SqlRefusal.class)
        .hasMessageContaining(words);
  }
}
