package barnabas.sql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sql.expression.Scope;
import barnabas.sql.expression.Source;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BoundsTest {
  private static final Source SOURCE =
      Sources.parse(
          "CREATE STREAM s (a BIGINT KEY, b STRING KEY, v INT) WITH (KAFKA_TOPIC='s', FORMAT='JSON')");

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      quoteCharacter = '~',
      textBlock =
          """
      a = 1 AND 'x' = s.b ¦ [[1, x]]
      a IN (1, 1 + 1, 1) AND (v > 0 AND b IN ('x', 'y')) ¦ [[1, x], [1, y], [2, x], [2, y]]
      a = '1' AND b IN (1, 'x') ¦ [[1, 1], [1, x]]
      a IN (1, '1.5') AND b = 'x' ¦ null
      a = 1 AND b = DATE '2020-01-01' ¦ null
      a = 1 ¦ null
      a = 1 AND b = 'x' OR v = 1 ¦ null
      a = v AND b = 'x' ¦ null
      a = 1.0 AND b = 'x' ¦ null
      a NOT IN (1) AND b = 'x' ¦ null
      a = 1 AND b = UUID() ¦ null
      """)
  void keysAreListedOnlyIfNoOtherCanMatch(String where, String keys) {
    assertThat(String.valueOf(bounds(where).keys(SOURCE.fields(Source.Place.KEY)))).isEqualTo(keys);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      quoteCharacter = '~',
      textBlock =
          """
      ROWTIME BETWEEN 5 AND 9 ¦ 5 ¦ 9
      ROWTIME = 7 ¦ 7 ¦ 7
      5 <= ROWTIME AND ROWTIME >= 6 AND 9 >= ROWTIME ¦ 6 ¦ 9
      ROWTIME >= '1970-01-01T00:00:01' AND ROWTIME <= TIMESTAMP '1970-01-01 00:00:02' ¦ 1000 ¦ 2000
      ROWTIME > 5 OR v = 1 ¦ 0 ¦ 9223372036854775806
      NOT ROWTIME > 5 AND ROWOFFSET > 5 AND ROWTIME <> 3 ¦ 0 ¦ 9223372036854775806
      """)
  void aRangeHoldsAllThatCanMatch(String where, long lowest, long highest) {
    assertThat(bounds(where).lowest("ROWTIME")).isEqualTo(lowest);
    assertThat(bounds(where).highest("ROWTIME")).isEqualTo(highest);
  }

  private static Bounds bounds(String where) {
    return new Bounds(
        Scope.of(SOURCE, "S"), Script.select("SELECT * FROM s WHERE " + where).where());
  }
}
