package barnabas.sql.plan;

import static barnabas.sql.plan.Script.compile;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sql.engine.Result;
import barnabas.sql.expression.TypedExpression;
import barnabas.sql.type.Values;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Failures inside of expressions, and the limits of their time and memory.
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class EvaluationTest {
  private static final String LARGE = "LPAD('a', 4000000, 'a')";

  private final List<String> failures = new ArrayList<>();

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      quoteCharacter = '~',
      textBlock =
          """
      COALESCE(PARSE_DATE('31.01.2027', 'yyyy-MM-dd'), PARSE_DATE('31.01.2027', 'dd.MM.yyyy')) ¦ 2027-01-31 ¦ 0
      IFNULL(CAST('x' AS INT), 7) ¦ 7 ¦ 0
      COALESCE(CAST('x' AS INT), 1 / 0) ¦ null ¦ 1
      STRUCT(a := PARSE_DATE('x', 'yyyy'), b := 2) ¦ Struct{B=2} ¦ 1
      STRUCT(a := 1 / 0, b := COALESCE(1 / 0, 2)) ¦ Struct{B=2} ¦ 1
      ARRAY[1, 1 / 0] ¦ [1, null] ¦ 1
      PARSE_DATE('x', 'yyyy') IS NULL ¦ true ¦ 1
      TRANSFORM(ARRAY['x', '2027-01-31', 'y'], d => PARSE_DATE(d, 'yyyy-MM-dd')) ¦ [null, 2027-01-31, null] ¦ 1
      """)
  void onlyTheFailingCallIsNull(String text, String expected, int reported) {
    TypedExpression typed = compile(text);

    Object value = typed.orNull(new Object[0], failures::add);

    assertThat(Values.text(value, typed.type())).isEqualTo(expected);
    assertThat(failures).hasSize(reported);
  }

  @Test
  void aQueryWithoutFromReportsAFailedFieldAndGivesTheRest() {
    List<Result> results = run("SELECT STRUCT(a := 1 / 0, b := 2)->b");

    assertThat(results).hasSize(2).contains(new Result.Row(List.of(2), false));
    assertThatThrownBy(() -> run("SELECT 1 / 0")).hasMessageContaining("Division by zero");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      quoteCharacter = '~',
      textBlock =
          """
      INSTR(%s, LPAD('b', 2000000, 'a')) ¦ 0
      INSTR(%s, RPAD('b', 2000000, 'a'), -1) ¦ 0
      INSTR(%s, LPAD('a', 2000000, 'a'), 1, 1000000) ¦ 1000000
      LEN(REPLACE(%s, LPAD('b', 2000000, 'a'), 'c')) ¦ 4000000
      ARRAY_LENGTH(SPLIT(%s, LPAD('b', 2000000, 'a'))) ¦ 1
      """)
  void aSearchTakesLinearTime(String text, int expected) {
    assertThat(value(text.formatted(LARGE))).isEqualTo(expected);
  }

  @Test
  void searchesGiveWhatTheJdkGives() {
    var random = new Random(19);
    for (int round = 0; round < 300; round++) {
      String text = letters(random, random.nextInt(1, 120));
      String part = letters(random, random.nextInt(30));
      int start = random.nextInt(1, text.length() + 1);
      int second = text.indexOf(part, start - 1);
      second = second < 0 ? -1 : text.indexOf(part, second + 1);
      String both = "'" + text + "', '" + part + "'";

      assertThat(value("INSTR(%s, %d, 2)".formatted(both, start))).isEqualTo(second + 1);
      assertThat(value("INSTR(%s, -%d)".formatted(both, start)))
          .isEqualTo(text.lastIndexOf(part, text.length() - start) + 1);
      assertThat(value("REPLACE(%s, 'xy')".formatted(both))).isEqualTo(text.replace(part, "xy"));
      if (!part.isEmpty()) {
        assertThat(value("SPLIT(%s)".formatted(both)))
            .isEqualTo(List.of(text.split(Pattern.quote(part), -1)));
      }
    }
  }

  @Test
  void aRowHasAMemoryBudget() {
    String columns = String.join(", ", Collections.nCopies(150, LARGE));
    String aggregates = "";
    String nested = "1";
    for (int i = 0; i < 40; i++) {
      aggregates += ", COUNT(LPAD('%d', 4000000, 'a'))".formatted(i);
      nested = "INSTR(%s, CAST(%s AS STRING))".formatted(LARGE, nested);
    }

    for (String items : List.of(columns, "1" + aggregates, nested)) {
      assertThatThrownBy(() -> run("SELECT " + items)).hasMessageContaining("at most 32 MiB");
    }
    assertThatThrownBy(() -> run("SELECT SPLIT(" + LARGE + ", '')"))
        .hasMessageContaining("at most 32 MiB");
  }

  @Test
  void thePatternsOfARowHaveALimitOfSteps() {
    String like = "LPAD('a', 100000, 'a') LIKE RPAD('%', 1000, 'b')";
    String many = String.join(", ", Collections.nCopies(11, like));

    assertThatThrownBy(() -> run("SELECT " + many)).hasMessageContaining("steps per row");
    assertThat(value(like)).isEqualTo(false);
  }

  @Test
  void valuesThatAreNoLongerNeededDoNotCount() {
    String sum = String.join(" + ", Collections.nCopies(20, "LEN(" + LARGE + ")"));

    assertThat(value(sum)).isEqualTo(80_000_000);
    assertThat(value("REDUCE(GENERATE_SERIES(1, 20), '', (s, x) => " + LARGE + ") IS NULL"))
        .isEqualTo(false);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"REGEXP_EXTRACT('(a{1,20}c?){90}b', %s)", "%s LIKE RPAD('', 3000, '%%a') + 'b'"})
  void anInterruptCancelsInsideOfAnExpression(String text) throws InterruptedException {
    TypedExpression typed = compile("COALESCE(" + text.formatted(LARGE) + ", NULL)");
    var outcome = new CompletableFuture<RuntimeException>();
    Thread thread =
        Thread.ofPlatform()
            .daemon()
            .start(
                () -> {
                  try {
                    typed.orNull(new Object[0], failures::add);
                  } catch (RuntimeException e) {
                    outcome.complete(e);
                  }
                });
    while (thread.isAlive()
        && List.of(thread.getStackTrace()).stream()
            .noneMatch(frame -> frame.getClassName().endsWith("re2j.Machine"))) {
      Thread.yield();
    }

    thread.interrupt();
    thread.join();

    assertThat(outcome.getNow(null)).isInstanceOf(CancellationException.class);
  }

  private @Nullable Object value(String text) {
    Object value = compile(text).orNull(new Object[0], failures::add);
    assertThat(failures).isEmpty();
    return value;
  }

  private static String letters(Random random, int count) {
    var text = new StringBuilder();
    random.ints(count, 0, 15).forEach(each -> text.append(each == 0 ? 'b' : 'a'));
    return text.toString();
  }

  private static List<Result> run(String query) {
    var pull = new PullQuery(Script.select(query), null);
    List<Result> results = new ArrayList<>();
    try {
      pull.step(
          rows -> {
            rows.add(new Object[0]);
            return false;
          },
          results);
    } finally {
      pull.release();
    }
    return results;
  }
}
