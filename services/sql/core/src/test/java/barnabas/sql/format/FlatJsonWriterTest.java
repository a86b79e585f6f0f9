package barnabas.sql.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sql.type.Field;
import barnabas.sql.type.SqlType.Simple;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Proves that whatever the flat writer accepts, Jackson writes as the same bytes.
class FlatJsonWriterTest {
  private static final List<Field> COLUMNS =
      List.of(
          new Field("S", Simple.STRING),
          new Field("an/int", Simple.INTEGER),
          new Field("L", Simple.BIGINT),
          new Field("D", Simple.DOUBLE),
          new Field("B", Simple.BOOLEAN));
  private static final double[] DOUBLES = {
    -0.0, 1e7, 1e-4, -Double.MIN_NORMAL, Double.NaN, Double.NEGATIVE_INFINITY
  };

  private final FlatJsonWriter flat = new FlatJsonWriter(COLUMNS);

  @Test
  void randomRowsAreDeclinedOrWrittenAsByJackson() {
    var codec = new JsonCodec(COLUMNS, true, JsonReader.Rules.DECLARED);
    var random = new Random(1);
    int accepted = 0;
    for (int round = 0; round < 100_000; round++) {
      Object[] row = row(random);
      ByteBuffer bytes = flat.write(row);
      if (bytes != null) {
        accepted++;
        assertThat(bytes).as(() -> Arrays.toString(row)).isEqualTo(codec.generate(row));
      }
    }

    assertThat(accepted).isGreaterThan(20_000);
  }

  @Test
  void longestNumbersFit() {
    Object[] row = {"", Integer.MIN_VALUE, Long.MIN_VALUE, -Double.MIN_NORMAL, false};

    assertThat(flat.write(row))
        .isEqualTo(
            UTF_8.encode(
                "{\"S\":\"\",\"an/int\":-2147483648,\"L\":-9223372036854775808,"
                    + "\"D\":-2.2250738585072014E-308,\"B\":false}"));
  }

  @Test
  void namesThatNeedEscapesAreLeftToJackson() {
    for (String name : List.of("a\"b", "a\\b", "a\tb", "😀")) {
      assertThat(FlatJsonWriter.supports(List.of(new Field(name, Simple.STRING)))).isFalse();
    }
  }

  private static Object[] row(Random random) {
    var text = new StringBuilder();
    random
        .ints(random.nextInt(4), 0, random.nextBoolean() ? 130 : 400)
        .forEach(text::appendCodePoint);
    Object[] row = {
      text.toString(),
      random.nextInt() >> random.nextInt(32),
      random.nextLong() >> random.nextInt(64),
      random.nextBoolean()
          ? DOUBLES[random.nextInt(DOUBLES.length)]
          : Double.longBitsToDouble(random.nextLong()),
      random.nextBoolean()
    };
    row[random.nextInt(row.length)] = null;
    return row;
  }
}
