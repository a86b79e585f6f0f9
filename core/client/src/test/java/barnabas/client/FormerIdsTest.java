package barnabas.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FormerIdsTest {
  @ParameterizedTest
  @CsvSource({
    "'', 100, 2000000000, false",
    "a:100, 100, 2000000000, true",
    "a:100, 102, 2000000000, true",
    "a:100, 99, 2000000000, false",
    "a:100, 100, 2000000001, false",
    "a:100, 100, 1000000000, false",
    "b:100 a:10, 50, 2000000000, false",
    "b:2000000000 a:100, 100, 4000000000, true",
    "b:2000000005 a:100, 100, 2000000000, true",
    "b:2000000005 a:100, 100, 4000000000, false"
  })
  void offsetsAreUnusedOnlyFromTheEndOfACopyToARoundNumber(
      String config, long from, long until, boolean unused) {
    assertThat(FormerIds.parse(config).areUnused(0, from, until)).isEqualTo(unused);
  }
}
