package barnabas.tables.writer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.client.TopicPartition;
import barnabas.schemas.format.SchemaType;
import barnabas.tables.catalog.Inspection;
import barnabas.tables.catalog.Inspection.Inference;
import barnabas.tables.catalog.Inspection.TableChange;
import barnabas.tables.catalog.TableNames;
import barnabas.tables.catalog.TableStatus;
import barnabas.tables.files.PinnedTable;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tables that are written again from their topics. [TableModelTest] adds random crashes.
class RewriteTest {
  @TempDir static Path folder;
  @AutoClose static TableRig rig;

  @BeforeAll
  static void start() throws IOException {
    rig = new TableRig(folder);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5})
  void aCrashAfterAnyStepOfTheSwitchLosesAndDoublesNothing(int steps) {
    var topic = rig.topic("iceberg.json.columns=n BOOLEAN");
    topic.send(null, "{'n':1}");
    topic.send(null, "{'n':true}");
    PinnedTable reader = topic.write().table();
    String errors = rig.context.log().entry("kafka_errors." + topic.name).folder();
    topic.change("n INT", Inference.NEVER, true);
    topic.writer.run(topic.config());
    assertThat(topic.rows()).containsExactly("true");
    assertThat(topic.writer.status().rewrite().rows()).isOne();

    for (int i = 0; i < steps; i++) {
      assertThat(new TableRewrite(rig.context, topic.name).advance(topic.config())).isTrue();
    }
    topic.send(null, "{'n':2}");
    topic.send(null, "{'n':false}");

    try (var next = new TableWriter(rig.context, topic.name)) {
      assertThat(topic.run(next).rewrite()).isNull();
    }
    assertThat(topic.rows()).containsExactly("1", "2");
    assertThat(topic.errors()).map(row -> TableRig.kafka(row, "offset")).containsExactly(1L, 3L);
    assertThat(TableRig.read(reader)).hasSize(1);
    assertThat(rig.context.log().abandonedFolders().get(topic.name))
        .containsExactly(reader.table().location(), errors);
    assertThat(TableRewrite.tokenOf(topic.table())).isEqualTo(topic.config().rewriteToken());
    assertThatThrownBy(() -> reader.append(reader.position(), List.of()))
        .isInstanceOf(ValidationException.class);
  }

  @Test
  void rowsWhoseRecordsAreDeletedAreCountedAndBlockTheSwitch() {
    var topic = rig.topic();
    List.of("a", "b", "c").forEach(value -> topic.send(null, value));
    topic.write();
    deleteBefore(topic, 1);
    assertThat(topic.change(null, Inference.NEVER, true).loss()).startsWith("1 of 3 rows");

    deleteBefore(topic, 2);

    assertThat(topic.run(topic.writer).reason()).contains("lacks 2 of 3 rows");
    assertThat(topic.rows()).containsExactly("a", "b", "c");
    topic.resume("lacks 2 of 3 rows");
    assertThat(topic.rows()).containsExactly("c");
  }

  /// Each value has a new field, so a round ends after three values, in a random partition.
  @Test
  void aLoadAndARewriteOfAGrownTopicSurviveTheLossOfTheIndex() {
    var random = new Random(1);
    var topic = rig.topic("iceberg.mode=upsert");
    rig.admin.growTopic(topic.name, 3).join();
    Map<String, Long> expected = new HashMap<>();
    for (int i = 0; i < 36; i++) {
      String key = "k" + random.nextInt(8);
      long timeMs = 1_000 + i;
      String schema = "{'type':'record','name':'R','fields':[{'name':'f%d','type':'int'}]}";
      byte[] value =
          i >= 12 && random.nextBoolean()
              ? null
              : topic.encode(SchemaType.AVRO, schema.formatted(i), "{'f%d':1}".formatted(i));
      expected.compute(key, (_, _) -> value == null ? null : timeMs);
      rig.producer.send(topic.record(i / 12, timeMs, key, value)).join();
    }

    for (boolean rewrites : List.of(false, true)) {
      if (rewrites) {
        topic.change(null, Inspection.Inference.NEVER, true);
      }
      while (topic.writer.run(topic.config()) == 0) {
        topic.writer.retire(false);
      }

      assertThat(TableRig.read(topic.write().table()))
          .map(
              row -> ((OffsetDateTime) TableRig.kafka(row, "timestamp")).toInstant().toEpochMilli())
          .containsExactlyInAnyOrderElementsOf(expected.values());
    }
  }

  @Test
  void aCancelledRewriteLeavesTheOldTableRunning() {
    var topic = rig.topic();
    List.of("a", "b").forEach(value -> topic.send(null, value));
    topic.write();
    deleteBefore(topic, 1);
    topic.change(null, Inference.NEVER, true);
    assertThat(topic.run(topic.writer).state()).isEqualTo(TableStatus.State.BLOCKED);

    topic.configs.remove(TableStatus.REWRITE_CONFIG);
    topic.send(null, "c");

    assertThat(topic.write().rows()).containsExactly("a", "b", "c");
    assertThat(rig.context.log().tables())
        .filteredOn(each -> each.topic().equals(topic.name))
        .hasSize(1);
  }

  @Test
  void aRewriteChangesTheModeAndHappensOnce() {
    var topic = rig.topic("iceberg.mode=upsert");
    topic.send(null, "without a key");
    topic.send("k", "a");
    topic.write();

    assertThat(
            topic
                .change(new TableChange(Map.of("iceberg.mode", "append"), Inference.NEVER, true))
                .loss())
        .isEmpty();
    String location = topic.write().table().table().location();
    topic.send("k", "b");

    assertThat(topic.write().rows()).containsExactly("without a key", "a", "b");
    assertThat(topic.table().table().location()).isEqualTo(location);
    assertThat(topic.errors()).isEmpty();
    assertThat(topic.writer.status().rejected()).isNull();
  }

  @Test
  void retentionWaitsForTheOldTableDuringARewrite() {
    var topic = rig.topic();
    List.of("a", "b").forEach(value -> topic.send(null, value));
    topic.write();
    deleteBefore(topic, 1);
    topic.change(null, Inference.NEVER, true);
    topic.send(null, "c");

    assertThat(topic.run(topic.writer).rewrite().offsetSum()).isEqualTo(3);

    assertThat(groupOffset(topic)).isEqualTo(2);
    topic.resume("lacks 1 of 2 rows");
    assertThat(groupOffset(topic)).isEqualTo(3);
  }

  @Test
  void theHoldOfATableHasTheLeaderEpochOfItsLastRecord() {
    var topic = rig.topic();
    topic.send(null, "a");

    topic.write();

    assertThat(committed(topic)).isEqualTo(new OffsetAndMetadata(1, Optional.of(0), ""));
  }

  /// The staged table is at offset 3 of epoch 0. An old table with another epoch has read records
  /// that the topic has lost.
  @ParameterizedTest
  @CsvSource({"2, 0, 2", "2, 7, 2", "2, -1, 2", "5, 7, 3"})
  void duringARewriteTheHoldHasTheLowerOffsetAndTheEarlierEpoch(long offset, int epoch, long held) {
    var topic = rig.topic();
    List.of("a", "b").forEach(value -> topic.send(null, value));
    String position = topic.write().table().position();
    String moved =
        position
            .replace("\"offsets\":[2,", "\"offsets\":[" + offset + ",")
            .replace("\"epochs\":[0,", "\"epochs\":[" + epoch + ",");
    assertThat(Position.parse(moved).epochs()).startsWith(epoch);
    topic.table().append(moved, List.of());
    topic.change(null, Inference.NEVER, true);
    topic.send(null, "c");

    topic.writer.run(topic.config());

    assertThat(committed(topic)).isEqualTo(new OffsetAndMetadata(held, Optional.of(0), ""));
  }

  @Test
  void retentionWaitsDuringTheRewriteOfAnUnreadableTable() throws IOException {
    var topic = rig.topic();
    List.of("a", "b").forEach(value -> topic.send(null, value));
    Files.delete(Path.of(URI.create(topic.write().table().metadata().metadataFileLocation())));
    topic.configs.put("iceberg.resume", topic.change(null, Inference.NEVER, true).lossToken());

    try (var restarted = new TableWriter(rig.context, topic.name)) {
      restarted.run(topic.config());
    }

    assertThat(groupOffset(topic)).isZero();
    assertThat(topic.write().rows()).containsExactly("a", "b");
    assertThat(groupOffset(topic)).isEqualTo(2);
  }

  @Test
  void rowsThatCompactionHasTakenBlockTheSwitchWhateverThePolicyIsNow() {
    var topic = rig.topic("iceberg.mode=append");
    var log = new ModelTopic(rig, topic);
    List.of("a", "b").forEach(value -> topic.send("k", value));
    topic.write();
    log.compactTo(0, 1);

    topic.change(null, Inference.NEVER, true);

    assertThat(topic.run(topic.writer).reason()).contains("lacks 1 of 2 rows");
    assertThat(topic.rows()).containsExactly("a", "b");
  }

  @Test
  void anAcceptedLossDoesNotPublishATableThatLacksAFile() throws IOException {
    var topic = rig.topic("iceberg.mode=append");
    var log = new ModelTopic(rig, topic);
    List.of("a", "b").forEach(value -> topic.send("k", value));
    String location = topic.write().table().table().location();
    log.compactTo(0, 1);
    topic.change(null, Inference.NEVER, true);
    topic.configs.put("iceberg.resume", topic.run(topic.writer).resumeToken());
    String name = rig.context.names().staged(topic.config().rewriteToken()).rows(topic.name);
    var staged = rig.context.catalog().load(name, topic.name).table();
    Files.delete(Path.of(URI.create(TableRig.filesWithoutDeletes(staged).getFirst().location())));

    assertThat(topic.run(topic.writer).state()).isEqualTo(TableStatus.State.BLOCKED);

    assertThat(topic.table().table().location()).isEqualTo(location);
    assertThat(topic.rows()).containsExactly("a", "b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"append", "upsert"})
  void aTableThatLacksAFileIsNotPublishedAfterItsComparison(String mode) throws IOException {
    var topic = rig.topic("iceberg.mode=" + mode);
    topic.send("k", "a");
    topic.write();
    deleteBefore(topic, 1);
    topic.send("l", "b");
    topic.change(null, Inference.NEVER, true);
    topic.run(topic.writer);
    String name = rig.context.names().staged(topic.config().rewriteToken()).rows(topic.name);
    PinnedTable staged = rig.context.catalog().load(name, topic.name);
    var file = TableRig.filesWithoutDeletes(staged.table()).getFirst();
    Files.delete(Path.of(URI.create(file.location())));
    var rewrite = new TableRewrite(rig.context, topic.name);
    var bounds = TopicBounds.read(rig.context.log().admin(), topic.name);

    assertThatThrownBy(() -> rewrite.seal(topic.config(), bounds, staged, null))
        .hasMessageContaining(file.location());
  }

  @Test
  void rejectedRecordsThatOnlyTheErrorTableHasBlockTheSwitch() {
    var topic = rig.topic("iceberg.json.columns=n INT");
    topic.send(null, "no JSON");
    topic.write();
    deleteBefore(topic, 1);

    assertThat(topic.change(null, Inference.NEVER, true).loss()).startsWith("1 of 1 rejected");

    topic.resume("lacks 1 of 1 rejected records");
  }

  @ParameterizedTest
  @CsvSource({"delete, compact, append, 2", "compact, delete, upsert, 1"})
  void aRewriteKeepsTheModeThatWasChosenAutomatically(
      String firstPolicy, String policy, String mode, int rows) {
    var topic = rig.topic("cleanup.policy=" + firstPolicy);
    List.of("a", "b").forEach(value -> topic.send("k", value));
    topic.write().configs.put("cleanup.policy", policy);

    topic.change(null, Inference.NEVER, true);

    assertThat(topic.write().rows()).hasSize(rows);
    assertThat(topic.writer.status().contents().mode()).isEqualTo(mode);
  }

  @ParameterizedTest
  @ValueSource(strings = {"append", "upsert"})
  void rowsThatARestoreHasTakenBlockTheSwitchThoughOtherRecordsHaveTheirOffsets(String mode) {
    var topic = rig.topic("iceberg.mode=" + mode);
    var log = new ModelTopic(rig, topic);
    ModelTopic.Backup backup = log.backUp();
    topic.send("a", "1");
    topic.send("b", "2");
    topic.write();
    log.restore(backup);
    rig.producer.send(topic.record(0, 7, "c", new byte[] {'3'})).join();

    topic.change(null, Inference.NEVER, true);

    topic.resume("2 of 2 rows");
    assertThat(topic.rows()).containsExactly("3");
  }

  @Test
  void aRowThatALaterRecordHasReplacedIsNoLoss() {
    var topic = rig.topic("iceberg.mode=upsert");
    topic.send("k", "a");
    topic.write().change(null, Inference.NEVER, true);

    topic.send("k", "b");

    assertThat(topic.write().rows()).containsExactly("b");
  }

  @Test
  void rowsThatAnAcceptedElectionHasLeftBlockTheSwitch() {
    var topic = rig.topic("iceberg.mode=upsert");
    var log = new ModelTopic(rig, topic);
    ModelTopic.Backup backup = log.backUp();
    topic.send("a", "1");
    topic.send("b", "2");
    String id = Position.parse(topic.write().table().position()).topicId();
    log.restore(backup);
    topic.configs.remove("import.former.ids");
    topic.send("c", "3");
    // As after an unclean election: the topic has the table's id, but not its last record.
    String newId = TopicBounds.read(rig.context.log().admin(), topic.name).id().toString();
    topic.table().append(topic.table().position().replace(id, newId), List.of());
    topic.resume("has lost records");

    topic.change(null, Inference.NEVER, true);

    topic.resume("rows, whose records the topic no longer has");
    assertThat(topic.rows()).containsExactly("3");
  }

  @Test
  void aRejectedUpsertThatCompactionHasTakenBlocksTheSwitch() {
    var topic = rig.topic("iceberg.mode=upsert", "iceberg.json.columns=n INT");
    var log = new ModelTopic(rig, topic);
    List.of("no JSON", "{'n':1}").forEach(value -> topic.send("k", value));
    topic.write();
    log.compactTo(0, 1);

    topic.change(null, Inference.NEVER, true);

    topic.resume("lacks 1 of 1 rejected records");
  }

  @Test
  void aRejectedUpsertThatFitsNowAndIsReplacedIsNoLoss() {
    var topic = rig.topic("iceberg.mode=upsert", "iceberg.json.columns=n INT");
    List.of("{'n':0.5}", "{'n':1}").forEach(value -> topic.send("k", value));

    topic.write().change("n DOUBLE", Inference.NEVER, true);

    assertThat(topic.write().rows()).containsExactly("1.0");
    assertThat(topic.errors()).isEmpty();
  }

  private static long groupOffset(TableRig.Topic topic) {
    return rig.admin
        .committed(TableNames.group(topic.name))
        .join()
        .get(new TopicPartition(topic.name, 0));
  }

  /// By Apache Kafka's client, since ours returns no leader epochs.
  private static OffsetAndMetadata committed(TableRig.Topic topic) {
    try (var admin = Admin.create(Map.of("bootstrap.servers", rig.broker.bootstrapServers()))) {
      return admin
          .listConsumerGroupOffsets(TableNames.group(topic.name))
          .partitionsToOffsetAndMetadata()
          .toCompletionStage()
          .toCompletableFuture()
          .join()
          .get(new org.apache.kafka.common.TopicPartition(topic.name, 0));
    }
  }

  private static void deleteBefore(TableRig.Topic topic, long offset) {
    rig.admin.deleteRecords(Map.of(new TopicPartition(topic.name, 0), offset)).join();
  }
}
