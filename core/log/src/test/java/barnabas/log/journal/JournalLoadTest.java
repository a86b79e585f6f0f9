package barnabas.log.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JournalLoadTest {
  private static final long MS = 1_000_000;
  private static final double BUSY_SHARE = 0.25;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLoadInBurstsKeepsTheJournalBusyOnlyAboveTheShare(boolean reads) {
    var random = new SplittableRandom(1);
    for (int i = 0; i < 200; i++) {
      int periodMs = random.nextInt(100, 1_000);
      boolean isHeavy = random.nextBoolean();
      int usedMs = periodMs * (isHeavy ? random.nextInt(35, 100) : random.nextInt(1, 20)) / 100;
      var load = new JournalLoad(BUSY_SHARE, 0);

      int idleMs = 0;
      for (long ms = 0; ms < 20_000; ms++) {
        if (reads && ms % periodMs == 0) {
          load.readBegins(ms * MS);
        } else if (reads && ms % periodMs == usedMs) {
          load.readEnded(ms * MS);
        } else if (!reads && ms % periodMs < usedMs) {
          load.transferred(MS, ms * MS);
        }
        idleMs += ms >= 10_000 && !load.isBusy(ms * MS) ? 1 : 0;
      }

      assertThat(idleMs)
          .as("%s of %s ms", usedMs, periodMs)
          .isBetween(isHeavy ? 0 : 7_000, isHeavy ? 0 : 10_000);
    }
  }

  @Test
  void theJournalIsIdleASecondAfterTheLastOfManyLongReads() {
    var load = new JournalLoad(BUSY_SHARE, 0);
    load.readBegins(0);
    load.readBegins(MS);
    load.readEnded(2 * MS);
    assertThat(load.isBusy(59_000 * MS)).isTrue();

    load.readEnded(60_000 * MS);

    assertThat(load.isBusy(60_999 * MS)).isTrue();
    assertThat(load.isBusy(61_000 * MS)).isFalse();
  }

  @Test
  void oneStalledWriteIsNoLoad() {
    var load = new JournalLoad(BUSY_SHARE, 0);

    load.transferred(500 * MS, 500 * MS);
    assertThat(load.isBusy(500 * MS)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 20, 150, 1_000})
  void writesWithoutAPauseAreALoadOnADeviceOfAnySpeed(int writeMs) {
    var load = new JournalLoad(BUSY_SHARE, 0);

    for (long ms = writeMs; ms <= 30_000; ms += writeMs) {
      load.transferred(writeMs * MS, ms * MS);
    }

    assertThat(load.isBusy(30_000 * MS)).isTrue();
  }
}
