package barnabas.sql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SumsTest {
  private static final String STATISTICS =
      "SELECT n, STDDEV_SAMPLE(CAST(f AS DOUBLE)), CORRELATION(CAST(f AS DOUBLE), -CAST(f AS DOUBLE)) FROM t GROUP BY n";

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      textBlock =
          """
      SUM ¦ DECIMAL(4,2) ¦ 60 ¦ 50 ¦ null ¦ 60.00
      SUM ¦ INT ¦ 2000000000 ¦ 2000000000 ¦ null ¦ 2000000000
      SUM ¦ BIGINT ¦ -1 ¦ -9223372036854775808 ¦ null ¦ -1
      SUM ¦ DOUBLE ¦ 1.5 ¦ 1e17 ¦ 1.0E17 ¦ 1.5
      SUM ¦ DOUBLE ¦ 1.5 ¦ NaN ¦ NaN ¦ 1.5
      SUM ¦ DOUBLE ¦ Infinity ¦ -Infinity ¦ NaN ¦ Infinity
      SUM ¦ DOUBLE ¦ 1e308 ¦ 1e308 ¦ Infinity ¦ 1.0E308
      SUM ¦ DOUBLE ¦ 4.9e-324 ¦ 1e308 ¦ 1.0E308 ¦ 4.9E-324
      AVG ¦ DOUBLE ¦ 1.5 ¦ 1e17 ¦ 5.0E16 ¦ 1.5
      AVG ¦ DOUBLE ¦ 1.5 ¦ NaN ¦ NaN ¦ 1.5
      """)
  void aDeletedRowLeavesNoTrace(
      String function, String type, String good, String bad, String both, String after) {
    var engine =
        new MemoryEngine("SELECT n, %s(CAST(f AS %s)) FROM t GROUP BY n".formatted(function, type));

    engine.send("t", "a", row(good), 0).send("t", "b", row(bad), 1).send("t", "b", null, 2);

    assertThat(engine.takeTexts()).endsWith("[1, " + both + "]", "[1, " + after + "]");
    assertThat(engine.problems())
        .hasSize(both.equals("null") ? 1 : 0)
        .allMatch(problem -> problem.contains("offset 1") && problem.contains("overflow"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"NaN", "Infinity", "-Infinity", "1e17", "1e308", "4.9e-324"})
  void aDeletedRowLeavesNoTraceInStatistics(String bad) {
    var engine = new MemoryEngine(STATISTICS);

    engine.send("t", "a", row(1), 0).send("t", "x", row(bad), 1).send("t", "b", row(3), 2);
    engine.send("t", "c", row(5), 3).send("t", "x", null, 4);

    assertThat(engine.takeTexts()).endsWith("[1, 2.0, -1.0]");
  }

  @Test
  void statisticsAreNaNWhileARowIsNotFinite() {
    var engine = new MemoryEngine(STATISTICS);

    engine.send("t", "a", row(1), 0).send("t", "b", row(3), 1).send("t", "x", row("NaN"), 2);
    engine.send("t", "y", row("Infinity"), 3).send("t", "x", null, 4);

    assertThat(engine.takeTexts()).endsWith("[1, NaN, NaN]");
  }

  @Test
  void aStreamsDoublesAreAddedInOrder() {
    var engine = new MemoryEngine("SELECT n, SUM(CAST(f AS DOUBLE)) FROM s GROUP BY n");

    engine.send("s", "a", row(0.1), 0).send("s", "a", row(0.2), 1).send("s", "a", row(0.3), 2);

    assertThat(engine.takeTexts()).endsWith("[1, 0.6000000000000001]");
  }

  @Test
  void aTableWhoseRowsChangeHasTheExactSumRoundedOnce() {
    var engine = new MemoryEngine("SELECT n, SUM(CAST(f AS DOUBLE)) FROM t GROUP BY n");
    var random = new Random(1);
    double[] values = new double[5];
    for (int key = 0; key < values.length; key++) {
      engine.send("t", "k" + key, row(0), 0);
    }

    for (int i = 0; i < 2_000; i++) {
      int key = random.nextInt(values.length);
      values[key] = Math.scalb(random.nextDouble(-1, 1), random.nextInt(-70, 70));
      engine.send("t", "k" + key, row(values[key]), i);

      BigDecimal exact = BigDecimal.ZERO;
      for (double value : values) {
        exact = exact.add(new BigDecimal(value));
      }
      assertThat(engine.takeTexts()).endsWith("[1, " + exact.doubleValue() + "]");
    }
  }

  private static String row(Object value) {
    return "{\"n\":1,\"f\":\"" + value + "\"}";
  }
}
