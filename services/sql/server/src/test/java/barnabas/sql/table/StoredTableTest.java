package barnabas.sql.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.application.Cluster;
import barnabas.application.Producer;
import barnabas.application.Received;
import barnabas.client.TopicPartition;
import barnabas.sql.expression.Source;
import barnabas.sql.format.Format;
import barnabas.sql.topic.TableStore;
import barnabas.sql.topic.TableView;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.Language;
import barnabas.sql.type.Values;
import barnabas.testkit.Barnabas;
import barnabas.wire.OwnTimestamps;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Views on disk, of a real broker's topics. A record and its row are written as `key=value`.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StoredTableTest {
  private static final Barnabas BROKER = Barnabas.start();
  private static final Cluster CLUSTER = Cluster.at(BROKER.bootstrapServers());
  private static final Producer PRODUCER = CLUSTER.producer(Map.of("linger.ms", "0"));
  private static final Topics TOPICS = new Topics(CLUSTER);

  @TempDir private Path directory;
  @AutoClose private TableFolders folders;
  private String topic;

  /// The offsets that the last view has read.
  private final List<Long> read = new CopyOnWriteArrayList<>();

  @BeforeEach
  void open(TestInfo test) {
    topic = "t" + test.getDisplayName().hashCode();
    folders = new TableFolders(directory, "test");
    TOPICS.create(topic, 1, 1, Map.of());
  }

  @AfterAll
  static void stop() {
    TOPICS.close();
    PRODUCER.close();
    CLUSTER.close();
    BROKER.close();
  }

  @Test
  void aViewResumesAtTheLastRecordThatItHasStored() {
    write("a=1", "b=1", "c=1");
    rows();
    write("a", "b=2");

    assertThat(rows()).containsExactly("b=2", "c=1");
    assertThat(read).containsExactly(2L, 3L, 4L);
  }

  @Test
  void aTableIsRebuiltIfItsTopicsSettingsMayNotBeRead() {
    try (var broker = Barnabas.builder().user("sql", "secret").acls().topic(topic).start()) {
      broker.allow("sql", "READ", "topic:" + topic);
      broker.allow("sql", "WRITE", "topic:" + topic);
      Map<String, String> settings = new HashMap<>();
      broker.clientProperties("sql").forEach((key, value) -> settings.put(key, value.toString()));
      try (var cluster = Cluster.of(settings);
          Producer producer = cluster.producer()) {
        write(producer, "a=1", "b=1");
        withView(cluster, _ -> {});

        withView(cluster, view -> assertThat(rows(view, "")).containsExactly("a=1", "b=1"));

        assertThat(read).containsExactly(0L, 1L);
      }
    }
  }

  @Test
  void aScanGivesEachKeyOfItsPrefixOnceAndInOrder() {
    List<String> many = IntStream.range(1_000, 3_500).mapToObj(i -> "b" + i + "=1").toList();
    write(many.reversed().toArray(String[]::new));
    write("a=1", "c=1");

    withView(
        view -> {
          assertThat(rows(view, "b")).isEqualTo(many);
          assertThat(rows(view, "b349")).hasSize(10);
          assertThat(view.get("c".getBytes(UTF_8))).asString(UTF_8).isEqualTo("c=1");
          assertThat(view.get("b".getBytes(UTF_8))).isNull();
        });
  }

  @Test
  void aRecreatedTopicIsReadFromItsStart() {
    write("a=1", "b=1");
    rows();

    recreate("c=1", "d=1", "e=1");

    assertThat(rows()).containsExactly("c=1", "d=1", "e=1");
  }

  /// As after a restore from a backup: the topic has its id, but other records.
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aTruncatedLogIsReadFromItsStartEvenIfItHasGrownAgain(int count) {
    write("a=1", "b=1");
    rows();
    String[] others =
        IntStream.range(0, count).mapToObj(i -> "k" + i + "=1").toArray(String[]::new);
    recreate(others);
    try (TableStore store = folders.store(table())) {
      store.open();
      byte[] id = TOPICS.require(topic).id().getBytes(UTF_8);
      store.write(List.of(new TableStore.Entry(new byte[] {0, 0}, id)));
    }

    assertThat(rows()).containsExactly(others);
  }

  @Test
  void rowsOfDeletedRecordsAreHiddenAndThenRemoved() {
    write("a=1", "b=1", "c=1");
    rows();
    deleteBefore(2);

    withView(
        view -> {
          assertThat(view.get("a".getBytes(UTF_8))).isNull();
          assertThat(rows(view, "")).containsExactly("c=1");
          // Each round trip takes the view's thread through its loop once more.
          IntStream.range(0, 3).forEach(_ -> view.reached(Map.of()).join());
        });

    assertThat(read).containsExactly(2L);
    try (TableStore store = folders.store(table())) {
      store.open();
      assertThat(store.page(new byte[] {1}, new byte[] {1}, 10)).hasSize(1);
    }
  }

  @Test
  void aTombstoneThatWasDeletedUnreadLeavesNoRow() {
    write("a=1");
    rows();
    write("a", "b=1");

    deleteBefore(2);

    assertThat(rows()).containsExactly("b=1");
  }

  @Test
  void aCompactedTopicIsReadAgainOnlyIfAnUnreadTombstoneMayBeGone() {
    try (var admin = CLUSTER.admin()) {
      admin.alterTopic(topic, Map.of("cleanup.policy", "compact")).join();
    }
    write("a=1", "b=1");
    rows();
    write("c=1");
    rows();
    assertThat(read).as("without compaction").containsExactly(1L, 2L);

    write("a", "d=1");
    purgeTombstones(0);

    assertThat(rows()).containsExactly("b=1", "c=1", "d=1");
    write("e=1");
    rows();
    assertThat(read).as("after the purge was noticed").containsExactly(4L, 5L);
  }

  @Test
  void aFirstLoadGoesOnWhileOldTombstonesArePurged() {
    assertThat(keysAfterPurgeDuringLoad(600_000, "other")).contains("first", "last");
    assertThat(read).containsOnlyOnce(0L);
  }

  @Test
  void aFirstLoadThatIsSlowerThanItsTombstonesBeginsAgain() {
    assertThat(keysAfterPurgeDuringLoad(0, "first")).contains("last").doesNotContain("first");
  }

  @ParameterizedTest
  @ValueSource(strings = {"CURRENT", "MANIFEST.*", ".*sst"})
  void aFolderWithAMissingOrDamagedFileIsRebuilt(String name) throws IOException {
    write("a=1", "b=1");
    rows();
    // The block cache could hide the damage.
    folders.close();
    folders = new TableFolders(directory, "test");
    for (Path file : files(name)) {
      byte[] bytes = Files.readAllBytes(file);
      bytes[10] ^= 1;
      Files.write(file, bytes);
    }
    assertThat(rows()).containsExactly("a=1", "b=1");
    assertThat(read).containsExactly(0L, 1L);

    for (Path file : files(name)) {
      Files.delete(file);
    }

    assertThat(rows()).containsExactly("a=1", "b=1");
    assertThat(read).containsExactly(0L, 1L);
  }

  @Test
  void aTableThatWouldFillTheDiskIsRefusedAndDeleted() throws IOException {
    folders = new TableFolders(directory, "test", Long.MAX_VALUE);
    write("a=1");
    assertThat(rows()).containsExactly("a=1");
    write(
        IntStream.range(0, 9).mapToObj(i -> i + "=" + "x".repeat(600_000)).toArray(String[]::new));

    assertThatThrownBy(this::rows).hasMessageContaining("the disk has less than");

    assertThat(files("CURRENT")).isEmpty();
    assertThatThrownBy(this::rows).hasMessageContaining("does not fit in sql.dir");
    folders.close();
    folders = new TableFolders(directory, "test");
    assertThat(rows()).hasSize(10);
  }

  @Test
  void aFolderIsDeletedAfterAWeekWithoutUseOrByAnotherRelease() throws IOException {
    rows();
    Path folder = files("CURRENT").getFirst().getParent();
    folders.sweep(List.of(table()));
    assertThat(folder).exists();

    Files.setLastModifiedTime(folder, FileTime.from(Instant.now().minus(Duration.ofDays(8))));
    folders.sweep(List.of(table()));
    assertThat(folder).doesNotExist();

    rows();
    folders.close();
    folders = new TableFolders(directory, "later");
    folders.sweep(List.of(table()));
    assertThat(folder).doesNotExist();
  }

  /// The configs are changed back, so that only the log tells of it. The large values keep the
  /// tombstone out of the first fetches.
  private List<String> keysAfterPurgeDuringLoad(long retentionMs, String deleted) {
    try (var admin = CLUSTER.admin()) {
      admin.alterTopic(topic, Map.of("delete.retention.ms", "" + retentionMs)).join();
    }
    write("first=1");
    IntStream.range(0, 12).forEach(i -> write(i + "=" + "x".repeat(900_000)));
    write(deleted, "last=1");
    var isPurged = new AtomicBoolean();
    Executor loading =
        step -> {
          step.run();
          if (!read.isEmpty() && !isPurged.getAndSet(true)) {
            purgeTombstones(retentionMs);
          }
        };
    try (TableStore store = folders.store(table());
        TableView view = TableView.open(CLUSTER, topic, this::change, false, store, loading)) {
      view.awaitLoaded();
      return rows(view, "").stream().map(each -> each.split("=", 2)[0]).toList();
    }
  }

  private void purgeTombstones(long retentionMs) {
    try (var admin = CLUSTER.admin()) {
      Map<String, String> configs =
          Map.of(
              "cleanup.policy", "compact",
              "max.compaction.lag.ms", "1",
              "delete.retention.ms", "" + retentionMs);
      admin.alterTopic(topic, configs).join();
      var asked = Map.of(new TopicPartition(topic, 0), OwnTimestamps.PURGED);
      while (admin
          .<SortedMap<TopicPartition, Long>>ask((one, reply) -> one.listOffsets(asked, reply))
          .join()
          .containsValue(0L)) {
        BROKER.advance(Duration.ofSeconds(30));
      }
      admin.alterTopic(topic, Map.of("delete.retention.ms", "86400000")).join();
    }
  }

  private void recreate(String... records) {
    TOPICS.delete(topic);
    TOPICS.create(topic, 1, 1, Map.of());
    try (Producer producer = CLUSTER.producer()) {
      write(producer, records);
    }
  }

  private void deleteBefore(long offset) {
    try (var admin = CLUSTER.admin()) {
      admin.deleteRecords(Map.of(new TopicPartition(topic, 0), offset)).join();
    }
  }

  private void write(String... records) {
    write(PRODUCER, records);
  }

  /// A record without `=` is a tombstone.
  private void write(Producer producer, String... records) {
    Stream.of(records)
        .map(each -> producer.send(topic, each.split("=", 2)[0], each.contains("=") ? each : null))
        .toList()
        .forEach(Topics::await);
  }

  private List<String> rows() {
    List<String> rows = new ArrayList<>();
    withView(view -> rows.addAll(rows(view, "")));
    return rows;
  }

  private static List<String> rows(TableView view, String prefix) {
    List<String> rows = new ArrayList<>();
    view.scan(prefix.getBytes(UTF_8)).forEachRemaining(row -> rows.add(new String(row, UTF_8)));
    return rows;
  }

  private void withView(Consumer<TableView> action) {
    withView(CLUSTER, action);
  }

  private void withView(Cluster cluster, Consumer<TableView> action) {
    read.clear();
    try (TableStore store = folders.store(table());
        TableView view =
            TableView.open(cluster, topic, this::change, false, store, Runnable::run)) {
      view.awaitLoaded();
      action.accept(view);
    }
  }

  private TableView.Change change(Received record) {
    read.add(record.offset());
    ByteBuffer value = record.value();
    return new TableView.Put(
        record,
        Values.bytes(requireNonNull(record.key())),
        value == null ? null : Values.bytes(value));
  }

  private Source table() {
    var format = new Format("KAFKA", ',', false);
    return new Source(
        "T", true, List.of(), topic, format, format, null, null, false, null, Language.NEWEST);
  }

  private List<Path> files(String name) throws IOException {
    try (Stream<Path> tree = Files.walk(directory)) {
      return tree.filter(each -> each.getFileName().toString().matches(name)).toList();
    }
  }
}
