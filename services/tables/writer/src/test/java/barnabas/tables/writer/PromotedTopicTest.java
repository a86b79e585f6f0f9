package barnabas.tables.writer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A table continues in its topic's copy, after the offsets that a promotion has left unused.
@Tag("slow")
class PromotedTopicTest {
  @TempDir Path folder;
  @AutoClose TableRig rig;

  @BeforeEach
  void start() throws IOException {
    rig = new TableRig(folder);
  }

  @ParameterizedTest
  @CsvSource({"append, true", "append, false", "upsert, true", "upsert, false"})
  void theUnusedOffsetsOfAPromotionAreNoLoss(String mode, boolean endsWithThem) {
    var topic = rig.topic("iceberg.mode=" + mode);
    var log = new ModelTopic(rig, topic);
    log.send(record(1, "a"));
    topic.write();
    log.send(record(2, "b"));

    log.promote(log.backUp());
    if (endsWithThem) {
      topic.write();
    }
    topic.send("c", "c");

    assertThat(topic.write().rows()).containsExactly("a", "b", "c");
    assertThat(topic.verify().differences()).isZero();
  }

  @Test
  void aRecordThatIsMissingBeforeTheUnusedOffsetsBlocksATable() {
    var topic = rig.topic("iceberg.mode=append");
    var log = new ModelTopic(rig, topic);
    log.send(record(1, "a"));
    topic.write();
    log.send(record(2, "b"));
    ModelTopic.Backup backup = log.backUp();
    backup.batches().getFirst().removeLast();

    log.promote(backup);

    topic.resume("compaction has removed records");
  }

  private static ModelRecords.Sent record(int serial, String text) {
    return new ModelRecords.Sent(serial, 0, text, text, text.getBytes(UTF_8), null, false);
  }
}
