package barnabas.sql.topic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.application.Cluster;
import barnabas.application.Producer;
import barnabas.client.ProducerRecord;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.sql.engine.Dataflow;
import barnabas.sql.engine.Job;
import barnabas.sql.engine.Packet;
import barnabas.sql.engine.QueryReader;
import barnabas.sql.engine.Wait;
import barnabas.sql.plan.Jobs;
import barnabas.sql.plan.Position;
import barnabas.sql.type.Language;
import barnabas.sql.type.Packed;
import barnabas.testkit.Barnabas;
import barnabas.wire.ApiKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The order in which joins, and the queries that write their tables, read from a real broker.
@Tag("slow")
@Timeout(60)
class JoinOrderTest extends BrokerFixture {
  private static final int ROWS = 3_000;
  private static final String S = stream("s");
  private static final String JOIN = "SELECT id, n FROM s JOIN t ON s.k = t.k EMIT CHANGES";

  private final List<Read> reads = new ArrayList<>();
  private Topics topics = new Topics(cluster);

  @BeforeEach
  void createTopics() {
    broker.createTopic("s", 2);
    broker.createTopic("t", 2);
  }

  /// Each subtask writes its share of the keys in timestamp order, one after the other.
  @ParameterizedTest
  @CsvSource({"1,true", "2,true", "7,true", "7,false"})
  void eachRowFollowsItsVersion(int subtasks, boolean writerRuns) {
    write("s", ids(1), 0);
    write("t", ids(subtasks), 0);

    read(plan(writerRuns ? List.of("Q t") : List.of(), S, table("t"), JOIN), List.of(), 2 * ROWS);

    assertRowsFindTheirVersions();
  }

  @Test
  void aTablesTimeExpiresVersionsWhileTheStreamIsIdle() {
    write("t", ids(1), 0);

    read(join("t"), List.of(), ROWS);

    assertThat(reads.getLast().streamTimeMs).isEqualTo(ROWS);
  }

  @Test
  void aTopicThatIsStreamAndTableIsReadOnceAsEachAcrossRestarts() {
    write("s", ids(7), 0);

    List<String> positions = List.of();
    for (int part = 1; part <= 4; part++) {
      positions = read(join("s"), positions, part * ROWS / 2);
    }

    assertRowsFindTheirVersions();
    assertThat(reads).hasSize(2 * ROWS).doesNotHaveDuplicates();
  }

  @Test
  void aTableBeginsAtItsStartThoughItsStreamBeginsAtTheEnd() {
    write("s", IntStream.of(1), 0);
    Topics.Topic topic = topics.require("s");
    List<String> starts = new ArrayList<>();
    topics
        .ends(topic.partitions())
        .join()
        .forEach(
            (each, end) ->
                starts.add(new Position(each, topic.id(), end, Long.MIN_VALUE).toString()));
    write("s", IntStream.of(2), 0);

    read(join("s"), starts, 1);

    assertThat(reads.getFirst()).isEqualTo(new Read(true, 1, Long.MIN_VALUE));
  }

  @Test
  void aRowWaitsForItsVersionBehindAnotherWritersTransaction() {
    try (Producer other = cluster.producer(Map.of("transactional.id", "other"))) {
      other.initTransactions().join();
      other.begin().join();
      other.send(record("t", 1, 0)).join();
      write("t", IntStream.of(1), 0);
      write("s", IntStream.of(1), 0);

      readAround(join("t"), () -> other.abort().join(), 2);
    }

    assertRowsFindTheirVersions();
  }

  @Test
  void eachRowFollowsItsVersionWhenMemoryIsShort() {
    writeWithLittleMemoryLeft(ROWS, 2_000);

    read(join("t"), List.of(), 2 * ROWS);

    assertRowsFindTheirVersions();
  }

  @ParameterizedTest
  @CsvSource({"3000,2000", "12,900000"})
  void joinedStreamsStayInTimestampOrderWhenMemoryIsShort(int rows, int bytes) {
    AtomicLong usedBytes = writeWithLittleMemoryLeft(rows, bytes);
    long othersBytes = usedBytes.get();
    String join = "SELECT s.id FROM s JOIN t WITHIN 1 SECOND ON s.k = t.k EMIT CHANGES";

    read(plan(List.of(), S, stream("t"), join), List.of(), 2 * rows);

    assertThat(reads.stream().mapToLong(Read::timeMs).toArray()).isSorted();
    assertThat(reads).hasSize(2 * rows).doesNotHaveDuplicates();
    assertThat(usedBytes).hasValue(othersBytes);
  }

