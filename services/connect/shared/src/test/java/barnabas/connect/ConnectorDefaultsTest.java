package barnabas.connect;

import static barnabas.connect.ConnectorDefaults.missingFrom;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ConnectorDefaultsTest {
  private static final String CLASS = "connector.class";

  @Test
  void aGivenSettingStays() {
    assertThat(missingFrom(Map.of("errors.tolerance", "ALL")))
        .isEqualTo(Map.of("errors.retry.timeout", "-1"));
    assertThat(missingFrom(Map.of("errors.tolerance", "all", "errors.retry.timeout", "0")))
        .isEmpty();
  }

  @Test
  void mirrorMakerCopiesTheBytesOfCommittedRecords() {
    assertThat(missingFrom(Map.of(CLASS, "MirrorSourceConnector")))
        .containsKeys("key.converter", "value.converter", "header.converter")
        .containsEntry("source.consumer.isolation.level", "read_committed");
  }

  @Test
  void aCompactedTopicGetsNoTruncateEventWhichHasNoKey() {
    assertThat(
            missingFrom(
                Map.of(
                    CLASS,
                    "PostgresConnector",
                    "topic.creation.default.cleanup.policy",
                    "compact")))
        .containsKey("post.processors")
        .doesNotContainKey("skipped.operations");
  }

  @Test
  void aTableThatTopicsShareIsNotTruncated() {
    assertThat(missingFrom(jdbcSink("a"))).containsOnlyKeys("truncate.enabled");
    assertThat(missingFrom(jdbcSink("a,b"))).isEmpty();
  }

  private static Map<String, String> jdbcSink(String topics) {
    return Map.of(
        CLASS,
        "io.debezium.connector.jdbc.JdbcSinkConnector",
        "delete.enabled",
        "true",
        "collection.name.format",
        "orders",
        "topics",
        topics);
  }
}
