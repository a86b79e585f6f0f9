package barnabas.log;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.directory.LogWorld;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.DiskFaults.Kind;
import org.junit.jupiter.api.Test;

/// Tests when a relaxed log is synced, and that its records count as safe before that.
class RelaxedLogTest {

  @Test
  void itIsSyncedAfterSoManyRecords() {
    LogWorld w = relaxed(3, Long.MAX_VALUE);

    w.append("a", "b");
    w.world.runFor(10_000);
    assertThat(w.log.writtenOffset()).isEqualTo(2);
    assertThat(w.log.syncedOffset()).isZero();
    w.append("c");
    w.world.runFor(10_000);

    assertThat(w.log.syncedOffset()).isEqualTo(3);
  }

  @Test
  void itIsSyncedAfterSoLong() {
    LogWorld w = relaxed(1_000, 500);

    w.append("a");
    w.world.runFor(400);
    assertThat(w.log.syncedOffset()).isZero();
    w.world.runFor(200);

    assertThat(w.log.syncedOffset()).isEqualTo(1);
  }

  @Test
  void goingOverToSyncedSyncsFirst() {
    LogWorld w = relaxed(1_000, Long.MAX_VALUE);
    w.append("a");
    w.world.runFor(1_000);

    w.onLoop(() -> w.log.settings(LogSettings.DEFAULT));
    w.append("b");
    w.until(() -> w.log.syncedOffset() == 2);

    assertThat(w.heard).containsExactly("safe 1", "safe 2");
  }

  @Test
  void itIsSafeOnceItIsWritten() {
    LogWorld w = relaxed(1_000, Long.MAX_VALUE);

    w.append("a");
    w.until(() -> w.log.safeOffset() == 1);

    assertThat(w.log.syncedOffset()).isZero();
    assertThat(w.heard).containsExactly("safe 1");
  }

  @Test
  void whatWasSafeStaysSoWhenItGoesOverToSynced() {
    LogWorld w = relaxed(1_000, Long.MAX_VALUE);
    w.medium().faults(hanging(Kind.SYNC));
    w.append("a");
    w.until(() -> w.log.safeOffset() == 1);

    w.onLoop(
        () -> {
          w.log.settings(LogSettings.DEFAULT);

          assertThat(w.log.syncedOffset()).isZero();
          assertThat(w.log.safeOffset()).isEqualTo(1);
        });
  }

  @Test
  void whatWaitsForTheJournalIsFlushedWhenTheLogIsRelaxed() {
    LogWorld w = LogWorld.calm();
    w.medium().faults(hanging(Kind.DURABLE_WRITE));
    w.append("a");
    w.until(() -> w.log.writtenOffset() == 1);
    assertThat(w.log.safeOffset()).isZero();

    w.onLoop(() -> w.log.settings(LogSettings.DEFAULT.withFlush(1_000, Long.MAX_VALUE)));
    w.until(() -> w.log.safeOffset() == 1);

    assertThat(w.log.syncedOffset()).isZero();
    assertThat(w.heard).containsExactly("safe 1");
  }

  private static DiskFaults hanging(Kind kind) {
    return DiskFaults.always(new DiskFaults.Hangs(), kind);
  }

  private static LogWorld relaxed(long messages, long ms) {
    LogWorld w = LogWorld.calm();
    w.onLoop(() -> w.log.settings(LogSettings.DEFAULT.withFlush(messages, ms)));
    return w;
  }
}