  /// Another query may regroup its results.
  @Test
  void aQueryThatKeepsPartitionsApartStaysInTimestampOrderWhenMemoryIsShort() {
    int rows = 30_000;
    write("s", IntStream.of(1, 3, 5, 7, 9, 11), 900_000);
    write("s", IntStream.range(0, rows - 6).map(id -> 100 + 2 * id), 0);
    AtomicLong usedBytes = writeWithLittleMemoryLeft(0, 0);
    long othersBytes = usedBytes.get();

    try (Dataflow flow = plan(List.of(), S, "SELECT k, COUNT(*) FROM s GROUP BY k EMIT CHANGES");
        QueryReader reader = flow.intake(0, 1, List.of())) {
      while (reads.size() < rows) {
        advance(reader);
      }
    }

    assertThat(reads.stream().mapToLong(Read::timeMs).toArray()).isSorted().doesNotHaveDuplicates();
    assertThat(usedBytes).hasValue(othersBytes);
  }

  /// As when another query commits the results of its backlog. One partition needs more fetches.
  @ParameterizedTest
  @CsvSource({"0,''", "40,''", "0,WINDOW TUMBLING (SIZE 1 HOUR)"})
  void aBacklogThatArrivesAfterTheStartIsGroupedInTimestampOrder(
      long othersMebibytes, String window) {
    var usedBytes = new AtomicLong(othersMebibytes << 20);
    topics = topics.with(new ReaderMemory.Budget(64 << 20, 4 << 20, null, usedBytes));
    String query = "SELECT LEN(k), COUNT(*) FROM s " + window + " GROUP BY LEN(k) EMIT CHANGES";

    try (Dataflow flow = plan(List.of(), S, query);
        QueryReader reader = flow.intake(0, 1, List.of())) {
      write("s", ids(1).filter(id -> id % 2 == 0), 0);
      write("s", ids(1).filter(id -> id % 2 == 1), 3_000);
      broker.on(ApiKey.LIST_OFFSETS).delay(Duration.ofSeconds(1));
      while (reads.size() < ROWS) {
        advance(reader);
      }
    }

    assertThat(reads.stream().mapToLong(Read::timeMs).toArray()).isSorted().doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      SELECT id, COUNT(*) FROM s GROUP BY id                               | true
      SELECT * FROM s PARTITION BY id                                      | true
      SELECT k, COUNT(*) FROM s GROUP BY k                                 | false
      SELECT id, COUNT(*) FROM s WINDOW TUMBLING (SIZE 1 HOUR) GROUP BY id | true
      SELECT * FROM s WHERE id > 0                                         | false
      """)
  void oneReaderOrdersTheRowsOfAKeyFromSeveralPartitions(String query, boolean oneReader) {
    try (Dataflow flow = plan(List.of(), S, query + " EMIT CHANGES")) {
      assertThat(flow.needsOneReader()).isEqualTo(oneReader);
    }
  }

  /// As when the markers of one transaction arrive apart.
  @ParameterizedTest
  @CsvSource({"k", "LEN(k)"})
  void resultsStayInOrderIfTheirPartitionsAreCommittedApart(String key) {
    try (Producer writer = cluster.producer(Map.of("transactional.id", "writer"))) {
      writer.initTransactions().join();
      writer.begin().join();
      writer.send(record("s", 1, 0)).join();
      write("s", IntStream.of(2), 0);

      readAround(plan(List.of("s"), S, count(key)), () -> writer.commit().join(), 2);
    }

    assertThat(reads).extracting(Read::timeMs).containsExactly(1L, 2L);
  }

  @Test
  void theStreamOfAJoinStaysInOrderIfItsPartitionsAreCommittedApart() {
    try (Producer writer = cluster.producer(Map.of("transactional.id", "writer"))) {
      writer.initTransactions().join();
      writer.begin().join();
      writer.send(record("s", 1, 0)).join();
      write("s", IntStream.of(2), 0);

      readAround(plan(List.of("Q s"), S, table("t"), JOIN), () -> writer.commit().join(), 2);
    }

    assertThat(reads).extracting(Read::timeMs).containsExactly(1L, 2L);
  }

  @Test
  void aRegroupingWaitsForTheSlowerSubtaskOfItsWriter() {
    var input = new TopicPartition("t", 1);
    write("t", IntStream.of(1), 0);
    topics.commit(Job.group("Q"), Map.of(input, 0L));
    write("s", IntStream.of(2), 0);
    var waiting = broker.on(ApiKey.OFFSET_FETCH).nth(2).delay(Duration.ofMillis(1));

    try (Dataflow flow = plan(List.of("Q s"), S, count("LEN(k)"));
        QueryReader reader = flow.intake(0, 1, List.of())) {
      while (waiting.met() == 0) {
        advance(reader);
      }
      // The faster subtask is ahead again, with input that came during the wait.
      write("t", IntStream.of(3), 0);
      write("s", IntStream.of(1, 4), 0);
      topics.commit(Job.group("Q"), Map.of(input, 1L));
      while (reads.size() < 2) {
        advance(reader);
      }
    }

    assertThat(reads).extracting(Read::timeMs).containsExactly(1L, 2L);
  }

  @Test
  void aTableThatEndsBeforeItsPositionIsReadAgain() {
    write("t", IntStream.of(1), 0);
    write("s", IntStream.of(1), 0);
    var position = new Position(new TopicPartition("t", 1), topics.require("t").id(), 9, 0);

    read(join("t"), List.of(position.toString()), 1);

    assertThat(reads.getFirst().right).isTrue();
  }

  @Test
  void aJoinGoesOnAfterAnUncleanElectionHasTruncatedItsTable() {
    try (Barnabas nodes = Barnabas.cluster(3);
        Cluster three = Cluster.at(nodes.bootstrapServers());
        Producer producer = three.producer(Map.of("batch.size", "200000"))) {
      topics = new Topics(three);
      var unclean = Map.of("unclean.leader.election.enable", "true", "min.insync.replicas", "1");
      topics.create("s", 1, 3, unclean);
      topics.create("t", 1, 2, unclean);
      producer.sendAll(List.of(record("s", 2, 0), record("t", 2, 0))).join();
      List<Integer> replicas = replicas(three, "t");

      nodes.kill(replicas.getLast());
      producer
          .sendAll(IntStream.range(2, 40).mapToObj(id -> record("t", 2 * id, 200_000)).toList())
          .join();
      topics.commit(Job.group("Q"), Map.of(new TopicPartition("t", 0), 1L));
      var waitForQuery =
          new Upstream(List.of("Q"), Set.of(), Set.of()).ends(topics, List.of(), () -> true);

      try (Dataflow flow = join("t");
          QueryReader reader = flow.intake(0, 1, List.of())) {
        while (reads.isEmpty()) {
          advance(reader);
        }
        nodes.kill(replicas.getFirst());
        nodes.revive(replicas.getLast());
        while (reads.getLast().right) {
          advance(reader);
        }
      }

      assertRowsFindTheirVersions();
      assertThat(waitForQuery).succeedsWithin(Duration.ofSeconds(30));
    }
  }

  @Test
  void aResumedQueryGoesBackAfterAnUncleanElectionButNotAfterACleanOne() {
    try (Barnabas nodes = Barnabas.cluster(3);
        Cluster three = Cluster.at(nodes.bootstrapServers());
        Producer producer = three.producer(Map.of("enable.idempotence", "false"))) {
      IntConsumer send = id -> producer.send(record("s", id, 0)).join();
      topics = new Topics(three);
      topics.create(
          "s", 1, 2, Map.of("unclean.leader.election.enable", "true", "min.insync.replicas", "1"));
      send.accept(2);
      List<Integer> replicas = replicas(three, "s");
      nodes.kill(replicas.getLast());
      IntStream.of(4, 6).forEach(send);
      List<String> positions = read(join("s"), List.of(), 6);

      nodes.kill(replicas.getFirst());
      nodes.revive(replicas.getLast());
      IntStream.of(8, 10, 12).forEach(send);
      positions = readUpTo(12, positions);
      nodes.kill(replicas.getLast());
      nodes.revive(replicas.getLast());
      send.accept(14);
      readUpTo(14, positions);

      for (boolean table : List.of(false, true)) {
        assertThat(reads.stream().filter(read -> read.right == table).map(Read::timeMs))
            .containsExactly(2L, 4L, 6L, 8L, 10L, 12L, 14L);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"5,1", "1,5"})
  void aRestoredTopicMustHaveWhatWasReadAsStreamAndAsTable(long offset, long tableOffset) {
    topics.delete("s");
    topics.create("s", 1, 1, Map.of("import.former.ids", "earlier:3"));
    var position =
        new Position(new TopicPartition("s", 0), "earlier", offset, 0, tableOffset, -1, -1);

    assertThatThrownBy(() -> read(join("s"), List.of(position.toString()), 0))
        .hasMessageContaining("has read up to 5");
  }

  private static List<Integer> replicas(Cluster cluster, String topic) {
    try (var admin = cluster.admin()) {
      Topology topology =
          admin.<Topology>ask((one, reply) -> one.describe(List.of(topic), reply)).join();
      return requireNonNull(topology.topics().get(topic)).partitions().getFirst().replicas();
    }
  }

  private List<String> readUpTo(int id, List<String> positions) {
    try (Dataflow flow = join("s");
        QueryReader reader = flow.intake(0, 1, positions)) {
      while (reads.getLast().right || reads.getLast().timeMs < id) {
        advance(reader);
      }
      return reader.positions();
    }
  }

  private static String count(String key) {
    return "SELECT %1$s, COUNT(*) FROM s GROUP BY %1$s EMIT CHANGES".formatted(key);
  }

  /// Gives the reader some steps before an event that it has to wait for.
  private void readAround(Dataflow flow, Runnable event, int total) {
    try (flow;
        QueryReader reader = flow.intake(0, 1, List.of())) {
      for (int step = 0; reads.size() < total; step++) {
        if (step == 6) {
          event.run();
        }
        advance(reader);
      }
    }
  }

  private void assertRowsFindTheirVersions() {
    var stored = new BitSet();
    long tableMs = 0;
    for (Read read : reads) {
      if (read.right) {
        stored.set((int) read.timeMs);
        tableMs = Math.max(tableMs, read.streamTimeMs);
      } else {
        assertThat(stored.get((int) read.timeMs)).as("the version for %s", read).isTrue();
        assertThat(tableMs).as("the time that expires versions").isLessThanOrEqualTo(read.timeMs);
      }
    }
  }

  private static String stream(String topic) {
    return "CREATE STREAM %1$s (k STRING KEY, id INT) WITH (KAFKA_TOPIC='%1$s', VALUE_FORMAT='JSON')"
        .formatted(topic);
  }

  private static String table(String topic) {
    return "CREATE TABLE t (k STRING PRIMARY KEY, n INT) WITH (KAFKA_TOPIC='%s', VALUE_FORMAT='JSON')"
        .formatted(topic);
  }

  private static IntStream ids(int subtasks) {
    return IntStream.rangeClosed(1, subtasks)
        .flatMap(first -> IntStream.iterate(first, id -> id <= ROWS, id -> id + subtasks));
  }

  private AtomicLong writeWithLittleMemoryLeft(int rows, int bytes) {
    write("s", IntStream.rangeClosed(1, rows), bytes);
    write("t", IntStream.rangeClosed(1, rows), bytes);
    var usedBytes = new AtomicLong(40 << 20);
    topics = topics.with(new ReaderMemory.Budget(64 << 20, 4 << 20, null, usedBytes));
    return usedBytes;
  }

  private void write(String topic, IntStream ids, int paddingBytes) {
    try (Producer producer = cluster.producer(Map.of("batch.size", "1000000", "linger.ms", "20"))) {
      producer.sendAll(ids.mapToObj(id -> record(topic, id, paddingBytes)).toList()).join();
    }
  }

  /// An id is both the key and the timestamp.
  private static ProducerRecord record(String topic, int id, int paddingBytes) {
    return new ProducerRecord(
        topic,
        id % 2,
        id,
        UTF_8.encode("k" + id),
        UTF_8.encode("{}" + " ".repeat(paddingBytes)),
        List.of());
  }

  private Dataflow join(String tableTopic) {
    return plan(List.of(), S, table(tableTopic), JOIN);
  }

  private Dataflow plan(List<String> upstream, String... statements) {
    var job =
        new Job("J", Stream.of(statements).map(Language.V4::stored).toList(), false, List.of());
    return Jobs.parse(job).planner().toClient(topics, Wait.decode(upstream));
  }

  /// @return the positions afterwards
  private List<String> read(Dataflow flow, List<String> positions, int total) {
    try (flow;
        QueryReader reader = flow.intake(0, 1, positions)) {
      while (reads.size() < total) {
        advance(reader);
      }
      return reader.positions();
    }
  }

  private void advance(QueryReader reader) {
    Topics.awaitCancellably(reader.available());
    reader.advance(packet -> reads.add(Read.of(packet)));
  }

  private record Read(boolean right, long timeMs, long streamTimeMs) {
    static Read of(Packet packet) {
      var event = Packed.values(packet.payload());
      return new Read(
          (boolean) requireNonNull(event[8]),
          (long) requireNonNull(event[2]),
          (long) requireNonNull(event[6]));
    }
  }
}
