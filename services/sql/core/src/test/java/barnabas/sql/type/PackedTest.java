package barnabas.sql.type;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PackedTest {
  /// Checkpoints hold these bytes, so they must never change.
  @Test
  void eachKindOfValueHasItsFixedBytes() {
    Object[] values = {
      null,
      false,
      true,
      -2,
      3L,
      1.5,
      new BigDecimal("1.50"),
      "é",
      ByteBuffer.wrap(new byte[] {7}),
      Instant.ofEpochMilli(256),
      LocalDate.ofEpochDay(2),
      LocalTime.ofNanoOfDay(1_000_000),
      List.of(true),
      Map.of("a", false)
    };
    String hex =
        """
        0c0000000e 00 01 02 03fffffffe 040000000000000003 053ff8000000000000 0600000004312e3530
        0700000002c3a9 080000000107 090000000000000100 0a0000000000000002 0b00000000000f4240
        0c0000000102 0d0000000107000000016101
        """
            .replaceAll("\\s", "");

    assertThat(HexFormat.of().formatHex(Packed.of(values))).isEqualTo(hex);
    assertThat(Packed.values(HexFormat.of().parseHex(hex))).isEqualTo(values);
  }

  @Test
  void valuesOfAnyLengthComeBack() {
    for (int length = 0; length < 600; length++) {
      Object[] values = {"x".repeat(length), 1L, null};

      assertThat(Packed.values(Packed.of(values))).isEqualTo(values);
    }
  }
}
