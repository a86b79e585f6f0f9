package barnabas.sql.plan;

import static barnabas.sql.plan.Script.compile;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sql.expression.TypedExpression;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExpressionsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      quoteCharacter = '~',
      textBlock =
          """
      1 + 2 * 3 - -4 ¦ 11 INTEGER
      7 / 2 ¦ 3 INTEGER
      -7 % 2 ¦ -1 INTEGER
      2147483648 - 1 ¦ 2147483647 BIGINT
      -2147483648 ¦ -2147483648 INTEGER
      1.10 + 2.5 ¦ 3.60 DECIMAL(4, 2)
      1.5 * 1.5 ¦ 2.25 DECIMAL(5, 2)
      1.0 / 3.0 ¦ 0.333333 DECIMAL(8, 6)
      1e0 / 4 ¦ 0.25 DOUBLE
      1 + NULL ¦ null INTEGER
      'a' + 'b' || 1 ¦ ab1 STRING
      NULL = NULL ¦ false BOOLEAN
      NULL IS NOT DISTINCT FROM NULL ¦ true BOOLEAN
      1 = 1.0 AND NOT 2 < 1e0 OR FALSE ¦ true BOOLEAN
      2 BETWEEN 1 AND 2 AND 3 NOT IN (1, NULL) ¦ true BOOLEAN
      'a.c' LIKE 'a._' AND 'abc' NOT LIKE 'a.%' AND '5%' LIKE '_!%' ESCAPE '!' ¦ true BOOLEAN
      86400000000 = '1972-09-27T00:00' ¦ true BOOLEAN
      DATE '2020-01-02' > TIMESTAMP '2020-01-01 23:00' ¦ true BOOLEAN
      CASE WHEN FALSE THEN 1 / 0 WHEN TRUE THEN 2.5 END ¦ 2.5 DECIMAL(11, 1)
      TIME '03:04' = '03:04:00+00:00' AND TIME '01:04' = CAST('03:04+02' AS TIME) ¦ true BOOLEAN
      CASE 2 WHEN 1 THEN 'a' END ¦ null STRING
      ARRAY[1, 2, 3][1] + ARRAY[1, 2, 3][-1] ¦ 4 INTEGER
      ARRAY[1][0] ¦ null INTEGER
      MAP('a' := 1)['a'] ¦ 1 INTEGER
      STRUCT(a := STRUCT(b := 'x'))->a->b ¦ x STRING
      TRANSFORM(FILTER(ARRAY[1, 2, 3], x => x > 1), x => x * 2) ¦ [4, 6] ARRAY<INTEGER>
      REDUCE(ARRAY[1e0, 2e0], 0, (s, x) => s + x) ¦ 3.0 DOUBLE
      """)
  void anExpressionHasItsValueAndType(String text, String expected) {
    TypedExpression typed = compile(text);

    assertThat(Values.text(typed.of(new Object[0]), typed.type()) + " " + typed.type())
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      quoteCharacter = '~',
      textBlock =
          """
      TRANSFORM(MAP('a' := 1), (k, v) => UCASE(k), (k, v) => v + 1) ¦ {A=2} MAP<STRING, INTEGER>
      CAST(' 12 ' AS BIGINT) ¦ 12 BIGINT
      CAST('12.0' AS INT) ¦ 12 INTEGER
      CAST('1e3' AS BIGINT) ¦ 1000 BIGINT
      CAST(-1.9 AS INT) ¦ -1 INTEGER
      CAST(2147483647.9e0 AS INT) ¦ 2147483647 INTEGER
      CAST(1.005 AS DECIMAL(3, 2)) ¦ 1.01 DECIMAL(3, 2)
      CAST(ARRAY['TRUE', 'yes', 't', '?'] AS ARRAY<BOOLEAN>) ¦ [true, false, false, false] ARRAY<BOOLEAN>
      UCASE('1') = 1 AND 2 = UCASE('2') AND UCASE('2') IN (1, 2) ¦ true BOOLEAN
      ABS(1) = '1.5' OR CAST(1.01 AS DECIMAL(3, 2)) = '1.005' ¦ false BOOLEAN
      ABS(300) IN (3000000000, 10, '100', '3e2', '3e-2') ¦ true BOOLEAN
      UCASE('2020-01-02') > DATE '2020-01-01' AND '10' > 9 ¦ true BOOLEAN
      ARRAY[1, '2'] ¦ [1, 2] ARRAY<INTEGER>
      ARRAY[NULL, 'a', 1, TRUE] ¦ [null, a, 1, true] ARRAY<STRING>
      ARRAY[TRUE, 'y'] ¦ [true, true] ARRAY<BOOLEAN>
      ARRAY[FROM_UNIXTIME(0), '2021-01-01T00:00:00+0200'][2] ¦ 2020-12-31T22:00:00.000 TIMESTAMP
      MAP('a' := 1, 'b' := '2') ¦ {a=1, b=2} MAP<STRING, INTEGER>
      COALESCE(FROM_UNIXTIME(NULL), '2021-01-01') ¦ 2021-01-01T00:00:00.000 TIMESTAMP
      ARRAY[STRUCT(a := 1), STRUCT(b := 'x')] ¦ [Struct{A=1}, Struct{B=x}] ARRAY<STRUCT<`A` INTEGER, `B` STRING>>
      'Abc' ILIKE 'aB%' AND 'a' NOT ILIKE 'B' ¦ true BOOLEAN
      CURRENT_TIMESTAMP > '2020' AND CURRENT_DATE > DATE '2020' ¦ true BOOLEAN
      FORMAT_TIMESTAMP(FROM_UNIXTIME(0), 'HH', 'PDT') ¦ 17 STRING
      FORMAT_TIME(TIME '01:02:03', '''T''HH:mm:ssX') ¦ T01:02:03Z STRING
      LEN(REDUCE(GENERATE_SERIES(1, 5000), '', (s, x) => s || 'abcde')) ¦ 25000 INTEGER
      CAST('2020-05-26T07:59:58.1+02:00' AS TIMESTAMP) ¦ 2020-05-26T05:59:58.100 TIMESTAMP
      '2020-05'::DATE ¦ 2020-05-01 DATE
      CAST(ARRAY['1', NULL] AS ARRAY<INT>) ¦ [1, null] ARRAY<INTEGER>
      CAST(STRUCT(a := 1) AS STRUCT<b INT, a DOUBLE>) ¦ Struct{A=1.0} STRUCT<`B` INTEGER, `A` DOUBLE>
      """)
  void soHasEachOtherKind(String text, String expected) {
    anExpressionHasItsValueAndType(text, expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      quoteCharacter = '~',
      textBlock =
          """
      1 / 0 ¦ Division by zero
      1.0 / 0 ¦ Division by zero
      1.0 % 0 ¦ Division by zero
      2147483647 + 1 ¦ overflow
      REDUCE(GENERATE_SERIES(1, 24), 'a', (s, x) => s || s) ¦ at most
      TRANSFORM(GENERATE_SERIES(1, 2000), x => GENERATE_SERIES(1, 2000)) ¦ at most
      FILTER(GENERATE_SERIES(1, 2000), x => ARRAY_CONTAINS(ARRAY[RPAD('a', 999999, 'a')], '')) ¦ steps
      ENCODE(RPAD('a', 4000000, 'a'), 'utf8', 'hex') ¦ at most
      CAST('x' AS INT) ¦ 'x' is not a valid INTEGER
      CAST('1d' AS DOUBLE) ¦ '1d' is not a valid DOUBLE
      CAST(3000000000 AS INT) ¦ does not fit INTEGER
      CAST(1e19 AS BIGINT) ¦ does not fit BIGINT
      CAST(9223372036854775808 AS BIGINT) ¦ does not fit BIGINT
      CAST(0e0 / 0 AS INT) ¦ does not fit INTEGER
      CAST(99.99 AS DECIMAL(3, 1)) ¦ does not fit DECIMAL(3, 1)
      CAST('2020-02-30' AS DATE) ¦ is not a valid DATE
      """)
  void aValueThatCannotBeComputedIsNullAndIsTold(String text, String words) {
    List<String> reasons = new ArrayList<>();

    Object value = compile(text).orNull(new Object[0], reasons::add);

    assertThat(value).isNull();
    assertThat(reasons).singleElement().asString().contains(words);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      quoteCharacter = '~',
      textBlock =
          """
      1 + 'a' ¦ Unsupported arithmetic types
      1 = TRUE ¦ both INTEGER and BOOLEAN
      ARRAY[1] < ARRAY[2] ¦ cannot be ordered
      ARRAY[TRUE, 'maybe'] ¦ is not a valid BOOLEAN
      TIME '03:04' = '03:04:00+02' ¦ has a zone
      TIME '03:04' IN ('3:04 -00:30', '05:00') ¦ has a zone
      TIME '03:04' = '03:04+99' ¦ is not a valid TIME
      ARRAY[1, 'a'] ¦ is not a valid INTEGER
      ARRAY[UCASE('a'), ABS(1)] ¦ both STRING and INTEGER
      NOT 1 ¦ NOT needs BOOLEAN
      CAST(TRUE AS INT) ¦ Cast of BOOLEAN to INTEGER
      STRUCT(a := 1)->b ¦ field 'B'
      nothing ¦ 'NOTHING' cannot be resolved
      my_udf(1) ¦ MY_UDF
      SUM(1) ¦ is an aggregate
      FILTER(1, x => x) ¦ does not take these arguments
      """)
  void aWrongTypeOrNameIsRefusedAtOnce(String text, String words) {
    assertThatThrownBy(() -> compile(text))
        .isInstanceOf(SqlRefusal.class)
        .hasMessageContaining(words);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      quoteCharacter = '~',
      textBlock =
          """
      ARRAY[%s] ¦ 51 ¦ 50 levels
      TRANSFORM(ARRAY[%s], x => STRUCT(a := x, b := x))[1] ¦ 15 ¦ expanded
      REDUCE(ARRAY[1], 0, (s, x) => %s) ¦ 22 ¦ too deeply
      (%s BETWEEN NULL AND NULL) ¦ 21 ¦ expanded
      """)
  void whatGrowsWithEachLevelIsRefused(String level, int count, String words) {
    String text = "1";
    for (int i = 0; i < count; i++) {
      text = level.formatted(text);
    }

    aWrongTypeOrNameIsRefusedAtOnce(text, words);
  }
}
