package barnabas.connect;

import static barnabas.connect.ConnectorDefaults.complete;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
    assertThat(
            missingFrom(
                Map.of(
                    CLASS,
                    "MirrorSourceConnector",
                    "source.cluster.isolation.level",
                    "read_committed")))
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
  void onlyATableThatIsNamedAfterItsTopicIsTruncatedWithoutADecision() {
    assertThat(missingFrom(jdbcSink("${topic}"))).containsOnlyKeys("truncate.enabled");
    assertThat(ConnectorDefaults.undecided(jdbcSink("${topic}"), Map.of())).isNull();
    assertThat(missingFrom(jdbcSink("orders"))).isEmpty();
    assertThat(ConnectorDefaults.undecided(jdbcSink("orders"), Map.of()))
        .contains("truncate.enabled=true");
  }

  @Test
  void aDefaultEndsWithTheSettingsThatItRestsOn() {
    Map<String, String> stored = complete(jdbcSink("${topic}"), Map.of());
    Map<String, String> asked = new TreeMap<>(stored);
    asked.putAll(jdbcSink("all"));

    assertThat(complete(stored, stored)).isEqualTo(stored);
    assertThat(complete(asked, stored)).isEqualTo(jdbcSink("all"));
  }

  @Test
  void onlyANewSourceSendsTruncateEventsSinceOlderTopicsMayBeCompacted() {
    Map<String, String> own = Map.of(CLASS, "PostgresConnector");

    assertThat(complete(own, complete(own, Map.of()))).containsKey("skipped.operations");
    assertThat(complete(own, own)).doesNotContainKey("skipped.operations");
  }

  @Test
  void aTruncateIsSentOnlyIntoTopicsWithOnePartition() {
    String partitions = "topic.creation.default.partitions";

    assertThat(missingFrom(Map.of(CLASS, "PostgresConnector"))).containsEntry(partitions, "1");
    assertThat(missingFrom(Map.of(CLASS, "PostgresConnector", partitions, "3")))
        .doesNotContainKey("skipped.operations");
  }

  @Test
  void aSourceThatSendsNoTruncatesKeepsItsOtherDefaultsAtAChange() {
    Map<String, String> own = Map.of(CLASS, "PostgresConnector", "skipped.operations", "t");
    Map<String, String> stored = complete(own, Map.of());

    assertThat(complete(stored, stored)).isEqualTo(stored).containsKey("interval.handling.mode");
  }

  @Test
  void aTypedValueStaysAlthoughItEqualsTheStoredDefault() {
    Map<String, String> stored = complete(jdbcSink("${topic}"), Map.of());
    Map<String, String> changes =
        Map.of("collection.name.format", "all", "truncate.enabled", "true");

    assertThat(complete(ConnectorDefaults.changed(stored, changes), stored))
        .containsAllEntriesOf(changes)
        .doesNotContainKey(ConnectorDefaults.ADDED);
  }

  @Test
  void aChangeNeedsADecisionOnlyIfTheStoredSettingsNeededNone() {
    Map<String, String> stored = complete(jdbcSink("${topic}"), Map.of());
    Map<String, String> asked = ConnectorDefaults.changed(stored, jdbcSink("all"));

    assertThat(ConnectorDefaults.undecided(asked, stored)).contains("truncate.enabled");
    assertThat(ConnectorDefaults.undecided(jdbcSink("other"), jdbcSink("all"))).isNull();
  }

  @ParameterizedTest
  @CsvSource({
    "transforms.r.type, org.apache.kafka.connect.transforms.RegexRouter, true",
    "transforms.r.type, io.debezium.transforms.ByLogicalTableRouter, true",
    "topic.creation.default.partitions, 3, true",
    "transforms.r.type, io.debezium.transforms.ExtractNewRecordState, true",
    "transforms.r.type, io.debezium.transforms.TimezoneConverter, false",
    "transforms.r.type, org.apache.kafka.connect.transforms.ExtractField$Key, false",
    "topic.creation.default.cleanup.policy, compact, true",
    "transforms.r.type, io.debezium.transforms.outbox.EventRouter, false",
    "topic.creation.default.partitions, 1, false"
  })
  void aSourceSkipsNoTruncateWithoutADecision(String key, String value, boolean needsDecision) {
    var source = new TreeMap<>(Map.of(CLASS, "PostgresConnector", "transforms", "r", key, value));

    assertThat(ConnectorDefaults.undecided(source, Map.of()) != null).isEqualTo(needsDecision);
    source.put("skipped.operations", "t");
    assertThat(ConnectorDefaults.undecided(source, Map.of())).isNull();
  }

  @Test
  void aTransformThatReplacesNullsAnywayNeedsADecision() {
    var sink = new TreeMap<>(Map.of(CLASS, "FileStreamSink", "topics", "t", "transforms", "f"));
    sink.put("transforms.f.type", "org.apache.kafka.connect.transforms.Flatten$Value");
    String accepted = "transforms.f.replace.null.with.default";

    assertThat(ConnectorDefaults.undecided(sink, Map.of())).contains(accepted + "=true");
    sink.put(accepted, "false");
    assertThat(ConnectorDefaults.undecided(sink, Map.of())).isNotNull();
    sink.put(accepted, "true");
    assertThat(ConnectorDefaults.undecided(sink, Map.of())).isNull();
  }

  @Test
  void anOlderSourcesOpenQuestionHidesNoOther() {
    Map<String, String> stored = Map.of(CLASS, "PostgresConnector");
    var changes = Map.of("transforms", "f", "transforms.f.type", "Flatten$Value");

    assertThat(ConnectorDefaults.undecided(ConnectorDefaults.changed(stored, changes), stored))
        .contains("transforms.f.replace.null.with.default");
  }

  @Test
  void aSourceOfMariaDbKeepsLargeNumbersAndEarlyYears() {
    Map<String, String> own = Map.of(CLASS, "MariaDbConnector");

    assertThat(missingFrom(own))
        .containsEntry("bigint.unsigned.handling.mode", "precise")
        .containsEntry("enable.time.adjuster", "false");
    assertThat(complete(own, own)).doesNotContainKey("bigint.unsigned.handling.mode");
  }

  @Test
  void aNewSourceKeepsOnePartitionForEachTopicAtAChange() {
    Map<String, String> own = Map.of(CLASS, "MariaDbConnector", "skipped.operations", "none");
    Map<String, String> stored = complete(own, Map.of());

    assertThat(complete(stored, stored)).isEqualTo(stored);
  }

  private static Map<String, String> missingFrom(Map<String, String> given) {
    Map<String, String> all = complete(given, Map.of());
    all.keySet().removeAll(given.keySet());
    all.remove(ConnectorDefaults.ADDED);
    return all;
  }

  private static Map<String, String> jdbcSink(String table) {
    return Map.of(
        CLASS,
        "io.debezium.connector.jdbc.JdbcSinkConnector",
        "delete.enabled",
        "true",
        "collection.name.format",
        table);
  }
}
