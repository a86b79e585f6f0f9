package barnabas.host.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.metadata.image.TierConfigs;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreSettingTest {
  @ParameterizedTest
  @ValueSource(
      strings = {"~/a", "$STORE", "/mnt/${NAME}", "s3//b/p", "s3:b", "bucket", "host:9000/b"})
  void aMistypedUrlDoesNotBecomeALocalFolder(String text) {
    assertThatThrownBy(() -> read(text)).hasMessageContaining("begins with / or ./");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/store/ ", "./store", "../store", "file:///store"})
  void anExplicitPathIsAFolder(String text) throws StartRefused {
    assertThat(read(text)).endsWith("/store");
  }

  private static String read(String text) throws StartRefused {
    return String.valueOf(
        StoreSetting.read(
            new HashMap<>(Map.of(TierConfigs.URL, text)), List.of(), new ArrayList<>()));
  }
}
