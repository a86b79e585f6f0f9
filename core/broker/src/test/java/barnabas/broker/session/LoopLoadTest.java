package barnabas.broker.session;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.SimLoop;
import barnabas.sim.ports.SimWorld;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoopLoadTest {
  private final SimWorld world = new SimWorld(1);
  private final SimLoop loop = world.node("broker").loop("loop-0");
  private final LoopLoad load = new LoopLoad(loop);

  @ParameterizedTest
  @CsvSource({"0, 0, 15", "60, 10, 3", "80, 10, 0", "100, 100, 1"})
  void theBusierALoopIsTheFewerConnectionsItTakesInAPeriod(int own, int source, int taken) {
    for (int period = 0; period < 2; period++) {
      work(own);

      assertThat(IntStream.range(0, 50).filter(_ -> load.admits(source))).hasSize(taken);
    }
  }

  @Test
  void aSaturatedLoopGivesUpOneConnectionInAPeriodAndOnlyAnIdleOneTakesIt() {
    work(95);
    assertThat(load.givesUp()).isTrue();
    assertThat(load.givesUp()).isFalse();

    work(80);
    assertThat(load.givesUp()).isFalse();
    assertThat(load.takesBack()).isFalse();

    work(30);
    assertThat(load.takesBack()).isTrue();
  }

  private void work(int percent) {
    loop.occupy(percent * 1_000_000L);
    world.runFor(100);
  }
}
