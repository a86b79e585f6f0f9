package barnabas.sql.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JsonBudgetTest {
  @Test
  void theMissingFieldsOfStructsCountAgainstTheBudgetOfEachRecord() {
    var wide =
        new SqlType.Struct(
            IntStream.range(0, 5_000)
                .mapToObj(i -> new Field("F" + i, SqlType.Simple.INTEGER))
                .toList());
    Codec codec =
        new JsonCodec(
            List.of(new Field("A", new SqlType.ArrayOf(wide))), false, JsonReader.Rules.DECLARED);

    assertThatThrownBy(() -> codec.read(emptyObjects(500)))
        .isInstanceOf(SqlRefusal.class)
        .hasMessageContaining("2097152 fields and elements");
    assertThat(((List<?>) codec.read(emptyObjects(400))[0]).size()).isEqualTo(400);
  }

  private static ByteBuffer emptyObjects(int count) {
    return UTF_8.encode("[" + "{},".repeat(count - 1) + "{}]");
  }
}
