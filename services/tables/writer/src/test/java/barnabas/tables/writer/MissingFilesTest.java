package barnabas.tables.writer;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.tables.catalog.TableStatus;
import barnabas.tables.catalog.TableStatus.State;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tables whose files someone has deleted.
class MissingFilesTest {
  @TempDir Path folder;
  @AutoClose TableRig rig;

  @BeforeEach
  void start() throws IOException {
    rig = new TableRig(folder);
  }

  @Test
  void aComparisonNamesAMissingFileAndBlocksTheTable() throws IOException {
    var topic = rig.topic("iceberg.mode=upsert");
    topic.send("a", "1");
    Path file = dataFile(topic.write());
    Files.delete(file);

    topic.configs.put("iceberg.verify", "now");
    TableStatus status = topic.run(topic.writer);

    assertThat(status.state()).isEqualTo(State.BLOCKED);
    assertThat(status.verification().failure())
        .contains(file.getFileName().toString())
        .doesNotContain("Exception", "MissingObject");
    assertThat(status.withoutRecords().verification())
        .isEqualTo(TableStatus.Verification.failed("now", "its result needs READ on the topic"));
    topic.resume(file.getFileName().toString());
    topic.send("a", "2");
    assertThat(topic.write().rows()).containsExactly("2");
    assertThat(topic.verify().differences()).isZero();
  }

  @Test
  void aTableContinuesWhenItsFileIsBack() throws IOException {
    var topic = rig.topic();
    topic.send(null, "a");
    Path file = dataFile(topic.write());
    Path aside = Files.move(file, folder.resolve("aside"));
    try (var restarted = new TableWriter(rig.context, topic.name)) {
      assertThat(topic.run(restarted).state()).isEqualTo(State.BLOCKED);

      Files.move(aside, file);

      assertThat(topic.run(restarted).state()).isEqualTo(State.RUNNING);
    }
    assertThat(dataFile(topic)).isEqualTo(file);
  }

  @Test
  void eachFileThatARoundMissesBlocksTheTable() throws IOException {
    var topic = rig.topic();
    topic.send(null, "a");
    for (int i = 0; i < 2; i++) {
      Files.delete(path(topic.write().table().table().currentSnapshot().manifestListLocation()));
      topic.send(null, "b");

      topic.run(topic.writer);

      topic.resume("writes the table again");
    }
    assertThat(topic.rows()).hasSize(3);
  }

  @Test
  void aResumeThatCrashedAfterItsFirstRemovalStillWritesTheErrorTableAgain() throws IOException {
    var topic = rig.topic("iceberg.mode=upsert");
    topic.send(null, "without a key");
    topic.send("a", "1");
    assertThat(topic.write().errors()).hasSize(1);
    var errors = rig.context.catalog().load("kafka_errors." + topic.name, topic.name);
    Files.delete(path(TableRig.filesWithoutDeletes(errors.table()).getFirst().location()));
    topic.configs.put("iceberg.verify", "now");
    topic.configs.put("iceberg.resume", topic.run(topic.writer).resumeToken());

    rig.context.log().removeTable("kafka." + topic.name);

    assertThat(topic.write().errors()).hasSize(1);
    assertThat(topic.rows()).containsExactly("1");
  }

  private static Path dataFile(TableRig.Topic topic) {
    return path(TableRig.filesWithoutDeletes(topic.table().table()).getFirst().location());
  }

  private static Path path(String location) {
    return Path.of(URI.create(location));
  }
}
