package barnabas.tables.writer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.schemas.format.SchemaType;
import barnabas.tables.catalog.Inspection;
import barnabas.tables.files.KeyIndex;
import barnabas.tables.files.Upserts;
import barnabas.testkit.Barnabas;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.avro.file.DataFileReader;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.iceberg.Table;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Examples of the ways in which a table could differ from its topic. [TableModelTest] draws their
/// combinations, and [TableMutants] shows that each safeguard is needed.
@Tag("slow")
class EqualityTest {
  @TempDir Path folder;
  @AutoClose TableRig rig;

  @BeforeEach
  void start() throws IOException {
    rig = new TableRig(folder, Barnabas.builder().config("log.cleaner.backoff.ms", "1000").start());
  }

  @Test
  void aTypeThatFitsNoColumnGetsAnother() {
    var topic = rig.topic("iceberg.mode=upsert");
    topic.sendBytes("a", avro(topic, "'long'", "1"));
    topic.sendBytes("b", avro(topic, "'long'", "2"));
    topic.write();

    topic.sendBytes("a", avro(topic, "'double'", "1.5"));
    topic.sendBytes("b", avro(topic, "'double'", "3"));
    topic.sendBytes("c", avro(topic, "['null','string','long']", "'text'"));

    assertThat(topic.write().columns())
        .containsExactly("v long", "v_2 double", "v_3 struct<string string, long long>");
    assertThat(topic.rows())
        .containsExactly("null|1.5|null", "3|3.0|null", "null|null|Record(text, null)");
  }

