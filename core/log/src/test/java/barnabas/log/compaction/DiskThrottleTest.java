package barnabas.log.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimWorld;
import org.junit.jupiter.api.Test;

/// Tests the pauses between the steps of background disk work.
final class DiskThrottleTest {
  private final SimWorld world = new SimWorld(1, SimTuning.CALM);
  private final DiskThrottle pace = new DiskThrottle(world.node("n").loop("l"), 1_000);

  @Test
  void aPauseIsAQuarterOfItsPiece() {
    piece(40, 0);

    assertThat(rest()).isEqualTo(10);
  }

  @Test
  void pausesBelowAMillisecondAddUp() {
    long restedMs = 0;
    for (int i = 0; i < 100; i++) {
      piece(1, 0);
      restedMs += rest();
    }

    assertThat(restedMs).isEqualTo(25);
  }

  @Test
  void theRateIsKeptByPausesOfASecondAtMost() {
    piece(100, 3_000);

    assertThat(pace.pauseMs()).isEqualTo(1_000);
    assertThat(rest()).isEqualTo(2_900);
  }

  @Test
  void idleTimeCountsForASecondAtMost() {
    world.runFor(60_000);
    piece(0, 3_000);

    assertThat(rest()).isEqualTo(2_000);
  }

  @Test
  void aPieceWithoutAPauseOfItsOwnStillKeepsTheRate() {
    pace.begins();
    world.runFor(400);
    pace.movedWithoutPause(0);
    assertThat(rest()).isZero();

    pace.movedWithoutPause(3_000);

    assertThat(rest()).isEqualTo(2_600);
  }

  private void piece(long ms, long bytes) {
    pace.begins();
    world.runFor(ms);
    pace.moved(bytes);
  }

  private long rest() {
    long restedMs = 0;
    for (long ms = pace.pauseMs(); ms > 0; ms = pace.pauseMs()) {
      world.runFor(ms);
      restedMs += ms;
    }
    return restedMs;
  }
}
