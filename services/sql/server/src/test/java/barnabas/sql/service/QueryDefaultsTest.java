package barnabas.sql.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.application.Admin;
import barnabas.application.Producer;
import barnabas.client.ProducerRecord;
import barnabas.client.TopicPartition;
import barnabas.sql.engine.Result;
import barnabas.sql.format.Registry;
import barnabas.sql.plan.Jobs;
import barnabas.sql.service.Caller.Permission;
import barnabas.testkit.Barnabas;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the defaults by which a new persistent query keeps its data.
class QueryDefaultsTest {
  private static final String STREAM =
      "CREATE STREAM s (k STRING KEY, at BIGINT) WITH (KAFKA_TOPIC='air-in', VALUE_FORMAT='JSON', PARTITIONS=1%s)";

  private final Barnabas broker = Barnabas.start();
  @AutoClose private final SqlFixture sql = new SqlFixture(broker);

  @Test
  void itReadsTheExistingRecordsUnlessLatestIsSet() {
    sql.run(STREAM.formatted(""));
    sql.write("air-in", "a", List.of("{}"));

    sql.run("CREATE STREAM old AS SELECT * FROM s");
    assertThat(sql.job().starts()).isEmpty();
    assertThat(sql.firstResult(Registry.NONE)).isInstanceOf(Result.Write.class);

    sql.run("TERMINATE ALL");
    sql.run("SET 'auto.offset.reset'='latest'");
    sql.run("INSERT INTO old SELECT * FROM s");
    assertThat(sql.job().starts()).hasSize(1);
  }

