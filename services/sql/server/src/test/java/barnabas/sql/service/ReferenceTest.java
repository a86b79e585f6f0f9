package barnabas.sql.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sql.format.Registry;
import barnabas.sql.topic.TopicConfigs;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.SqlRefusal;
import barnabas.testkit.Barnabas;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests the statements of ksqlDB's reference on a real broker. `reference/statements.txt` has the
/// cases, and describes its own syntax.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReferenceTest {
  private final Barnabas broker = Barnabas.start();
  @AutoClose private final SqlFixture sql = new SqlFixture(broker, registryOf(broker));

  @ParameterizedTest
  @MethodSource("statements")
  void aStatementDoesWhatIsDocumented(String line) {
    String[] parts = line.split(" ¦ ", 2);
    String statement = parts[0];
    String expected = parts.length == 1 ? "" : parts[1];

    if (expected.startsWith("! ")) {
      assertThatThrownBy(() -> answer(statement), statement)
          .isInstanceOf(SqlRefusal.class)
          .hasMessageContaining(expected.substring(2));
    } else if (expected.startsWith("not ")) {
      assertThat(answer(statement)).as(statement).doesNotContain(expected.substring(4));
    } else if (statement.startsWith("SELECT")) {
      assertThat(answer(statement)).as(statement).isEqualTo(expected);
    } else {
      assertThat(answer(statement)).as(statement).contains(expected);
    }
  }

  @ParameterizedTest
  @CsvSource({"SHORTER, 1000, 7200000", "LONGER, 9000000, 9000000", "ENDLESS, -1, -1"})
  void aWindowedTablesTopicHasTheLargerOfBothRetentions(
      String name, long givenMs, long expectedMs) {
    sql.run(
        "CREATE STREAM IF NOT EXISTS clicks (k INT KEY, n INT) WITH (KAFKA_TOPIC='clicks', FORMAT='JSON', PARTITIONS=1)");

    sql.run(
        ("CREATE TABLE %s WITH (KAFKA_TOPIC='%1$s', RETENTION_MS=%d) AS SELECT k, COUNT(*) FROM clicks"
                + " WINDOW TUMBLING (SIZE 1 MINUTE, RETENTION 2 HOURS) GROUP BY k")
            .formatted(name, givenMs));
    sql.run("DROP TABLE " + name);

    try (var topics = new Topics(sql.cluster(), Registry.NONE)) {
      assertThat(new TopicConfigs(topics).ageMaxMs(name)).isEqualTo(expectedMs);
    }
  }

  @Test
  void assertSchemaFindsAnIdOnlyInSubjectsThatTheUserMayDescribe() {
    var stranger = new TestUser("stranger", (_, _) -> false);
    Barnabas other = Barnabas.start();
    try (var own = new SqlFixture(other, registryOf(other))) {
      own.run("CREATE STREAM a (n INT) WITH (KAFKA_TOPIC='a', VALUE_FORMAT='AVRO', PARTITIONS=1)");

      assertThat(own.run("ASSERT SCHEMA ID 1")).isEqualTo(new Answer.SchemaAsserted(null, 1, true));
      assertThat(own.run("ASSERT NOT EXISTS SCHEMA ID 1", stranger))
          .isEqualTo(new Answer.SchemaAsserted(null, 1, false));
    }
  }

  private static Registry registryOf(Barnabas broker) {
    return new Registry(Map.of("schema.registry.url", broker.schemaRegistryUrl()));
  }

  static Stream<String> statements() throws IOException {
    return Files.readAllLines(Path.of("src/test/resources/reference/statements.txt")).stream()
        .filter(line -> !line.isEmpty() && !line.startsWith("#"));
  }

  private String answer(String statement) {
    return (statement.matches("(SELECT|PRINT) .*") ? sql.results(statement) : sql.run(statement))
        .toString();
  }
}
