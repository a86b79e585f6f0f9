package barnabas.sql.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.testkit.Barnabas;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests queries on a topic without a declared schema.
@Tag("slow")
class GuessedColumnsTest {
  @AutoClose private final SqlFixture sql = new SqlFixture(Barnabas.builder().topic("t").start());

  @Test
  void aFractionAndAFieldInTheMiddleCount() {
    writeInTheMiddle(1_500, "{\"amount\":10.75,\"note\":\"rare\"}");

    assertThat(sql.results("SELECT SUM(amount), COUNT(*) FROM t"))
        .containsExactly("[30010.75, 3001]");
    assertThat(sql.results("SELECT * FROM t WHERE amount > 10 LIMIT 1"))
        .containsExactly("[k, 10.75, rare]");
  }

  @Test
  void aQueryWithALimitFindsAFarFieldAndAFarOffset() {
    writeInTheMiddle(20_000, "{\"amount\":10.75,\"note\":\"rare\"}");

    assertThat(sql.results("SELECT note FROM t WHERE note IS NOT NULL LIMIT 1"))
        .containsExactly("[rare]");
    assertThat(sql.results("SELECT * FROM t WHERE ROWOFFSET = 20000 LIMIT 1"))
        .containsExactly("[k, 10.75, rare]");
  }

  @Test
  void aStrayTextIsShownAndCountedAndIsReportedByASum() {
    writeInTheMiddle(1_500, "{\"amount\":\"n/a\"}");

    assertThat(sql.results("SELECT COUNT(*) FROM t")).containsExactly("[3001]");
    assertThat(sql.results("SELECT amount FROM t WHERE amount = 'n/a'")).containsExactly("[n/a]");
    assertThat(sql.results("SELECT COUNT(*) FROM t WHERE amount = 10.0")).endsWith("[3000]");
    assertThat(sql.results("SELECT SUM(amount) FROM t WHERE amount > 9"))
        .satisfiesExactly(
            problem -> assertThat(problem).contains("unreadable", "offset 1500", "n/a"),
            row -> assertThat(row).isEqualTo("[30000]"));
  }

  @Test
  void aQueryThatNeedsTheTypesOfTheSampleRunsWithThem() {
    writeInTheMiddle(1_500, "{\"amount\":10.75}");

    assertThat(sql.results("SELECT COUNT(FROM_UNIXTIME(amount)) FROM t"))
        .satisfiesExactly(
            problem -> assertThat(problem).contains("unreadable", "10.75"),
            row -> assertThat(row).isEqualTo("[3000]"));
  }

  @Test
  void namesKeepTheirCaseAndNumbersTheirDigits() {
    sql.write(
        "t",
        "k",
        List.of(
            "{\"id\":1,\"ID\":2,\"big\":12345678901234567890,\"price\":0.1234567890123456789}"));

    assertThat(sql.results("SELECT * FROM t"))
        .containsExactly("[k, 1, 2, 12345678901234567890, 0.1234567890123456789]");
    assertThat(sql.results("SELECT `id`, id FROM t")).containsExactly("[1, 2]");
  }

  @Test
  void oneRecordWithTwoLetterCasesHidesNoOtherRecord() {
    writeInTheMiddle(1_500, "{\"amount\":1,\"AMOUNT\":2.5}");

    assertThat(sql.results("SELECT SUM(amount), COUNT(amount) FROM t"))
        .containsExactly("[30002.5, 3001]");
    assertThat(sql.results("SELECT SUM(`amount`) FROM t")).containsExactly("[30001.0]");
    assertThat(sql.results("SELECT * FROM t WHERE amount > 5")).hasSize(3_000);
  }

  @Test
  void twoLetterCasesInsideAndOfAnObjectHideNoOtherRecord() {
    sql.write(
        "t",
        "k",
        List.of(
            "{\"o\":{\"n\":1}}",
            "{\"o\":{\"n\":2,\"N\":20}}",
            "{\"o\":{\"n\":3},\"O\":{\"n\":300}}"));

    assertThat(sql.results("SELECT SUM(o->n) FROM t")).containsExactly("[321]");
  }

