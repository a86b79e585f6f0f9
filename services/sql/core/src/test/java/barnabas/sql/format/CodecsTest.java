package barnabas.sql.format;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.ArrayOf;
import barnabas.sql.type.SqlType.Decimal;
import barnabas.sql.type.SqlType.MapOf;
import barnabas.sql.type.SqlType.Simple;
import barnabas.sql.type.SqlType.Struct;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CodecsTest {
  private static final SqlType POINT = new Struct(List.of(new Field("X", Simple.INTEGER)));
  private static final List<SqlType> SCALARS =
      List.of(
          Simple.STRING,
          Simple.INTEGER,
          Simple.BIGINT,
          Simple.DOUBLE,
          Simple.BOOLEAN,
          new Decimal(22, 2),
          Simple.BYTES,
          Simple.TIMESTAMP,
          Simple.DATE,
          Simple.TIME);
  private static final Object[] ROW = {
    "a,\"é\"",
    1,
    Long.MIN_VALUE,
    2.5,
    true,
    new BigDecimal("12345678901234567890.10"),
    bytes("hi"),
    Instant.ofEpochMilli(1500),
    LocalDate.ofEpochDay(3),
    LocalTime.of(0, 0, 4)
  };

  @Test
  void jsonWritesTimesAsNumbersAndReadsWhatItWrites() {
    Codec codec = codec("JSON", SCALARS.toArray(SqlType[]::new));

    ByteBuffer written = requireNonNull(codec.write(ROW));

    assertThat(written)
        .isEqualTo(
            bytes(
                """
        {"A":"a,\\"é\\"","B":1,"C":-9223372036854775808,"D":2.5,"E":true,\
        "F":12345678901234567890.10,"G":"aGk=","H":1500,"I":3,"J":4000}"""));
    assertThat(codec.read(written)).isEqualTo(ROW);
    assertThat(written.position()).isZero();
  }

  @Test
  void aNameInTheSameCaseWinsAndMissingFieldsAreNull() {
    Codec codec = codec("JSON", Simple.INTEGER, POINT, Simple.STRING);

    assertThat(codec.read(bytes("{\"A\":1,\"a\":2,\"z\":[{}],\"b\":{\"x\":3}}")))
        .containsExactly(1, List.of(3), null);
    assertThat(codec.read(bytes("{\"a\":2,\"A\":1}"))).containsExactly(1, null, null);
  }

  @Test
  void jsonIsCoerced() {
    assertThat(alone(Simple.INTEGER, "\"12\"")).isEqualTo(12);
    assertThat(alone(Simple.BIGINT, "12.0")).isEqualTo(12L);
    assertThat(alone(Simple.STRING, "{\"a\": [1.10, null, \"x\"]}"))
        .isEqualTo("{\"a\":[1.10,null,\"x\"]}");
    assertThat(alone(Simple.TIMESTAMP, "\"1970-01-01T01:00:01+01:00\""))
        .isEqualTo(Instant.ofEpochSecond(1));
    assertThat(alone(new MapOf(Simple.STRING, new ArrayOf(Simple.DOUBLE)), "{\"k\":[1]}"))
        .isEqualTo(Map.of("k", List.of(1.0)));
  }

  @Test
  void jsonMayHaveAByteOrderMarkAndBeInUtf16AnywhereInABuffer() {
    for (var charset : List.of(UTF_8, UTF_16BE, UTF_16LE)) {
      for (String mark : List.of("", "\uFEFF")) {
        byte[] json = (mark + "{\"a\":\"é\"}").getBytes(charset);
        ByteBuffer within = ByteBuffer.allocate(json.length + 9).put(5, json).slice(5, json.length);

        assertThat(codec("JSON", Simple.STRING).read(within)).containsExactly("é");
        assertThat(codec("JSON", Simple.STRING).read(within.asReadOnlyBuffer()))
            .containsExactly("é");
      }
    }
  }

  @Test
  void aRefusalNamesTheColumnAndWhatWasFound() {
    Codec codec = codec("JSON", Simple.INTEGER, POINT, Simple.STRING);

    refuses(codec, "{\"a\":3000000000}", "Column A: 3000000000 is out of range for INTEGER.");
    refuses(codec, "{\"a\":1e999999999}", "Column A: 1e999999999 is out of range for INTEGER.");
    refuses(
        codec, "{\"b\":{\"x\":[]}}", "Column B: Field X: Expected INTEGER, but found an array.");
    refuses(codec, "[1]", "Expected a JSON object, but found an array.");
    refuses(codec, "hello", "Invalid JSON: Unrecognized token 'hello'.");
    refuses(codec, "{\"a\":1", "Invalid JSON: Unexpected end-of-input");
    refuses(codec, "{}{}", "content after the first value");
    refuses(codec, "", "empty");
    refuses(codec, "{\"c\":" + "[".repeat(10_000), "nesting depth");
  }

  @Test
  void delimitedQuotesWhereItMustAndReadsWhatItWrites() {
    Codec codec = codec("DELIMITED", SCALARS.toArray(SqlType[]::new));

    ByteBuffer written = requireNonNull(codec.write(ROW));

    assertThat(written)
        .isEqualTo(
            bytes(
                "\"a,\"\"é\"\"\",1,-9223372036854775808,2.5,true,12345678901234567890.10,aGk=,1500,3,4000"));
    assertThat(codec.read(written)).isEqualTo(ROW);
  }

  @Test
  void delimitedTakesEmptyAsNullAndCountsFields() {
    Codec codec = codec("DELIMITED", Simple.STRING, Simple.STRING, Simple.INTEGER);

    assertThat(codec.read(bytes("\uFEFF,\"\",\r\n"))).containsExactly(null, "", null);
    refuses(codec, "a,b", "Column C: Missing");
    refuses(codec, "a,b,1,", "more fields");
    refuses(codec, "a,\"b", "Column B: The closing quote");
    refuses(codec, "a,b,c", "Column C: 'c' is not a valid INTEGER.");
  }

  @Test
  void kafkaHoldsOneColumnAsTheJavaClientWritesIt() {
    Codec codec = codec("KAFKA", Simple.INTEGER);

    assertThat(codec.write(new Object[] {258})).isEqualTo(ByteBuffer.wrap(new byte[] {0, 0, 1, 2}));
    assertThat(codec.read(ByteBuffer.wrap(new byte[] {0, 0, 1, 2}))).containsExactly(258);
    assertThat(codec.write(new Object[1])).isNull();
    refuses(codec, "258", "Column A: Found 3 bytes");
  }

  @Test
  void whatAFormatCannotHoldIsRefusedAtOnce() {
    assertThatThrownBy(() -> codec("KAFKA", Simple.STRING, Simple.STRING))
        .hasMessageContaining("one column");
    assertThatThrownBy(() -> codec("DELIMITED", POINT)).hasMessageContaining("STRUCT");
    assertThatThrownBy(() -> codec("NONE", Simple.STRING)).hasMessageContaining("no columns");
    assertThatThrownBy(() -> codec("XML")).hasMessageContaining("Unknown format");
  }

  @Test
  void answersShowTimesAsTextAndStructsAsObjects() {
    assertThat(Json.text(Instant.EPOCH, Simple.TIMESTAMP)).isEqualTo("\"1970-01-01T00:00:00.000\"");
    assertThat(Json.text(List.of(1), POINT)).isEqualTo("{\"X\":1}");
    assertThat(Json.fieldNames("{\"b\":{\"c\":1},\"a\":2}")).containsExactly("b", "a");
    assertThatThrownBy(() -> Json.fieldNames("[]")).isInstanceOf(SqlRefusal.class);
  }

  @Test
  void aPatternTakesWhatItLacksFrom1970() {
    ZoneId paris = ZoneId.of("Europe/Paris");

    assertThat(TimePatterns.parse("2021-MAR", "yyyy-MMM", paris)).isEqualTo("2021-02-28T23:00:00Z");
    assertThat(TimePatterns.parse("2021-03-04", "YYYY-MM-dd", ZoneOffset.UTC))
        .isEqualTo("2021-03-04T00:00:00Z");
    assertThat(TimePatterns.parse("10:30 +02", "hh:mm X", paris)).isEqualTo("1970-01-01T08:30:00Z");
    assertThatThrownBy(() -> TimePatterns.parse("x", "yyyy", paris)).isInstanceOf(SqlRefusal.class);
  }

  private static Codec codec(String format, SqlType... types) {
    List<Field> columns = new ArrayList<>();
    for (SqlType type : types) {
      columns.add(new Field(Character.toString('A' + columns.size()), type));
    }
    return Codecs.of(new Format(format, ',', true), columns);
  }

  private static @Nullable Object alone(SqlType type, String json) {
    return Codecs.of(new Format("JSON", ',', false), List.of(new Field("A", type)))
        .read(bytes(json))[0];
  }

  private static void refuses(Codec codec, String record, String reason) {
    assertThatThrownBy(() -> codec.read(bytes(record)))
        .isInstanceOf(SqlRefusal.class)
        .hasMessageContaining(reason);
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(UTF_8));
  }
}
