package barnabas.host;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.host.config.GivenSettings;
import barnabas.host.config.ServerSettings;
import barnabas.host.config.StartRefused;
import barnabas.host.node.ChildSettings;
import barnabas.metadata.config.ConfigCatalogue;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConnectSettingsTest {
  @Test
  void aFolderWithACommaIsRefusedWithTheWayOut(@TempDir Path folder) throws StartRefused {
    var values = new TreeMap<>(Map.of("connect.dir", folder.resolve("old, new").toString()));
    var settings =
        new ConnectSettings(
            new ChildSettings(
                ServerSettings.checked(values, ConfigCatalogue.load()),
                GivenSettings.of(values),
                List::of));

    assertThatThrownBy(settings::directory).hasMessageContainingAll("comma", "connect.dir");
  }
}
