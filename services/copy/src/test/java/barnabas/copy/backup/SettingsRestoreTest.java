package barnabas.copy.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SettingsRestoreTest {
  @Test
  void configsThatAnEarlierReleaseHasStoredUncheckedAreLeftOut() {
    var stored = Map.of("console.path", "", "backup.max.age.ms", "", "log.retention.ms", "1000");

    var restore = new SettingsRestore(null, null, List.of(), new TreeMap<>(stored), null);

    assertThat(restore.clusterConfigs()).containsOnlyKeys("log.retention.ms");
  }
}
