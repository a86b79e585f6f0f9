package barnabas.sql.flink;

import static org.apache.flink.configuration.HeartbeatManagerOptions.HEARTBEAT_INTERVAL;
import static org.apache.flink.configuration.HeartbeatManagerOptions.HEARTBEAT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.junit.jupiter.api.Test;

class ConfigurationsTest {
  @Test
  void fewCancelledHeartbeatTimersStayInTheHeap() {
    Configuration local = Configurations.of(Path.of("/sql"), Map.of());

    long timers = local.get(HEARTBEAT_TIMEOUT).dividedBy(local.get(HEARTBEAT_INTERVAL));

    assertThat(timers).isLessThan(100);
  }
}