  @Test
  void eachForbiddenSchemaBlocksATableOnce() throws IOException {
    var registry = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    registry.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(403, 0);
          exchange
              .getResponseBody()
              .write("{\"error_code\":40301,\"message\":\"no\"}".getBytes(UTF_8));
          exchange.close();
        });
    registry.start();
    var topic = rig.topic("iceberg.value.format=schema");
    topic.sendBytes("a", avro(topic, "'float'", "1"));
    topic.write();
    String url = "http://127.0.0.1:" + registry.getAddress().getPort();
    try (var writer = new TableWriter(rig.context("warehouse", url), topic.name)) {
      for (String type : List.of("'int'", "'long'")) {
        topic.sendBytes("a", avro(topic, type, "1"));
        assertThat(topic.run(writer).reason()).contains("may not read");
        topic.configs.put("iceberg.resume", writer.status().resumeToken());
        topic.run(writer);

        topic.sendBytes("b", avro(topic, type, "2"));

        assertThat(topic.run(writer).reason()).isEmpty();
      }
      assertThat(topic.errors()).hasSize(4);
    } finally {
      registry.stop(0);
    }
  }

  @Test
  void eachSchemaBeyondTheLimitsBlocksATableOnce() {
    var topic = rig.topic("iceberg.mode=upsert");
    topic.sendBytes("a", avro(topic, "'long'", "1"));
    topic.write();

    topic.sendBytes("a", avro(topic, arrays(20), "[]"));
    topic.resume("more than 16 levels");

    topic.sendBytes("b", avro(topic, arrays(20), "[]"));
    assertThat(topic.write().errors()).hasSize(2);

    topic.sendBytes("c", avro(topic, arrays(21), "[]"));
    topic.resume("more than 16 levels");
  }

  @Test
  void purgedTombstonesBlockATableThatHasCaughtUp() {
    var topic = rig.topic("iceberg.mode=upsert");
    var log = new ModelTopic(rig, topic);
    topic.send("deleted", "a");
    topic.write().send("deleted", null);
    topic.send("last", "b");

    log.grow();
    log.compactTo(0, 1);

    topic.resume("compaction may have removed tombstones");
    assertThat(topic.verify().examples())
        .containsExactly(
            "offset 0 of t0-0: it has a row, but the topic no longer has it, as after a tombstone");
  }

  @Test
  void tombstonesThatWerePurgedBeforeABackupBlockTheTable() {
    var topic = rig.topic("iceberg.mode=upsert");
    var log = new ModelTopic(rig, topic);
    log.send(record(1, "deleted", "a"));
    topic.write();
    log.send(record(2, "deleted", null));
    log.send(record(3, "last", "b"));
    log.compactTo(0, 1);

    log.restore(log.backUp());

    topic.resume("compaction may have removed tombstones");
  }

  @Test
  void aFirstLoadGoesOnWhileOldTombstonesArePurged() {
    var topic = purgeDuringFirstLoad();

    assertThat(topic.write().verify().differences()).isZero();
  }

  @Test
  void aFirstLoadIsBlockedIfTheTombstonesRetentionWasEverShorter() {
    var topic = purgeDuringFirstLoad();

    topic.configs.put("delete.retention.ms", "0");
    topic.run(topic.writer);
    topic.configs.remove("delete.retention.ms");

    topic.resume("compaction may have removed tombstones");
  }

  @Test
  void compactionBlocksATableThatAppendsOnlyIfItIsLaterThanTheTable() {
    var topic = rig.topic("iceberg.mode=append");
    var log = new ModelTopic(rig, topic);
    List.of("a", "b", "c").forEach(value -> topic.send("k", value));
    log.compactTo(0, 2);
    topic.write();

    List.of("d", "e", "f").forEach(value -> topic.send("k", value));
    log.compactTo(0, 2);

    topic.resume("compaction has removed records");
  }

  @Test
  void aTopicThatIsRestoredTwiceContinuesItsTable() {
    var topic = rig.topic();
    var log = new ModelTopic(rig, topic);
    log.send(record(1, "k", "a"));
    ModelTopic.Backup backup = log.backUp();

    for (int i = 0; i < 3; i++) {
      topic.write();
      log.restore(backup);
    }

    assertThat(topic.write().rows()).containsExactly("a");
  }

  @Test
  void recordsThatALaterBackupBringsBackGetNoSecondRow() {
    var topic = rig.topic();
    var log = new ModelTopic(rig, topic);
    log.send(record(1, "k", "a"));
    ModelTopic.Backup earlier = log.backUp();
    log.send(record(2, "k", "b"));
    ModelTopic.Backup later = log.backUp();
    topic.write();
    log.restore(earlier);
    topic.resume("resuming keeps all rows");

    log.restore(later);
    log.send(record(2, "k", "c"));

    assertThat(topic.write().rows()).containsExactly("a", "b", "c");
  }

  @Test
  void aRollbackToAnotherEnginesTagIsWrittenAgainWithoutNewRecords() {
    var topic = rig.topic("iceberg.json.columns=n INT");
    topic.send(null, "{'n':1}");
    Table other = topic.write().table().table();
    other.rewriteManifests().clusterBy(_ -> 0).commit();
    long tagged = other.currentSnapshot().snapshotId();
    other.manageSnapshots().createTag("tag", tagged).commit();
    List.of("bad", "{'n':2}").forEach(value -> topic.send(null, value));

    other = topic.write().table().table();
    other.expireSnapshots().expireOlderThan(Long.MAX_VALUE).commit();
    other.manageSnapshots().setCurrentSnapshot(tagged).commit();

    assertThat(topic.write().rows()).containsExactly("1", "2");
    assertThat(topic.errors()).hasSize(1);
  }

  @Test
  void eachDeletionByAnotherEngineBlocksTheTableUnlessRetentionWasFirst() {
    var topic = rig.topic();
    for (String value : List.of("expired", "a", "b")) {
      topic.send(null, value);
      topic.write();
    }
    new ModelTopic(rig, topic).deleteBefore(0, 1);

    deleteOldestFile(topic).write();

    deleteOldestFile(topic).resume("offset 1 of t0-0: it has no row");
    deleteOldestFile(topic).resume("2 records differ");
  }

  @Test
  void expiryKeepsStagedSnapshotsAndTheTablesOwnRetention() {
    var staging = rig.topic("iceberg.snapshots=2");
    var retaining = rig.topic("iceberg.snapshots=2");
    Table other = staging.write().table().table();
    other.newAppend().set("wap.id", "1").stageOnly().commit();
    retaining
        .write()
        .table()
        .table()
        .updateProperties()
        .set("history.expire.max-snapshot-age-ms", "604800000")
        .commit();

    for (int i = 0; i < 7; i++) {
      for (var topic : List.of(staging, retaining)) {
        topic.send(null, "a");
        topic.write();
      }
    }

    assertThat(staging.table().table().snapshots())
        .hasSizeLessThan(8)
        .anyMatch(each -> each.summary().containsKey("wap.id"));
    assertThat(retaining.table().table().snapshots()).hasSizeGreaterThan(7);
  }

  @Test
  void anErasedValueLeavesAllFilesOfTheTable() throws IOException {
    var topic = rig.topic("iceberg.mode=upsert");
    topic.send("erased", "a secret");
    List.of("b", "c", "d").forEach(key -> topic.send(key, "kept"));
    topic.write().send("erased", null);
    assertThat(filesWith(topic.write(), "a secret")).isNotEmpty();

    topic.configs.put("max.compaction.lag.ms", "1");
    topic.erasureMsMin = 1;
    for (int round = 0; round < 6; round++) {
      topic.write();
    }

    assertThat(filesWith(topic, "a secret")).isEmpty();
    assertThat(topic.rows()).containsExactly("kept", "kept", "kept");
  }

  @Test
  void aShortCompactionLagExpiresNoSnapshotOfARunningQuery() {
    var topic = rig.topic("iceberg.mode=upsert", "max.compaction.lag.ms=1");
    topic.send("k", "first");
    long queried = topic.write().table().snapshotId();

    for (int round = 0; round < 4; round++) {
      topic.send("k", "later");
      topic.write();
    }

    assertThat(topic.table().table().snapshot(queried)).isNotNull();
  }

  @Test
  void verifyFindsRepeatedAndChangedRowsAndAcceptsEarlierColumns() {
    var topic = rig.topic("iceberg.json.columns=n INT");
    List.of("{'n':1}", "bad").forEach(value -> topic.send(null, value));
    topic.write().configs.put("iceberg.json.columns", "n STRING, m INT");
    topic.send(null, "{'n':2,'m':3}");
    assertThat(topic.write().verify())
        .extracting("rows", "errors", "differences")
        .containsExactly(2L, 1L, 0L);

    Table other = topic.table().table();
    other.newAppend().appendFile(TableRig.filesWithoutDeletes(other).getFirst()).commit();
    other.updateSchema().deleteColumn("m").commit();

    assertThat(topic.verify().examples())
        .containsExactly(
            "offset 0 of t0-0: it has 2 rows", "offset 2 of t0-0: its row has other values");
  }

  /// Three changes of the schema end the first round. Each key moves once or more, and the rounds
  /// end at random records.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aKeyThatMovesToAnotherPartitionHasOneRow(long seed) {
    var random = new Random(seed);
    var topic = rig.topic("iceberg.mode=upsert");
    Map<String, String> expected = new HashMap<>();
    int partitionCount = 2;

    for (int i = 0; i < 60; i++) {
      if (i == 20 || i == 40) {
        rig.admin.growTopic(topic.name, ++partitionCount).join();
      }
      int id = random.nextInt(12);
      String value = random.nextInt(4) == 0 ? null : "v" + i;
      expected.compute("k" + id, (_, _) -> value);
      send(topic, id % partitionCount, 1_000 + i, "k" + id, value);
      if (random.nextInt(12) == 0) {
        topic.write();
      }
    }

    assertThat(topic.write().rows()).containsExactlyInAnyOrderElementsOf(expected.values());
    assertThat(topic.verify().examples()).isEmpty();
    topic.change(null, Inspection.Inference.NEVER, true);
    assertThat(topic.write().rows()).containsExactlyInAnyOrderElementsOf(expected.values());
    assertThat(topic.verify().examples()).isEmpty();
  }

  @Test
  void aKeyWhoseRecordsHaveNoKnownOrderBlocksTheTable() {
    var equal = rig.topic("iceberg.mode=upsert");
    var late = rig.topic("iceberg.mode=upsert");
    send(equal, 0, 5, "k", "a");
    send(equal, 1, 5, "k", "b");
    send(late, 0, 5, "k", "a");
    send(late.write(), 1, 4, "k", "b");

    equal.resume("the order of a key's records");
    late.resume("the order of a key's records");

    assertThat(equal.rows()).containsExactly("b");
    assertThat(late.rows()).containsExactly("a");
    assertThat(List.of(equal, late)).allMatch(each -> each.verify().examples().isEmpty());
  }

  /// Release 0.5 has written such rows. Here they come from a table that appends.
  @Test
  void aTableWithARowOfOneKeyFromEachPartitionFailsUntilItIsWrittenAgain() {
    var topic = rig.topic("iceberg.mode=append");
    send(topic, 0, 1, "k", "a");
    send(topic, 1, 2, "k", "b");
    topic.write().table().table().updateProperties().set(Layout.MODE, "upsert").commit();
    topic.configs.put("iceberg.mode", "upsert");
    send(topic, 0, 3, "other", "c");

    assertThat(topic.run(topic.writer).reason()).contains("tables rewrite");
    topic.change(null, Inspection.Inference.NEVER, true);

    assertThat(topic.write().rows()).containsExactly("b", "c");
  }

  /// Three changes of the schema end the first round before the topic's end.
  @Test
  void aDeletedKeyDoesNotReturnWhenTheIndexIsLostDuringALoad() {
    var topic = rig.topic("iceberg.mode=upsert");
    send(topic, 1, 9, "deleted", null);
    send(topic, 1, 9, "written again", null);
    for (String type : List.of("'long' 1", "'string' 'b'", "'boolean' true", "'long' 2")) {
      byte[] value = avro(topic, type.split(" ")[0], type.split(" ")[1]);
      rig.producer.send(topic.record(1, 9, "other", value)).join();
    }
    assertThat(topic.writer.run(topic.config())).isZero();
    byte[] value = avro(topic, "'long'", "3");
    rig.producer.send(topic.record(0, 5, "deleted", value)).join();
    rig.producer.send(topic.record(0, 10, "written again", value)).join();

    topic.writer.retire(false);

    assertThat(TableRig.read(topic.write().table()))
        .extracting(row -> TableRig.shown(TableRig.kafka(row, "key")))
        .containsExactlyInAnyOrder("other", "written again");
  }

  @Test
  void aDeletionIsComparedWithLaterCommitsOnlyWhileTheTableCatchesUp() {
    var topic = rig.topic("iceberg.mode=upsert");
    topic.send("other", "a");
    var table = topic.write().table();
    var tieCount = new AtomicInteger();

    try (var index = new KeyIndex(folder.resolve("index"))) {
      for (int partition : List.of(2, 1, 0)) {
        var upserts = new Upserts(table, index, false, tieCount::incrementAndGet);
        var _ = upserts.replace(partition, 5, UTF_8.encode("k"));
        upserts.commit(table.position(), List.of(), partition == 1);
      }
    }

    assertThat(tieCount).hasValue(1);
  }

  private void send(TableRig.Topic topic, int partition, long timeMs, String key, String value) {
    byte[] bytes = value == null ? null : value.getBytes(UTF_8);
    try (var producer = rig.cluster.producer(Map.of("linger.ms", "0"))) {
      producer.send(topic.record(partition, timeMs, key, bytes)).join();
    }
  }

  private TableRig.Topic purgeDuringFirstLoad() {
    var topic = rig.topic("iceberg.mode=upsert");
    var log = new ModelTopic(rig, topic);
    topic.sendBytes("a", avro(topic, "'long'", "1"));
    topic.sendBytes("b", avro(topic, "'string'", "'b'"));
    topic.sendBytes("c", avro(topic, "'boolean'", "true"));
    topic.send("deleted", null);
    topic.sendBytes("d", avro(topic, "'long'", "2"));
    assertThat(topic.writer.run(topic.config())).isZero();
    log.compactTo(0, 4);
    return topic;
  }

  /// Searches the bytes of each file, with those of manifests and Parquet's pages unpacked.
  private static List<Path> filesWith(TableRig.Topic topic, String value) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of(URI.create(topic.table().table().location())))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        // A Parquet file has its lowest value in the statistics of its footer.
        var text = new StringBuilder(Files.readString(file, ISO_8859_1));
        if (file.toString().endsWith(".avro")) {
          try (var entries = new DataFileReader<>(file.toFile(), new GenericDatumReader<>())) {
            entries.forEach(text::append);
          }
        }
        if (text.indexOf(value) >= 0) {
          found.add(file);
        }
      }
    }
    return found;
  }

  private static TableRig.Topic deleteOldestFile(TableRig.Topic topic) {
    Table other = topic.table().table();
    other.newDelete().deleteFile(TableRig.filesWithoutDeletes(other).getFirst()).commit();
    return topic;
  }

  private static ModelRecords.Sent record(int serial, String key, String value) {
    return new ModelRecords.Sent(
        serial, 0, key, key, value == null ? null : value.getBytes(UTF_8), null, false);
  }

  private static String arrays(int depth) {
    return "{'type':'array','items':".repeat(depth) + "'int'" + "}".repeat(depth);
  }

  private static byte[] avro(TableRig.Topic topic, String type, String value) {
    return topic.encode(
        SchemaType.AVRO,
        "{'type':'record','name':'R','fields':[{'name':'v','type':" + type + "}]}",
        "{'v':" + value + "}");
  }
}
