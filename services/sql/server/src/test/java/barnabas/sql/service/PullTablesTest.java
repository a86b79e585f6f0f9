package barnabas.sql.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.application.Producer;
import barnabas.client.ProducerRecord;
import barnabas.testkit.Barnabas;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Pull queries on tables that are kept on disk.
class PullTablesTest {
  @AutoClose private final SqlFixture sql = new SqlFixture(Barnabas.start());

  @Test
  void aFolderOutlivesTheServerButNotItsDefinition() throws IOException {
    sql.run(
        "CREATE TABLE users (id VARCHAR PRIMARY KEY, age INT)"
            + " WITH (KAFKA_TOPIC='users', VALUE_FORMAT='JSON', PARTITIONS=2)");
    sql.write("users", "anna", List.of("{\"age\":3,\"town\":\"Leeds\"}"));
    sql.write("users", "bob", List.of("no JSON"));
    List<String> results = sql.results("SELECT * FROM users");
    List<Path> folders = folders();

    sql.restart();

    assertThat(folders()).hasSize(1).isEqualTo(folders);
    assertThat(sql.results("SELECT * FROM users")).hasSize(2).isEqualTo(results);
    sql.run("ALTER TABLE users ADD COLUMN town VARCHAR");
    assertThat(folders()).isEmpty();
    assertThat(sql.results("SELECT town FROM users WHERE id IN ('anna', 'ann')"))
        .containsExactly("[Leeds]");
    sql.run("DROP TABLE users");
    assertThat(folders()).isEmpty();
  }

  @Test
  void theWindowsOfAKeyComeInOrderAndRangesApply() {
    sql.run(
        "CREATE TABLE visits (id VARCHAR PRIMARY KEY, n INT) WITH (KAFKA_TOPIC='visits', PARTITIONS=1,"
            + " VALUE_FORMAT='JSON', WINDOW_TYPE='TUMBLING', WINDOW_SIZE='1 SECOND')");
    try (Producer producer = sql.cluster().producer()) {
      for (String id : List.of("b", "ab", "a")) {
        for (long second = 300; second > 0; second--) {
          byte[] name = id.getBytes(UTF_8);
          ByteBuffer key = ByteBuffer.allocate(name.length + 8).put(name).putLong(second * 1_000);
          ByteBuffer value = UTF_8.encode("{\"n\":" + second + "}");
          var _ =
              producer.send(
                  new ProducerRecord(
                      "visits", 0, ProducerRecord.NOW, key.flip(), value, List.of()));
        }
      }
    }

    assertThat(
            sql.results(
                "SELECT n FROM visits WHERE id = 'a' AND WINDOWSTART >= 255000 AND WINDOWEND < 259000"))
        .containsExactly("[255]", "[256]", "[257]");
    assertThat(sql.results("SELECT COUNT(*) FROM visits WHERE id = 'a'")).containsExactly("[300]");
    assertThat(sql.results("SELECT COUNT(*) FROM visits WHERE id > 'a'")).containsExactly("[600]");
  }

  private List<Path> folders() throws IOException {
    try (Stream<Path> files = Files.list(sql.tables())) {
      return files.filter(Files::isDirectory).toList();
    }
  }
}
