package barnabas.bench;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.bench.WarmUp.CpuSeconds;
import java.util.List;
import org.junit.jupiter.api.Test;

class WarmUpTest {
  private static final CpuSeconds WARM = new CpuSeconds(10, 0.5);
  private static final CpuSeconds COMPILING = new CpuSeconds(10, 4);

  @Test
  void aWarmBrokerRunsOneRound() {
    assertThat(WarmUp.needsRound(0, List.of(WARM))).isTrue();
    assertThat(WarmUp.needsRound(-1, List.of(WARM))).isFalse();
  }

  @Test
  void aCompilingClusterRunsAtMostFifteenRounds() {
    assertThat(WarmUp.needsRound(-14, List.of(WARM, COMPILING))).isTrue();
    assertThat(WarmUp.needsRound(-15, List.of(WARM, COMPILING))).isFalse();
  }
}
