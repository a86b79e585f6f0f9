package barnabas.broker.activity;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.activity.SpaceSaving.Weighted;
import barnabas.record.BatchBuilder;
import barnabas.record.Compression;
import barnabas.record.CompressionChoice;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Reading keys from batches, and counting the heaviest.
class SampledKeyTest {
  private final SplittableRandom random = new SplittableRandom(1);

  @ParameterizedTest
  @EnumSource(Compression.class)
  void theFirstKeysAreReadFromABatchWhoseEndIsMissing(Compression codec) {
    BatchBuilder builder = new BatchBuilder().compression(CompressionChoice.of(codec));
    for (int i = 0; i < 600; i++) {
      byte[] value = new byte[1_000];
      random.nextBytes(value);
      builder.append(0, bytes("key-" + i), ByteBuffer.wrap(value));
    }

    var keys = SampledKey.firstOf(builder.build().bytes().limit(256 << 10));

    assertThat(keys).hasSize(32);
    assertThat(keys.getLast().item().prefix()).isEqualTo("key-31");
  }

  @Test
  void longKeysWithTheSameStartAreShortenedButToldApart() {
    BatchBuilder builder = new BatchBuilder();
    for (String end : List.of("a", "b", "a")) {
      builder.append(0, bytes("x".repeat(10_000) + end), null);
    }

    var keys = SampledKey.firstOf(builder.build().bytes()).stream().map(Weighted::item).toList();

    assertThat(keys.getFirst()).isEqualTo(keys.get(2)).isNotEqualTo(keys.get(1));
    assertThat(keys.getFirst().prefix()).hasSize(SampledKey.PREFIX_BYTES);
  }

  @Test
  void onlyAnItemThatIsHeavyIsReportedAsHeavy() {
    SpaceSaving<Integer> sketch = new SpaceSaving<>(8);

    for (int i = 0; i < 10_000; i++) {
      sketch.add(random.nextInt(10) < 3 ? -1 : random.nextInt(5_000), 1);
    }

    assertThat(sketch.read().items())
        .hasSize(8)
        .filteredOn(each -> each.weight() > 10)
        .singleElement()
        .matches(each -> each.item() == -1 && Math.abs(each.weight() - 3_000) < 200);
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }
}
