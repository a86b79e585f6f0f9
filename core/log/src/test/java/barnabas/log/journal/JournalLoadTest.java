package barnabas.log.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class JournalLoadTest {
  private static final long MS = 1_000_000;
  private static final double BUSY_SHARE = 0.25;

  @Test
  void sortingGetsTheTimeThatIsLeftByFourTimesTheReaders() {
    var random = new SplittableRandom(1);
    for (int i = 0; i < 100; i++) {
      int periodMs = random.nextInt(100, 1_000);
      int readMs = random.nextInt(1, periodMs);
      var load = new JournalLoad(BUSY_SHARE, 0);

      int busyMs = 0;
      for (int ms = 0; ms < 10 * periodMs; ms++) {
        if (ms % periodMs == 0) {
          load.readBegins(ms * MS);
        } else if (ms % periodMs == readMs) {
          load.readEnded(ms * MS);
        }
        busyMs += load.isBusy(ms * MS) ? 1 : 0;
      }

      assertThat(busyMs).isEqualTo(10 * Math.min(periodMs, 4 * readMs));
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

    load.transferred(10 * MS, 510 * MS);
    load.transferred(10 * MS, 520 * MS);
    assertThat(load.isBusy(520 * MS)).isTrue();
  }
}
