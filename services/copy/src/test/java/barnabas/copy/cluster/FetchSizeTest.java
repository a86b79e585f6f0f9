package barnabas.copy.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.admin.text.ToolFailure;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FetchSizeTest {
  @ParameterizedTest
  @CsvSource({
    // MB/s, round trip in ms, heap in MiB, and the fetch in MiB
    "500, 0.2, 4096, 4",
    "1, 80, 4096, 4",
    "50, 20, 4096, 7",
    "50, 80, 4096, 16",
    "50, 80, 256, 8",
    "50, 80, 64, 4"
  })
  void aFetchFollowsThePathWithinTheHeap(int rate, double roundTripMs, long heapMib, long mib) {
    var size = new FetchSize(heapMib << 20);
    long roundTripNanos = (long) (roundTripMs * 1e6);

    for (int i = 0; i < 10; i++) {
      size.fetched(
          size.bytes(), roundTripNanos + size.bytes() * 1_000L / rate, () -> roundTripNanos);
    }

    assertThat(Math.round(size.bytes() / (double) (1 << 20))).isEqualTo(mib);
  }

  @Test
  void aProbeRunsWithoutTheLockAndItsFailureLeavesTheSize() {
    var size = new FetchSize(1L << 32);

    size.fetched(
        size.bytes(),
        1,
        () -> {
          assertThat(Thread.holdsLock(size)).isFalse();
          throw new ToolFailure("no leader");
        });

    assertThat(size.bytes()).isEqualTo(FetchSize.BYTES_MIN);
  }

  @Test
  void aFetchThatFindsLittleMeasuresNothing() {
    var size = new FetchSize(1L << 32);

    size.fetched(
        1_000,
        1,
        () -> {
          throw new AssertionError("measured");
        });

    assertThat(size.bytes()).isEqualTo(FetchSize.BYTES_MIN);
  }
}
