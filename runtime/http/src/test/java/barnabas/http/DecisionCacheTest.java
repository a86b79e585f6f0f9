package barnabas.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DecisionCacheTest {
  @Test
  void longIdentitiesEmptyTheCacheSooner() {
    var cache = new DecisionCache<Integer, String>(() -> 0, (_, identity) -> identity.length());
    IntStream.range(0, 5_000).forEach(key -> cache.findOrAsk(key, () -> "User:anna"));
    assertThat(cache.find(0)).isEqualTo("User:anna");

    IntStream.range(5_000, 5_500).forEach(key -> cache.findOrAsk(key, () -> "g".repeat(8_000)));

    assertThat(cache.find(0)).isNull();
  }
}
