package barnabas.tables.writer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.client.TopicPartition;
import barnabas.tables.files.Cleanup;
import barnabas.tables.files.Merges;
import barnabas.tables.files.PinnedTable;
import barnabas.testkit.Barnabas;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.expressions.Expressions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each committed record is in one of the two tables, once.
@Tag("slow")
class ExactlyOnceTest {
  @TempDir static Path folder;
  @AutoClose private static TableRig rig;

  @BeforeAll
  static void start() throws IOException {
    rig = new TableRig(folder);
  }

  @Test
  void abortedAndOpenTransactionsAreLeftOut() {
    var topic = rig.topic().write();
    try (var producer = rig.cluster.producer(Map.of("transactional.id", "x"))) {
      producer.initTransactions().join();
      for (String end : List.of("abort", "commit", "open")) {
        producer.begin().join();
        producer.send(topic.name, "k", end).join();
        if (!end.equals("open")) {
          (end.equals("abort") ? producer.abort() : producer.commit()).join();
        }
      }

      assertThat(topic.write().rows()).containsExactly("commit");
    }
  }

  @Test
  void aWriterThatWasPausedCannotCommit() throws IOException {
    var topic = rig.topic();
    topic.send(null, "a");
    topic.write().send(null, "b");
    PinnedTable paused =
        rig.context("warehouse", rig.broker.schemaRegistryUrl())
            .catalog()
            .load("kafka." + topic.name, topic.name);
    topic.write();

    assertThatThrownBy(() -> paused.append(paused.position(), List.of()))
        .isInstanceOf(ValidationException.class);
    assertThat(topic.write().rows()).containsExactly("a", "b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"append", "upsert"})
  void racingWritersWithAFailingStoreKeepTheTablesRight(String mode) throws IOException {
    var random = new Random(Long.getLong("barnabas.seed", 1));
    var topic =
        rig.topic("iceberg.mode=" + mode, "iceberg.json.columns=n INT", "iceberg.snapshots=5");
    List<TableWriter> writers =
        List.of(
            new TableWriter(rig.failingContext(random.nextLong(), 60), topic.name),
            new TableWriter(rig.failingContext(random.nextLong(), 60), topic.name));
    Map<String, String> expected = new HashMap<>();
    int bad = 0;

    for (int n = 0; n < 300; n++) {
      String key = "k" + random.nextInt(30);
      int kind = random.nextInt(10);
      String value = kind == 0 ? "bad" : kind == 1 ? null : "{\"n\":" + n + "}";
      rig.producer
          .send(
              topic.record(
                  key.hashCode() % 2,
                  random.nextInt(5) * 86_400_000L,
                  key,
                  value == null ? null : value.getBytes(UTF_8)))
          .join();
      bad += kind == 0 ? 1 : 0;
      if (kind <= 1 && mode.equals("upsert")) {
        expected.remove(key);
      } else if (kind != 0) {
        expected.put(mode.equals("upsert") ? key : "" + n, kind == 1 ? "null" : "" + n);
      }
      if (n % 15 == 0) {
        writers.parallelStream().forEach(topic::run);
      }
    }
    new Cleanup(topic.write().table()).deleteOrphans(Long.MAX_VALUE);

    assertThat(topic.rows()).containsExactlyInAnyOrderElementsOf(expected.values());
    assertThat(topic.errors()).hasSize(bad);
    assertThat(topic.writer.status().contents().rows()).isEqualTo(expected.size());
    assertThat(topic.writer.status().contents().files()).isLessThan(30);
    assertThat(topic.table().table().snapshots()).hasSizeLessThan(9);
  }

  @Test
  void deletedRecordsBlockTheTableUntilEachLossIsAccepted() {
    var topic = rig.topic();
    topic.send(null, "a");
    topic.write();
    for (long start : new long[] {2, 4}) {
      topic.send(null, "lost");
      topic.send(null, "b");
      rig.admin.deleteRecords(Map.of(new TopicPartition(topic.name, 0), start)).join();

      topic.resume("were deleted before");
    }

    assertThat(topic.rows()).containsExactly("a", "b", "b");
  }

  @Test
  void aNewTopicWithTheSameNameBlocksTheTable() {
    var topic = rig.topic();
    topic.send(null, "old");
    topic.write();
    rig.admin.deleteTopic(topic.name).join();
    rig.broker.createTopic(topic.name, 1);
    rig.cluster.producer().send(topic.name, "new").join();

    topic.resume("created again");

    assertThat(topic.rows()).containsExactlyInAnyOrder("old", "new");
  }

  @Test
  void aRestoredTopicContinuesTheTableOnlyInTheSameLeaderEpoch() {
    assertThat(restored(0).write().rows()).containsExactly("a", "b");

    restored(1).resume("another leader epoch");
  }

  @Test
  void resumingInAnotherLeaderEpochAcceptsNoOtherLoss() {
    var topic = restored(1, "iceberg.mode=upsert");

    topic.send("huge", "x".repeat(9 << 20));

    topic.configs.put("iceberg.resume", topic.run(topic.writer).resumeToken());

    topic.resume("too large");
  }

  @Test
  void aRollbackByAnotherEngineIsWrittenAgain() {
    var topic = rig.topic("cleanup.policy=compact");
    topic.send("k", "a");
    long first = topic.write().table().table().currentSnapshot().snapshotId();
    topic.send("k", "b");
    topic.write().table().table().manageSnapshots().rollbackTo(first).commit();

    topic.send("l", "c");

    assertThat(topic.write().rows()).containsExactly("b", "c");
  }

  @Test
  void aBrokerWithAnotherFolderWritesNothing() {
    assertThatThrownBy(() -> rig.context("elsewhere", rig.broker.schemaRegistryUrl()))
        .hasMessageContaining("the same iceberg.warehouse");
  }

  @Test
  void onlyOldOrphansOfTheWriterAreDeleted() throws IOException {
    var topic = rig.topic();
    topic.send(null, "a");
    Path data = Path.of(URI.create(topic.write().table().table().location())).resolve("data");
    Path old = Files.createFile(data.resolve("b1000000000000-x"));
    Path recent = Files.createFile(data.resolve("b1000086400000-x"));
    Path foreign = Files.createFile(data.resolve("x"));

    new Cleanup(topic.table()).deleteOrphans(1_000_090_000_000L);

    assertThat(List.of(old, recent, foreign))
        .filteredOn(Files::exists)
        .containsExactly(recent, foreign);
  }

  @Test
  void noOrphanIsDeletedWhileAManifestNamesAMissingFile() throws IOException {
    var topic = rig.topic();
    topic.send(null, "a");
    Path data = Path.of(URI.create(topic.write().table().table().location())).resolve("data");
    Path renamed = data.resolve("b1000000000000-x");
    try (var files = Files.list(data)) {
      Files.move(files.findAny().orElseThrow(), renamed);
    }

    new Cleanup(topic.table()).deleteOrphans(1_000_090_000_000L);

    assertThat(renamed).exists();
  }

  @Test
  void longValuesGetNoBoundsAlsoInAMerge() throws IOException {
    var topic = rig.topic("iceberg.maintenance.enable=false");
    for (int i = 0; i < 3; i++) {
      topic.send(null, "short");
      topic.send(null, "x".repeat(1 << 20));
      topic.write();
    }
    new Merges(topic.table(), null, 0).run(() -> true);

    var table = topic.table().table();
    try (var files = table.newScan().includeColumnStats().planFiles();
        var rows =
            IcebergGenerics.read(table)
                .where(Expressions.equal("value", UTF_8.encode("short")))
                .build()) {
      assertThat(files.iterator().next().file().lowerBounds())
          .containsKey(table.schema().findField("_kafka.offset").fieldId())
          .doesNotContainKey(table.schema().findField("value").fieldId());
      assertThat(rows).hasSize(3);
    }
  }

  @Test
  void noCommitBuildsOnATruncatedManifestList() throws IOException {
    var topic = rig.topic();
    topic.send(null, "a");
    topic.write().send(null, "b");
    Path file = Path.of(URI.create(topic.table().table().currentSnapshot().manifestListLocation()));
    byte[] bytes = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(bytes, bytes.length - 20));

    assertThat(topic.run(topic.writer).reason()).contains(file.toString());
    Files.write(file, bytes);
    assertThat(topic.write().rows()).containsExactly("a", "b");
  }

  @Test
  void aDamagedPositionSkipsNoRecords() throws IOException {
    var topic = rig.topic();
    topic.send(null, "a");
    topic.write().send(null, "b");
    Path file = Path.of(URI.create(topic.table().metadata().metadataFileLocation()));
    Files.writeString(file, Files.readString(file).replace("[1,0]", "[2,0]"));

    assertThat(topic.run(topic.writer).reason()).contains(file.toString(), "checksum");
  }

  @Test
  void aFlippedBitInAManifestOrItsListIsRefused() throws IOException {
    var topic = rig.topic();
    topic.send(null, "a");
    var table = topic.write().table().table();
    var manifest = table.currentSnapshot().allManifests(table.io()).getFirst();
    for (String location :
        List.of(manifest.path(), table.currentSnapshot().manifestListLocation())) {
      Path file = Path.of(URI.create(location));
      byte[] bytes = Files.readAllBytes(file);
      for (int at = bytes.length - 1; at >= 0; at -= 101) {
        bytes[at] ^= 1;
        Files.write(file, bytes);
        bytes[at] ^= 1;

        assertThatThrownBy(() -> table.io().newInputFile(location, bytes.length).newStream())
            .hasMessageContaining(location + " does not match its checksum");
      }
    }
  }

  /// They come last, so a long list can be truncated before them.
  @Test
  void noCommitBuildsOnAManifestListWithoutItsDeletes() throws IOException {
    var topic = rig.topic("iceberg.mode=upsert", "iceberg.maintenance.enable=false");
    topic.send("k", "a");
    topic.send("other", "b");
    String before = topic.write().table().table().currentSnapshot().manifestListLocation();
    topic.send("k", null);
    String after = topic.write().table().table().currentSnapshot().manifestListLocation();
    Files.write(Path.of(URI.create(after)), Files.readAllBytes(Path.of(URI.create(before))));
    topic.send("new", "c");

    assertThat(topic.run(topic.writer).reason()).contains(after);
  }

  @Test
  void aDamagedFileIsNotMerged() throws IOException {
    var topic = rig.topic("iceberg.maintenance.enable=false");
    byte[] noise = new byte[20_000];
    new Random(1).nextBytes(noise);
    for (int i = 0; i < 6; i++) {
      topic.sendBytes(null, noise);
      topic.write();
    }
    Path file;
    try (var files =
        Files.list(Path.of(URI.create(topic.table().table().location())).resolve("data"))) {
      file = files.findFirst().orElseThrow();
    }
    byte[] bytes = Files.readAllBytes(file);
    bytes[10_000] ^= 1;
    Files.write(file, bytes);

    assertThatThrownBy(() -> new Merges(topic.table(), null, 0).run(() -> true))
        .hasMessageContaining(file.toString())
        .hasStackTraceContaining("checksum");
  }

  @Test
  void aRecoveryBlocksTheTable() {
    var topic = rig.topic().write();
    topic.send(null, "a");
    topic.configs.put("barnabas.recoveries", "1");

    topic.resume("was recovered");

    assertThat(topic.rows()).containsExactly("a");
  }

  @Test
  void deletedRecordsAlsoBlockATableThatHasNoRowYet() {
    var topic = rig.topic().write();
    topic.send(null, "lost");

    rig.admin.deleteRecords(Map.of(new TopicPartition(topic.name, 0), 1L)).join();

    topic.resume("were deleted before");
  }

  @Test
  void anotherLeadersRecordAtTheSameEndBlocksTheTable(@TempDir Path own) throws IOException {
    try (var three = new TableRig(own, Barnabas.cluster(3))) {
      var topic = three.topic("iceberg.value.format=bytes");
      int leader = three.broker.leader(topic.name, 0);
      topic.send(null, "a");
      PinnedTable table = topic.write().table();
      Position first = Position.parse(table.position());
      // As if it had read a second record, which only the first leader had.
      table.append(
          new Position(
                  1,
                  first.topicId(),
                  List.of(2L, 0L),
                  first.epochs(),
                  0,
                  Map.of(),
                  List.of(),
                  "",
                  false,
                  List.of())
              .text(),
          List.of());

      three.broker.kill(leader);
      topic.send(null, "b");

      topic.resume("has lost records");
      assertThat(
              Losses.after(topic.table(), new TableConfig(topic.name, topic.configs))
                  .isAccepted("election " + topic.name + "-0"))
          .isFalse();
      assertThat(topic.rows()).containsExactly("a", "b");
    }
  }

  @Test
  void aRejectedUpsertDeletesTheOutdatedRow() {
    var topic = rig.topic("iceberg.mode=upsert", "iceberg.json.columns=n INT");
    List.of("bad", "huge", "kept").forEach(key -> topic.send(key, "{'n':1}"));
    topic.write();

    topic.send("bad", "{'n':1.5}");
    topic.send("huge", "x".repeat(9 << 20));

    topic.resume("too large even for the error table");
    assertThat(topic.rows()).hasSize(1);
    assertThat(topic.errors()).hasSize(2);
  }

  @Test
  void deletesOfAFileThatAnotherEngineHasRemovedAreNotCounted() throws IOException {
    var topic = rig.topic("iceberg.mode=upsert", "iceberg.maintenance.enable=false");
    topic.send("kept", "a");
    topic.write().send("k", "b");
    topic.send("k", "c");
    var table = topic.write().table().table();
    try (var files = table.newScan().planFiles()) {
      for (var each : files) {
        if (!each.deletes().isEmpty()) {
          table.newDelete().deleteFile(each.file()).commit();
        }
      }
    }

    topic.send("new", "d");

    topic.resume("another engine");
    assertThat(topic.rows()).containsExactly("a", "d");
    assertThat(topic.writer.status().contents().rows()).isEqualTo(2);
  }

  @Test
  void aLaterFormatIsNamedWhateverItsFieldsAre() {
    assertThatThrownBy(() -> Position.parse("{\"format\": 2, \"offsets\": {}}"))
        .hasMessageContaining("a later release");
  }

  /// Replaces a topic by a copy, whose source has had further leader epochs than the table knows.
  private static TableRig.Topic restored(int furtherEpochs, String... configs) {
    var topic = rig.topic(configs);
    topic.send("k", "a");
    Position position = Position.parse(topic.write().table().position());
    rig.admin.deleteTopic(topic.name).join();
    rig.broker.createTopic(topic.name, 1);
    List.of("a", "b").forEach(value -> rig.cluster.producer().send(topic.name, value).join());
    topic.configs.put(
        "import.former.ids",
        "%s:2 %<s-epochs:%d"
            .formatted(position.topicId(), position.epochs().getFirst() + 1 + furtherEpochs));
    return topic;
  }
}