  @Test
  void twoLetterCasesOutsideTheSampleMakeAnUnquotedNameAmbiguous() {
    writeInTheMiddle(1_500, "{\"amount\":10,\"Amount\":7}");

    assertThatThrownBy(() -> sql.results("SELECT SUM(amount) FROM t"))
        .hasMessageContaining("ambiguous");
    assertThat(sql.results("SELECT SUM(`amount`) FROM t")).containsExactly("[30010]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      textBlock =
          """
      SELECT amount FROM t WHERE amount > 9 ¦ [100] [10]
      SELECT MIN(amount), MAX(amount) FROM t ¦ [9, 100]
      SELECT SUM(amount) FROM t ¦ [119]
      SELECT amount AS a FROM t ORDER BY a ¦ [9] [10] [100]
      SELECT * FROM t ORDER BY amount DESC LIMIT 1 ¦ [k, 100]
      """)
  void aStrayTextInTheSampleIsReportedAndNumbersStayNumbers(String query, String rows) {
    writeAmounts("\"n/a\"", "9", "100", "10");

    List<String> results = sql.results(query);

    assertThat(results.getFirst()).contains("unreadable", "offset 0", "n/a");
    assertThat(String.join(" ", results.subList(1, results.size()))).isEqualTo(rows);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      textBlock =
          """
      ASC ¦ [9] [10] [null]
      DESC ¦ [null] [10] [9]
      NULLS FIRST ¦ [null] [9] [10]
      DESC NULLS LAST ¦ [10] [9] [null]
      """)
  void aNullSortsAsTheGreatestNumberUnlessTheQuerySaysOtherwise(String order, String rows) {
    writeAmounts("10", "null", "9");

    assertThat(String.join(" ", sql.results("SELECT amount FROM t ORDER BY amount " + order)))
        .isEqualTo(rows);
  }

  @Test
  void codesThatAreMostlyNumbersStayWholeUnlessTheyAreUsedAsNumbers() {
    writeAmounts("12345", "54321", "\"01234\"");

    assertThat(sql.results("SELECT amount FROM t ORDER BY ROWOFFSET DESC LIMIT 1"))
        .containsExactly("[01234]");
    assertThat(sql.results("SELECT LATEST_BY_OFFSET(amount) FROM t")).containsExactly("[01234]");
    assertThat(sql.results("SELECT MIN(LEN(amount)) FROM t")).containsExactly("[5]");
    assertThat(sql.results("SELECT MIN(amount) FROM t").getFirst()).contains("unreadable", "01234");
  }

  @Test
  void anExactNameWinsAlsoWithNullAndNestedNamesStayApart() {
    sql.write("t", "k", List.of("{\"n\":1,\"N\":2,\"b\":[1],\"B\":[2]}", "{\"n\":5,\"N\":null}"));

    assertThat(sql.results("SELECT `n`, `N`, `b`[1], `B`[1] FROM t"))
        .containsExactly("[1, 2, 1, 2]", "[5, null, null, null]");
  }

  @ParameterizedTest
  @CsvSource({"1, 12E4", "1, +4930", "1, -012", "1.5, 012"})
  void aQuotedCodeIsNoNumber(String number, String code) {
    writeAmounts(number, number, '"' + code + '"');

    assertThat(sql.results("SELECT MAX(amount) FROM t"))
        .satisfiesExactly(
            problem -> assertThat(problem).contains("unreadable", code),
            row -> assertThat(row).isEqualTo("[" + number + "]"));
  }

  @Test
  void aNumericUseOfOneFieldChangesNoOther() {
    sql.write(
        "t",
        "k",
        List.of(
            "{\"id\":1,\"o\":{\"id\":6},\"n\":1}",
            "{\"id\":\"a\",\"o\":{\"id\":7},\"n\":2}",
            "{\"id\":\"b\",\"n\":\"n/a\"}"));

    assertThat(sql.results("SELECT id FROM t WHERE o->id > 5")).containsExactly("[1]", "[a]");
    assertThat(sql.results("SELECT SUM(n), MAX(id) FROM t")).endsWith("[3, a]");
  }

  @ParameterizedTest
  @CsvSource({"LIMIT 1", "EMIT CHANGES LIMIT 1"})
  void aQueryThatHasSeenOnlyASampleFailsAtARecordOfOtherTypes(String end) {
    writeInTheMiddle(20_000, "{\"amount\":10.75}");
    sql.run("SET 'auto.offset.reset'='earliest'");

    assertThatThrownBy(() -> sql.results("SELECT amount FROM t WHERE amount > 10 " + end))
        .hasMessageContainingAll("CREATE STREAM", "offset 20000");
  }

  private void writeAmounts(String... amounts) {
    sql.write("t", "k", Stream.of(amounts).map(each -> "{\"amount\":" + each + "}").toList());
  }

  private void writeInTheMiddle(int countOnEachSide, String value) {
    List<String> values =
        new ArrayList<>(Collections.nCopies(2 * countOnEachSide, "{\"amount\":10}"));
    values.add(countOnEachSide, value);
    sql.write("t", "k", values);
  }
}
