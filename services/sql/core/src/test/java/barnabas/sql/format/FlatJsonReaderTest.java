package barnabas.sql.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sql.type.Field;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.Simple;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Proves that whatever the flat reader accepts, the parser reads as the same values.
@Tag("slow")
class FlatJsonReaderTest {
  private static final List<Field> COLUMNS =
      List.of(
          new Field("S", Simple.STRING),
          new Field("I", Simple.INTEGER),
          new Field("L", Simple.BIGINT),
          new Field("D", Simple.DOUBLE),
          new Field("B", Simple.BOOLEAN));
  private static final List<String> NAMES =
      List.of("S", "s", "I", "i", "L", "l", "D", "d", "B", "b", "other", "", "ſ", "\\u0053");
  private static final List<String> VALUES =
      List.of(
          ("null true false 0 -0 7 -7 007 2147483647 2147483648 -2147483648 999999999999999999"
                  + " 9223372036854775808 0.1 -0.0 1. .5 1e3 2.5E-3 123456789.123456789012 \"\""
                  + " \"text\" \"7\" \"größe😀\" \"a\\\"b\" \"\uFFFD\" [1] {\"S\":1} NaN"
                  + " \"a-text-of-several-words!\" \"eight-or-more\\\\-and-größe-too\"")
              .split(" ", -1));
  private static final List<String> SPACES = List.of("", "", "", "", " ", "\r\n\t");
  private static final byte[] DAMAGE = "\0\1 \"\\,:{}-.0e\u007f".getBytes(UTF_8);

  private final JsonCodec codec = new JsonCodec(COLUMNS, true, JsonReader.Rules.DECLARED);

  @Test
  void randomAndDamagedRecordsAreDeclinedOrReadAsByTheParser() {
    var random = new Random(1);
    int accepted = 0;
    for (int round = 0; round < 600; round++) {
      FlatJsonReader flat = reader();
      for (int record = 0; record < 1_000; record++) {
        ByteBuffer bytes = record(random);
        Object[] values = flat.read(bytes);
        if (values != null) {
          accepted++;
          assertThat(Arrays.asList(values))
              .as(() -> UTF_8.decode(bytes.duplicate()).toString())
              .isEqualTo(Arrays.asList(codec.parse(bytes)));
        }
      }
    }

    assertThat(accepted).isGreaterThan(20_000);
  }

  @Test
  void usualRecordIsAccepted() {
    String json =
        "{\"s\": \"größe\", \"i\": -1, \"l\": 2, \"d\": 0.5, \"b\": true, \"x\": \"y\"}\n";

    assertThat(reader().read(UTF_8.encode(json))).containsExactly("größe", -1, 2L, 0.5, true);
  }

  private static FlatJsonReader reader() {
    return new FlatJsonReader(
        COLUMNS, new JsonReader(new SqlType.Struct(COLUMNS), JsonReader.Rules.DECLARED));
  }

  /// It lies between other bytes, and may be damaged or cut short.
  private static ByteBuffer record(Random random) {
    var members =
        new StringJoiner(any(SPACES, random) + ",", "1{", "}" + any(SPACES, random) + "}");
    for (int left = random.nextInt(4); left > 0; left--) {
      members.add(
          "%s\"%s\"%s:%s%s"
              .formatted(
                  any(SPACES, random),
                  any(NAMES, random),
                  any(SPACES, random),
                  any(SPACES, random),
                  any(VALUES, random)));
    }
    byte[] bytes = members.toString().getBytes(UTF_8);
    int length = bytes.length - 2;
    switch (random.nextInt(5)) {
      case 0 -> bytes[1 + random.nextInt(length)] = (byte) random.nextInt();
      case 1 -> bytes[1 + random.nextInt(length)] = DAMAGE[random.nextInt(DAMAGE.length)];
      case 2 -> length = random.nextInt(length + 2);
      default -> {}
    }
    return ByteBuffer.wrap(bytes).slice(1, length);
  }

  private static String any(List<String> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }
}
