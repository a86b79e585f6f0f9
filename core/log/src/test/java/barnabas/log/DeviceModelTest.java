package barnabas.log;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.world.DeviceModel;
import barnabas.world.DeviceModel.Kind;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// One request at a time. `RandomVolumeTest` runs the model with real logs.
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

    assertThat(model.device().saturated()).isTrue();
    assertThat(model.device().bytesPerSecond()).isEqualTo(100_000_000);
    assertThat(model.device().backgroundBytes()).isEqualTo(375_000);
  }

  @Test
  void lateSmallWritesAndPausesAreNoSaturation() {
    run(1_000, Kind.SYNCED_WRITE, 4096, 5 * MS);
    assertThat(model.device().saturated()).isFalse();

    for (int i = 0; i < 200; i++) {
      request(Kind.SYNCED_WRITE, 500_000, 5 * MS);
      now += MS;
    }
    assertThat(model.device().saturated()).isFalse();
  }

  @Test
  void aQueueOfBackgroundReadsIsNoSaturation() {
    for (int i = 0; i < 100; i++) {
      request(Kind.READ, 1_000_000, 5 * MS);
      request(Kind.SYNCED_WRITE, 4096, 5 * MS);
    }

    assertThat(model.device().saturated()).isFalse();
  }

  @Test
  void saturationEndsWithTheLoad() {
    saturate();

    run(1_000, Kind.SYNCED_WRITE, 4096, MS);

    assertThat(model.device().saturated()).isFalse();
  }

  @Test
  void readsRaiseTheBudgetOfBackgroundTasks() {
    run(1_000, Kind.READ, 1_000_000, MS);

    assertThat(model.device().backgroundBytes()).isBetween(3_700_000L, 3_750_000L);
    assertThat(model.device().writtenBytesPerSecond()).isZero();
  }

  @Test
  void commitsThatAreSlowerThanTheJournalEndAndAreTriedAgain() {
    saturate();
    commit(1_000, 70_000);
    assertThat(model.device().commitBytesMin()).isLessThan(30_000);

    commit(1_000, 30_000);
    assertThat(model.device().commitBytesMin()).isGreaterThan(30_000);

    run(20_000, Kind.SYNCED_WRITE, 500_000, 5 * MS);
    assertThat(model.device().commitBytesMin()).isLessThan(30_000);
  }

  /// Another program, such as a second broker, takes most of the device for a moment.
  @Test
  void aFewSlowPeriodsDoNotMakeSlowCommitsSeemFasterThanTheJournal() {
    var random = new SplittableRandom(1);
    for (int round = 0; round < 50; round++) {
      now += 10_000 * MS;
      // The journal stores 100 MB/s, on a device that is idle for a tenth of the time.
      for (long end = now + random.nextInt(3_000, 6_000) * MS; now < end; now += MS / 2) {
        request(Kind.SYNCED_WRITE, 1_000_000, 9 * MS / 2);
      }
      assertThat(model.device().saturated()).isFalse();
      int slowBytes = random.nextInt(200_000, 700_000);
      while (!model.device().saturated()) {
        request(Kind.SYNCED_WRITE, slowBytes, 5 * MS);
      }

      int commitBytes = random.nextInt(30_000, 60_000);
      int committingMs = 0;
      for (; Route.of(true, commitBytes, model.device()) == Route.COMMIT; committingMs += 10) {
        commit(10, commitBytes);
      }

      assertThat(committingMs).as("round %d", round).isBetween(1, 1_000);
    }
  }

  @Test
  void failedCommitsAreForgottenWhileTheDeviceIsIdle() {
    saturate();
    commit(2_000, 30_000);
    assertThat(model.device().commitBytesMin()).isGreaterThan(100_000);

    now += 10_000 * MS;
    saturate();

    assertThat(model.device().commitBytesMin()).isEqualTo(DeviceModel.COMMIT_BYTES_MIN);
  }

  @Test
  void trialsThatKeepFailingTakeLittleOfTheTimeEvenIfSaturationComesAndGoes() {
    long committingMs = 0;
    for (int round = 0; round < 40; round++) {
      for (long end = now + 1_500 * MS; now < end; ) {
        if (Route.of(true, 60_000, model.device()) == Route.COMMIT) {
          commit(10, 20_000);
          committingMs += 10;
        } else {
          run(10, Kind.SYNCED_WRITE, 500_000, 5 * MS);
        }
      }
      for (int i = 0; i < 250; i++) {
        request(Kind.SYNCED_WRITE, 500_000, 5 * MS);
        now += MS;
      }
    }

    assertThat(committingMs).isBetween(1L, 3_000L);
  }

  /// Flushes saturate the device in waves, and each trial begins with the appends that have waited.
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void trialsThatKeepFailingTakeLittleOfTheTimeEvenIfTheDeviceIsOftenIdle(int seed) {
    var random = new SplittableRandom(seed);
    long committingMs = 0;
    while (now < 120_000 * MS) {
      run(random.nextInt(250, 500), Kind.SYNCED_WRITE, 500_000, 5 * MS);
      for (int ms = 0; Route.of(true, 35_000, model.device()) == Route.COMMIT; ms += 10) {
        commit(10, ms < 150 ? 100_000 : 35_000);
        committingMs += 10;
      }
      for (long end = now + random.nextInt(300, 900) * MS; now < end; now += 2 * MS) {
        request(Kind.SYNCED_WRITE, 100_000, MS);
      }
    }

    assertThat(committingMs).isBetween(1L, 10_000L);
  }

  @ParameterizedTest
  @ValueSource(ints = {60_000, 150_000})
  void theJournalIsTriedAgainSoonUntilTwoMeasurementsAgree(int commitBytes) {
    saturate();
    commit(3_000, commitBytes);
    assertThat(model.device().saturated()).isFalse();

    saturate();
    commit(30_000, commitBytes);
    assertThat(model.device().saturated()).isTrue();
  }

  @Test
  void commitsThatReachTheMeasuredBandwidthConfirmIt() {
    saturate();
    commit(30_000, 85_000);
    assertThat(model.device().saturated()).isTrue();

    commit(35_000, 85_000);
    assertThat(model.device().saturated()).isFalse();
  }

  private void saturate() {
    run(500, Kind.SYNCED_WRITE, 500_000, 5 * MS);
  }

  private void commit(int ms, int bytes) {
    for (int i = 0; i < ms; i++) {
      model.committed(bytes);
      request(Kind.WRITE, bytes, MS);
    }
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
