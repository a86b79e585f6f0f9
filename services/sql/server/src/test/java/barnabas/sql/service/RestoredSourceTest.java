package barnabas.sql.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sql.engine.Result;
import barnabas.sql.format.Registry;
import barnabas.sql.topic.Topics;
import barnabas.testkit.Barnabas;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests a query whose position names an earlier topic than its source has now.
@Timeout(60)
class RestoredSourceTest {
  @AutoClose private final SqlFixture sql = new SqlFixture(Barnabas.builder().topic("s").start());
  private final Topics topics = new Topics(sql.cluster());
  private final String earlierId = topics.require("s").id();

  @BeforeEach
  void startAtOffset2AndDeleteTheSource() {
    sql.write("s", "k", List.of("0", "1"));
    sql.run("CREATE STREAM s (n INT) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='DELIMITED')");
    sql.run("SET 'auto.offset.reset'='latest'");
    sql.run("CREATE STREAM o AS SELECT n FROM s");
    topics.delete("s");
  }

  @ParameterizedTest
  @ValueSource(strings = {"EARLIER:2", "between:3 EARLIER:2"})
  void itGoesOnAfterOneOrTwoRestores(String formerIds) {
    restoreFrom(formerIds);

    assertThat(((Result.Write) sql.firstResult(Registry.NONE)).record().value())
        .isEqualTo(UTF_8.encode("2"));
  }

  @ParameterizedTest
  @CsvSource({
    "EARLIER:1, up to offset 1",
    "EARLIER:3 EARLIER-stable:1, up to offset 1",
    "other:3, another topic"
  })
  void itFailsIfTheCopyLacksWhatItHasRead(String formerIds, String message) {
    restoreFrom(formerIds);

    assertThatThrownBy(() -> sql.firstResult(Registry.NONE)).hasMessageContaining(message);
  }

  @Test
  void itWaitsForARestore() {
    topics.create("s", 1, 1, Map.of("import.source", "backup/1"));

    assertThatThrownBy(() -> sql.firstResult(Registry.NONE))
        .hasMessageContaining("is being restored");
  }

  @Test
  void itReadsANewTopicFromItsStart() {
    topics.create("s", 1, 1, Map.of());

    assertThat(sql.firstResult(Registry.NONE).toString()).contains("created again");
  }

  private void restoreFrom(String formerIds) {
    topics.create("s", 1, 1, Map.of("import.former.ids", formerIds.replace("EARLIER", earlierId)));
    sql.write("s", "k", List.of("0", "1", "2"));
  }
}
