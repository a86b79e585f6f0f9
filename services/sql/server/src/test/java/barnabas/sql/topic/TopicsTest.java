package barnabas.sql.topic;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.image.Features;
import barnabas.sql.type.Language;
import barnabas.wire.ApiVersionsResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

class TopicsTest {
  @Test
  void theNewestLanguageVersionIsStoredFromItsFeatureLevelOn() {
    assertThat(languageAt(Features.SECURITY_LEVEL)).isEqualTo(Language.V1);
    assertThat(languageAt(Features.SQL_LANGUAGE_LEVEL)).isEqualTo(Language.V3);
    assertThat(languageAt(Features.UNLOADING_LEVEL)).isEqualTo(Language.V3);
    assertThat(languageAt(Features.SQL_LEVEL)).isEqualTo(Language.V4);
    assertThat(languageAt(Features.SQL_LITERALS_LEVEL)).isEqualTo(Language.V5);
    assertThat(languageAt(Features.SQL_NULLS_LEVEL)).isEqualTo(Language.NEWEST);
  }

  private static Language languageAt(short level) {
    var feature =
        ApiVersionsResponse.FinalizedFeatureKey.DEFAULT
            .withName(Features.BARNABAS_VERSION)
            .withMaxVersionLevel(level);
    return Topics.storableLanguage(
        ApiVersionsResponse.DEFAULT.withFinalizedFeatures(List.of(feature)));
  }
}
