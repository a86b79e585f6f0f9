package barnabas.host.jmx;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.counters.LatencyHistogram;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests the rates and percentiles that are derived from a node's counters.
class BeanTest {
  private final Bean bean = new Bean();

  @Test
  void aDeletedTopicDoesNotLowerACount() throws Exception {
    bean.update(new Bean.Counts("bytes", Map.of("a", 400L, "b", 100L)), 5);

    bean.update(new Bean.Counts("bytes", Map.of("b", 100L)), 60);

    assertThat(bean.getAttribute("Count")).isEqualTo(500L);
    assertThat((Double) bean.getAttribute("OneMinuteRate")).isBetween(36.7, 36.8);
  }

  @Test
  void percentilesFollowRecentRequests() throws Exception {
    var times = new LatencyHistogram();
    times.add(900_000_000);
    bean.update(new Bean.Durations(times.read()), 5);

    times.add(3_000_000);
    bean.update(new Bean.Durations(times.read()), 600);

    assertThat((Double) bean.getAttribute("99thPercentile")).isBetween(2.0, 4.2);
    assertThat(bean.getAttribute("Mean")).isEqualTo(451.5);
  }
}
