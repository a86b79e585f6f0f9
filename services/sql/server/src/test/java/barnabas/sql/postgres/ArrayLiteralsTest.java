package barnabas.sql.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.nio.ByteBuffer;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ArrayLiteralsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      quoteCharacter = '~',
      textBlock =
          """
          n = ANY(ARRAY[1, f(2)]) AND b ¦ n IN (1, f(2)) AND b
          n <> ALL (('{1, -2}'::int4[])) ¦ n NOT IN (1, (-2))
          n != all('{ }') OR n = any(NULL) ¦ n NOT IN (NULL) OR n IN (NULL)
          f = ANY('{a b ,"NULL",null,"\\",}",it''s}') ¦ f IN ('a b', 'NULL', NULL, '",}', 'it''s')
          f = ANY(CONCAT('{"$', '{x}"}')) ¦ f IN (CONCAT('$', '{x}'))
          f = '= ANY(x)' ¦ f = '= ANY(x)'
          """)
  void anyAndAllBecomeLists(String given, String expected) {
    assertThat(ArrayLiterals.withLists(given, Token.all(given)))
        .isEqualToNormalizingWhitespace(expected);
  }

  @Test
  void anyOfAColumnIsRefused() {
    assertState("0A000", () -> Command.of("SELECT * FROM s WHERE n = ANY(numbers)"));
  }

  @Test
  void aParameterOfAnyIsAnArray() {
    Prepared statement =
        Prepared.of("SELECT $1 = ANY($2), $3", List.of(0, 0, 1007)).inferred(_ -> {});

    assertThat(statement.described()).containsExactly(25, 1009, 1007);
    assertThat(statement.literal(2, integers(1, 0, 23, 2, 1, 4, 7, -1), true))
        .isEqualTo("ARRAY[7, NULL]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "1}", "{", "{1", "{1,", "{1,}", "{{1}}", "{1}2", "{\"1}", "{1 OR TRUE}"})
  void aMalformedTextIsRefused(String text) {
    assertState("22P02", () -> ArrayLiterals.of(23, UTF_8.encode(text), false));
  }

  @Test
  void aMalformedBinaryArrayIsRefused() {
    assertState("22P03", () -> ArrayLiterals.of(23, integers(1, 0, 23, 1 << 30, 1, 4, 7), true));
    assertState("22P03", () -> ArrayLiterals.of(23, integers(2, 0, 23, 0, 1, 0, 1), true));
    assertState("22P03", () -> ArrayLiterals.of(23, integers(0, 0, 20), true));
    assertState("22P03", () -> ArrayLiterals.of(23, integers(0, 0, 23, 0), true));
  }

  @Test
  void theLiteralIsBounded() {
    String text = "{" + "1e999,".repeat(1_000) + "1}";

    assertState("54000", () -> ArrayLiterals.of(1700, UTF_8.encode(text), false));
  }

  private static ByteBuffer integers(int... values) {
    ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES * values.length);
    bytes.asIntBuffer().put(values);
    return bytes;
  }

  private static void assertState(String state, ThrowingCallable call) {
    assertThatExceptionOfType(PostgresError.class)
        .isThrownBy(call)
        .extracting(PostgresError::state)
        .isEqualTo(state);
  }
}
