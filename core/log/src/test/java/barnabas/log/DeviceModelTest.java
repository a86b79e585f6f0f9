package barnabas.log;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.world.DeviceModel;
import barnabas.world.DeviceModel.Kind;
import org.junit.jupiter.api.Test;

/// One request at a time.
final class DeviceModelTest {
  private static final long MS = 1_000_000;

  private final DeviceModel model = new DeviceModel(0);
  private long now;

  DeviceModelTest() {
    run(100, Kind.SYNCED_WRITE, 4096, MS);
  }

  @Test
  void rareFastWritesDoNotLowerTheLatency() {
    for (int i = 1; i < 5_000; i++) {
      request(Kind.SYNCED_WRITE, 4096, i % 300 == 0 ? MS / 8 : MS);
    }
    assertThat(model.device().latencyNanos()).isEqualTo(MS);

    for (int i = 1; i < 50; i++) {
      request(Kind.SYNCED_WRITE, 4096, i % 3 == 0 ? MS / 8 : MS);
    }
    assertThat(model.device().latencyNanos()).isEqualTo(MS / 8);
  }

  @Test
  void theLatencyRisesWithTheDeviceButNotWithItsQueue() {
    run(5_000, Kind.SYNCED_WRITE, 500_000, 5 * MS);
    model.began(now);
    run(5_000, Kind.SYNCED_WRITE, 4096, 3 * MS);
    model.ended(Kind.READ, 4096, now - 5_000 * MS, now);
    assertThat(model.device().latencyNanos()).isEqualTo(MS);

    run(2_000, Kind.SYNCED_WRITE, 4096, 3 * MS);
    assertThat(model.device().latencyNanos()).isEqualTo(3 * MS);
  }

  @Test
  void aQueueShowsTheBandwidth() {
    saturate();

    assertThat(model.device().bytesPerSecond()).isBetween(99_900_000L, 100_000_000L);
    assertThat(model.device().backgroundBytes()).isBetween(374_000L, 375_000L);
  }

  @Test
  void lateSmallWritesAndPausesDoNotLowerTheBandwidth() {
    saturate();

    run(1_000, Kind.SYNCED_WRITE, 4096, 5 * MS);
    for (int i = 0; i < 200; i++) {
      request(Kind.SYNCED_WRITE, 500_000, 5 * MS);
      now += MS;
    }

    assertThat(model.device().bytesPerSecond()).isGreaterThan(95_000_000);
  }

  @Test
  void readsRaiseTheBudgetOfBackgroundTasks() {
    run(1_000, Kind.READ, 1_000_000, MS);

    assertThat(model.device().backgroundBytes()).isBetween(3_700_000L, 3_750_000L);
  }

  private void saturate() {
    run(5_000, Kind.SYNCED_WRITE, 500_000, 5 * MS);
  }

  private void run(int ms, Kind kind, int bytes, long nanos) {
    for (long end = now + ms * MS; now < end; ) {
      request(kind, bytes, nanos);
    }
  }

  private void request(Kind kind, int bytes, long nanos) {
    model.began(now);
    now += nanos;
    model.ended(kind, bytes, now - nanos, now);
  }
}