  @Test
  void itHasLastingDeadLettersWithinItsTeamsPrefix() {
    var team = new TestUser("User:air", (_, topic) -> topic.startsWith("air-"));
    var narrow = new TestUser("User:air", (_, topic) -> topic.matches("air-in|air-out"));
    String query = "CREATE STREAM `air-out` AS SELECT * FROM s";
    sql.run(STREAM.formatted(""));

    assertThatThrownBy(() -> sql.run(query, narrow))
        .hasMessageContainingAll("air-out.dlq", "DEAD_LETTER_TOPIC");
    sql.run(query, team);

    assertThat(Jobs.parse(sql.job()).sources().getFirst().deadLetters()).isEqualTo("air-out.dlq");
    assertThat(configs("air-out.dlq")).containsEntry("retention.ms", "-1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"retention.holds=g", "iceberg.enable=true"})
  void aDropDoesNotDeleteATopicThatOthersStillNeed(String config) {
    sql.run(STREAM.formatted(""));
    try (Admin admin = sql.cluster().admin()) {
      admin.alterTopic("air-in", Map.of(config.split("=", 2)[0], config.split("=", 2)[1])).join();
    }

    assertThatThrownBy(() -> sql.run("DROP STREAM s DELETE TOPIC"))
        .hasMessageContaining("topics delete");
    sql.run("DROP STREAM s");
  }

  @Test
  void aDropDoesNotDeleteTheTopicOfASink() {
    sql.run(STREAM.formatted(""));
    try (Admin admin = sql.cluster().admin()) {
      admin.resetGroup("connect-copy", Map.of(new TopicPartition("air-in", 0), 0L)).join();
    }

    assertThatThrownBy(() -> sql.run("DROP STREAM s DELETE TOPIC"))
        .hasMessageContaining("connect-copy");
  }

  @Test
  void itsDeadLettersGetTheDefaultRetentionIfATopicRuleForbidsMore() {
    try (var ruled =
        new SqlFixture(
            Barnabas.builder()
                .config("topic.rules.configs", "retention.ms=3600000..2592000000")
                .start())) {
      ruled.run(STREAM.formatted(""));

      ruled.run("CREATE STREAM o AS SELECT * FROM s");

      assertThat(Jobs.parse(ruled.job()).sources().getFirst().deadLetters()).isEqualTo("O.dlq");
    }
  }

  @Test
  void itIsRefusedIfItsExistingTopicWouldDeleteItsFirstRowsAtOnce() {
    String insert = "INSERT INTO recent SELECT * FROM s";
    sql.run(STREAM.formatted(", RETENTION_MS=-1"));
    sql.run(STREAM.formatted("").replace(" s ", " recent ").replace("air-in", "air-recent"));
    sql.write("air-in", "a", List.of("{}"));
    sql.run(insert);
    sql.run("TERMINATE ALL");
    try (Admin admin = sql.cluster().admin();
        Producer producer = sql.cluster().producer()) {
      admin.deleteRecords(Map.of(new TopicPartition("air-in", 0), 1L)).join();
      producer.send(new ProducerRecord("air-in", 0, 1_000, null, null, List.of())).join();
    }

    assertThatThrownBy(() -> sql.run(insert)).hasMessageContainingAll("air-recent", "retention.ms");
    assertThatThrownBy(
            () -> sql.run("CREATE STREAM o WITH (KAFKA_TOPIC='air-recent') AS SELECT * FROM s"))
        .hasMessageContaining("retention.ms");
    sql.run("SET 'auto.offset.reset'='latest'");
    sql.run(insert);
  }

  @Test
  void aResultOfACompactedTopicDoesNotExpire() {
    sql.run(STREAM.formatted(", CLEANUP_POLICY='compact'"));

    sql.run("CREATE STREAM kept AS SELECT * FROM s");

    assertThat(configs("KEPT")).containsEntry("retention.ms", "-1");
  }

  @Test
  void rowsWithTheTimesOfAColumnNeedAnExistingTopicWithItsOwnRetention() {
    String insert = "INSERT INTO recent SELECT * FROM s";
    sql.run(STREAM.formatted(", TIMESTAMP='at'"));
    sql.run(STREAM.formatted("").replace(" s ", " recent ").replace("air-in", "air-recent"));
    sql.write("air-in", "a", List.of("{\"at\":1000}"));

    assertThatThrownBy(() -> sql.run(insert)).hasMessageContainingAll("air-recent", "retention.ms");
    try (Admin admin = sql.cluster().admin()) {
      admin.alterTopic("air-recent", Map.of("retention.ms", "31536000000")).join();
    }
    sql.run(insert);
  }

  @Test
  void anInheritedDefaultDoesNotCountAsAResultsOwnRetention() {
    sql.run(STREAM.formatted(", TIMESTAMP='at'"));
    sql.run(STREAM.formatted("").replace(" s ", " live ").replace("air-in", "air-live"));
    sql.write("air-in", "a", List.of("{\"at\":1000}"));
    sql.run("CREATE STREAM merged AS SELECT * FROM live");

    assertThatThrownBy(() -> sql.run("INSERT INTO merged SELECT * FROM s"))
        .hasMessageContaining("retention.ms");
  }

  @Test
  void aResultWithTheTimesOfAColumnDoesNotExpire() {
    sql.run(STREAM.formatted(", TIMESTAMP='at'"));

    sql.run("CREATE STREAM kept AS SELECT * FROM s");
    sql.run("CREATE STREAM brief WITH (RETENTION_MS=5000) AS SELECT * FROM s");

    assertThat(configs("KEPT")).containsEntry("retention.ms", "-1");
    assertThat(configs("BRIEF")).containsEntry("retention.ms", "5000");
  }

  @Test
  void aJoinKeepsItsTablesVersionsOrIsRefused() {
    broker.createTopic("users", 1, Map.of("cleanup.policy", "compact"));
    sql.run(STREAM.formatted(""));
    sql.run(
        "CREATE TABLE t (k STRING PRIMARY KEY, n INT) WITH (KAFKA_TOPIC='users', VALUE_FORMAT='JSON')");
    String join = "CREATE STREAM j AS SELECT s.k, n FROM s JOIN t ON s.k = t.k";
    var reader = new TestUser("User:air", (right, _) -> right != Permission.ALTER_CONFIGS);

    assertThatThrownBy(() -> sql.run(join, reader))
        .hasMessageContaining("min.compaction.lag.ms=86400000");
    sql.run(join);

    assertThat(configs("users")).containsEntry("min.compaction.lag.ms", "86400000");
  }

  private Map<String, String> configs(String topic) {
    try (Admin admin = sql.cluster().admin()) {
      return admin.topicConfigs(topic).join();
    }
  }
}
