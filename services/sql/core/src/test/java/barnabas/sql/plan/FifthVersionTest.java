package barnabas.sql.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sql.expression.Source;
import barnabas.sql.expression.SourceDefaults;
import barnabas.sql.type.Language;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that only language version 5 has the literals that release 0.4 can't plan, and that
/// definitions of version 4 keep theirs.
class FifthVersionTest {
  private static final String EVENTS =
      "CREATE STREAM e (k STRING KEY, ts TIMESTAMP, d DATE, t TIME, x DOUBLE) WITH (KAFKA_TOPIC='e', VALUE_FORMAT='JSON')";
  private static final String FILTER = "CREATE OR REPLACE STREAM o AS SELECT k, x FROM e WHERE ";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ts > '2026-12-20 09:30:00 UTC'",
        "ts > TIMESTAMP '2026-12-20T10:00[Europe/Paris]'",
        "ROWTIME > '2026-12-20T24:00'",
        "d IN ('2026-12-19', '2026/12/20')",
        "COALESCE(d, '2026/12/20') = d",
        "ARRAY[d] = ARRAY['2026/12/20']",
        "MAP(d := 1)['2026/12/20'] = 1",
        "t > '9:30'",
        "x > INT '1.0'",
        "x > BIGINT '1e3'"
      })
  void aLiteralInANewFormIsStoredOnlyOnceTheUpgradeIsFinalized(String condition) {
    assertThat(create(condition, Language.NEWEST).language()).isEqualTo(Language.NEWEST);
    assertThatThrownBy(() -> create(condition, Language.V4))
        .hasMessageContaining("cluster finalize");
  }

  @Test
  void anInsertWithAQueryConvertsANewFormOnlyOnceTheUpgradeIsFinalized() {
    String text = "INSERT INTO o SELECT k, '2026/12/20' AS d FROM e";
    List<Source> sources = List.of(Script.source(EVENTS, Language.V4));
    Source sink =
        Script.source(
            "CREATE STREAM o (k STRING KEY, d DATE) WITH (KAFKA_TOPIC='o', VALUE_FORMAT='JSON')",
            Language.V4);

    assertThat(new Definitions(text, Map.of(), Language.NEWEST).insert(sources, sink).warnings())
        .isEmpty();
    assertThatThrownBy(() -> new Definitions(text, Map.of(), Language.V4).insert(sources, sink))
        .hasMessageContaining("cluster finalize");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ts > '2026-12-20 09:30:00+02:00'",
        "t > TIME '09:30'",
        "k = '2026/12/20'",
        "d = CAST('2026/12/20' AS DATE)"
      })
  void whatTheEarlierReleasePlansIsStoredBeforeFinalize(String condition) {
    assertThat(create(condition, Language.V4).language()).isEqualTo(Language.V4);
  }

  @Test
  void aLiteralThatNoVersionReadsGetsNoAdviceToFinalize() {
    assertThatThrownBy(() -> create("d = '20.12.2026'", Language.V4))
        .hasMessage("'20.12.2026' is not a valid DATE.");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "x = '0x1p3'",
        "x = DOUBLE '8e0000'",
        "TIME '09:30' = '09:30:00.'",
        "DATE '2026-12-20+02:00' = '2026-12-19'"
      })
  void aStoredQueryKeepsTheValuesOfItsLiterals(String condition) {
    var engine = new MemoryEngine(Script.job(EVENTS + ";" + FILTER + condition, Language.V4));

    assertThat(engine.send("e", "a", "{\"x\":8}", 1).takeTexts()).containsExactly("[a][8.0]@1");
  }

  @Test
  void aStoredQueryKeepsTheLiteralsOfAStructThatItExpands() {
    String query = "CREATE STREAM o AS SELECT k, STRUCT(a := x = '0x1p3')->* FROM e";
    var engine = new MemoryEngine(Script.job(EVENTS + ";" + query, Language.V4));

    assertThat(engine.send("e", "a", "{\"x\":8}", 1).takeTexts()).containsExactly("[a][true]@1");
  }

  @ParameterizedTest
  @CsvSource({
    "d = '2026-12-20+02:00', V4",
    "d = DATE '2026-12-20+02:00', V4",
    "d = '2026-12-20', V5"
  })
  void aReplacementKeepsTheVersionInWhichItsStateWasCounted(String condition, Language language) {
    String query =
        "CREATE OR REPLACE TABLE o AS SELECT k, SUM(CASE WHEN %s THEN 1 ELSE 0 END) FROM e GROUP BY k"
            .formatted(condition);
    Jobs.Parsed stored = Script.job(EVENTS + ";" + query, Language.V4);

    var replaced =
        new Definitions(query, Map.of(), Language.NEWEST)
            .create(stored.sources(), stored.sink(), stored, SourceDefaults.NONE);

    assertThat(replaced.language()).isEqualTo(language);
  }

  private static Definitions.Checked create(String condition, Language newest) {
    return new Definitions(FILTER + condition, Map.of(), newest)
        .create(List.of(Script.source(EVENTS, Language.V4)), null, null, SourceDefaults.NONE);
  }
}
