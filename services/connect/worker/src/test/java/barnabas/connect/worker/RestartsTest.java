package barnabas.connect.worker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.connect.worker.Restarts.Step;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestartsTest {
  private final Restarts restarts = new Restarts();
  private final List<Long> pausesS = new ArrayList<>();
  private long nowMs;

  @Test
  void pausesDoubleUpToAMinute() {
    observe(true, 210);

    assertThat(pausesS).containsExactly(1L, 2L, 4L, 8L, 16L, 32L, 60L, 60L, 60L);
    assertThat(restarts.count()).isEqualTo(8);
  }

  @Test
  void onlyAMinuteOfWorkBringsTheShortestPauseBack() {
    observe(true, 2);
    observe(false, 30);
    observe(true, 3);
    observe(false, 70);
    observe(true, 1);

    assertThat(pausesS).containsExactly(1L, 2L, 1L);
  }

  @Test
  void whatSomebodyElseHasRestartedIsLeftAlone() {
    observe(true, 1);
    observe(false, 10);

    assertThat(restarts.count()).isZero();
  }

  @Test
  void noSecondRestartBeginsWhileOneIsUnderWay() {
    restarts.observe(true, 0);

    assertThat(restarts.observe(true, 1_000)).isEqualTo(new Step.Restart());
    assertThat(restarts.observe(true, 1_000_000)).isEqualTo(new Step.Nothing());
  }

  private void observe(boolean failed, int seconds) {
    for (int i = 0; i < seconds; i++, nowMs += 1_000) {
      switch (restarts.observe(failed, nowMs)) {
        case Step.Pause pause -> pausesS.add(pause.ms() / 1_000);
        case Step.Restart _ -> restarts.restarted(nowMs);
        case Step.Nothing _ -> {}
      }
    }
  }
}
