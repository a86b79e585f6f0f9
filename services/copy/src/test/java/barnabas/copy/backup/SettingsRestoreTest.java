package barnabas.copy.backup;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.copy.state.Settings;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.ImageEvents;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SettingsRestoreTest {
  @Test
  void configsThatAnEarlierReleaseHasStoredUncheckedAreLeftOut() {
    var stored = Map.of("console.path", "", "backup.max.age.ms", "", "log.retention.ms", "1000");

    var restore =
        new SettingsRestore(
            null,
            Settings.among(
                stored.keySet().stream()
                    .map(
                        key ->
                            ImageEvents.config(ConfigResource.ALL_BROKERS, key, stored.get(key)))),
            null);

    assertThat(restore.settings().brokerConfigs()).containsOnlyKeys("log.retention.ms");
  }
}
