package barnabas.sql.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.application.Cluster;
import barnabas.application.Received;
import barnabas.client.ProducerRecord;
import barnabas.client.TopicPartition;
import barnabas.sql.engine.Engine;
import barnabas.sql.engine.Job;
import barnabas.sql.engine.QueryCounters;
import barnabas.sql.failover.ServerGroup;
import barnabas.sql.format.Registry;
import barnabas.sql.topic.Topics;
import barnabas.testkit.Barnabas;
import barnabas.testkit.Fault;
import barnabas.wire.ApiKey;
import barnabas.wire.ErrorCode;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// SQL services that share a cluster. The server of node 1 is the preferred one.
@Tag("slow")
@Timeout(60)
class TwoServersTest {
  private static final String STREAM =
      "CREATE STREAM s (n INT) WITH (KAFKA_TOPIC='s', FORMAT='JSON', PARTITIONS=1)";
  private static final String COPY = "CREATE STREAM copy AS SELECT * FROM s";

  /// So long that no server is taken for silent during a test.
  private static final Duration INTERVAL = Duration.ofHours(1);

  private final List<AutoCloseable> opened = new ArrayList<>();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : List.copyOf(opened).reversed()) {
      each.close();
    }
  }

  @Test
  void aStandbyAcceptsStatementsAndOnlyTheLeaderRunsQueries() {
    Cluster cluster = connect(Barnabas.start());
    var leader = new Server(cluster, 1, 1);
    var standby = new Server(cluster, 2, 1);

    standby.run(STREAM);
    standby.run(COPY);
    assertThat(leader.events).containsExactly("start CSAS_COPY_1");

    standby.run("TERMINATE ALL");
    leader.run(STREAM.replace("STREAM s", "STREAM t"));
    assertThat(leader.events).containsExactly("start CSAS_COPY_1", "remove CSAS_COPY_1", "warm");
    assertThat(standby.events).isEmpty();

    var rows = (Answer.Rows) standby.run("SELECT * FROM t EMIT CHANGES");
    rows.cursor().close();
    assertThat(rows.queryId()).matches("transient_2_\\d+");
  }

  @Test
  void aChangeSucceedsAfterTheTransactionalIdHasExpired() {
    Barnabas broker = Barnabas.start();
    var server = new Server(connect(broker), 1, 1);
    server.run(STREAM);

    broker.advance(Duration.ofDays(8));
    server.run(COPY);

    assertThat(server.events).containsOnlyOnce("start CSAS_COPY_1");
  }

  @Test
  void aPausedQueryKeepsTheOffsetsForWhichJoinsWait() {
    Barnabas broker = Barnabas.start();
    Cluster cluster = connect(broker);
    var server = new Server(cluster, 1, 1);
    List.of(STREAM, COPY, "PAUSE ALL").forEach(server::run);
    var offsets = Map.of(new TopicPartition("s", 0), 3L);
    cluster.admin().resetGroup(Job.group("CSAS_COPY_1"), offsets).join();

    broker.advance(Duration.ofDays(4));
    server.service.tidy();
    broker.advance(Duration.ofDays(4));

    assertThat(cluster.admin().committed(Job.group("CSAS_COPY_1")).join()).isEqualTo(offsets);
  }

  @Test
  void aJoinStillWaitsForAQueryWhoseOffsetsExpiredWhileNoServerRan() throws InterruptedException {
    Barnabas broker = Barnabas.start();
    Cluster cluster = connect(broker);
    var server = new Server(cluster, 1, 1);
    List.of(STREAM, COPY).forEach(server::run);
    server.run("CREATE STREAM j AS SELECT * FROM s JOIN copy c WITHIN 1 HOUR ON s.n = c.n");
    server.close();
    broker.advance(Duration.ofDays(8));

    assertThat(new Server(cluster, 1, 1).events.take()).startsWith("start");

    assertThat(cluster.admin().committed(Job.group("CSAS_COPY_1")).join())
        .isEqualTo(Map.of(new TopicPartition("s", 0), 0L));
  }

  @Test
  void unavailableOffsetsHoldBackOnlyTheQueriesThatNeedThem() throws InterruptedException {
    Barnabas broker = Barnabas.start();
    Cluster cluster = connect(broker);
    var first = new Server(cluster, 1, 1);
    List.of(STREAM, COPY, "CREATE STREAM other AS SELECT * FROM s").forEach(first::run);
    first.run("CREATE STREAM j AS SELECT * FROM s JOIN copy c WITHIN 1 HOUR ON s.n = c.n");
    first.close();
    Fault outage =
        broker.on(ApiKey.OFFSET_FETCH).always().answer(ErrorCode.COORDINATOR_NOT_AVAILABLE);

    var second = new Server(cluster, 1, 1);

    assertThat(second.events.take()).startsWith("start CSAS_OTHER");
    assertThat(second.events).isEmpty();

    outage.remove();

    assertThat(List.of(second.events.take(), second.events.take()))
        .containsExactlyInAnyOrder("start CSAS_COPY_1", "start CSAS_J_3");
  }

  @Test
  void concurrentChangesAreAllKeptInOneOrder() {
    Cluster cluster = connect(Barnabas.start());
    List<Server> servers = List.of(new Server(cluster, 1, 1), new Server(cluster, 2, 1));

    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<CompletableFuture<Answer>> answers =
          IntStream.range(0, 6)
              .mapToObj(
                  i ->
                      CompletableFuture.supplyAsync(
                          () -> servers.get(i % 2).run("CREATE TYPE t" + i + " AS INT"), threads))
              .toList();

      assertThat(answers)
          .extracting(answer -> ((Answer.Done) answer.join()).sequence())
          .containsExactlyInAnyOrder(1L, 2L, 3L, 4L, 5L, 6L);
    }
    for (Server server : servers) {
      server.run("EXPLAIN SELECT " + String.join(", ", casts()));
    }
  }

  @Test
  void aStandbyTakesOverFromALeaderThatHasStopped() throws InterruptedException {
    Cluster cluster = connect(Barnabas.start());
    var leader = new Server(cluster, 1, 1);
    leader.run(STREAM);
    leader.run(COPY);
    var standby = new Server(cluster, 2, 1);

    leader.close();

    assertThat(standby.events.take()).isEqualTo("start CSAS_COPY_1");
  }

  @Test
  void aStatusReportOfAStoppedServerOpensNoView() {
    var server = new Server(connect(Barnabas.start()), 1, 1);
    server.run(STREAM);
    server.run(COPY);
    server.close();
    var before = Thread.getAllStackTraces().keySet();

    assertThat(server.service.persistentQueries()).hasSize(1);

    assertThat(Thread.getAllStackTraces().keySet())
        .noneMatch(thread -> thread.getName().startsWith("view-") && !before.contains(thread));
  }

  @Test
  void onlyTheLeaderDeletesTheStateThatATerminatedQueryHasLeft() {
    Cluster cluster = connect(Barnabas.start());
    var leader = new Server(cluster, 1, 1);
    var standby = new Server(cluster, 2, 1);
    standby.run(STREAM);
    standby.run(COPY);
    try (var topics = new Topics(cluster)) {
      topics.create(Job.checkpointTopic("X"), 1, 1, Map.of());
      topics.create(Job.checkpointTopic("CSAS_COPY_1"), 1, 1, Map.of());
    }

    assertThatThrownBy(() -> standby.run("INSERT INTO copy WITH (QUERY_ID='x') SELECT * FROM s"))
        .hasMessageContaining("has not deleted the state of an earlier query X");
    standby.service.tidy();
    leader.service.tidy();

    assertThat(standby.events).isEmpty();
    assertThat(leader.events).containsExactly("start CSAS_COPY_1", "remove X");
  }

  @Test
  void aReusedIdStartsWithoutTheCountersOfTheEarlierQuery() {
    Cluster cluster = connect(Barnabas.start());
    var leader = new Server(cluster, 1, 1);
    leader.run(STREAM);
    leader.run(COPY);
    leader.close();
    try (var producer = cluster.producer(Map.of())) {
      var counters = ByteBuffer.wrap(QueryCounters.NONE.bytes());
      producer
          .send(
              new ProducerRecord(
                  QueryCounters.TOPIC, 0, 0, UTF_8.encode("X/0"), counters, List.of()))
          .join();
    }

    new Server(cluster, 1, 1).run("INSERT INTO copy WITH (QUERY_ID='x') SELECT * FROM s");

    try (var consumer = cluster.consumer(Map.of("auto.offset.reset", "earliest"))) {
      consumer.assign(List.of(new TopicPartition(QueryCounters.TOPIC, 0)));
      List<Received> records = new ArrayList<>();
      while (records.size() < 2) {
        records.addAll(consumer.poll(Duration.ofSeconds(1)));
      }
      assertThat(records.getLast().keyText()).isEqualTo("X/0");
      assertThat(records.getLast().value()).isNull();
    }
  }

  @Test
  void internalTopicsGetAllReplicasWhileABrokerIsDown() {
    var brokers = Barnabas.cluster(3);
    Cluster cluster = connect(brokers);
    brokers.createTopic("s");
    int down = brokers.controller() % 3 + 1;
    brokers.kill(down);
    try (var topics = new Topics(cluster)) {
      while (topics.brokerCount() == 3) {
        brokers.advance(Duration.ofSeconds(1));
      }
      var server = new Server(cluster, 1, 3);

      server.run(STREAM);
      server.run(COPY);

      for (String name : List.of(Catalog.TOPIC, QueryCounters.TOPIC, ServerGroup.TOPIC)) {
        assertThat(topics.require(name).replicas()).as(name).containsOnly(3);
      }
    }
  }

  private static List<String> casts() {
    return IntStream.range(0, 6).mapToObj(i -> "CAST(1 AS t" + i + ")").toList();
  }

  private Cluster connect(Barnabas brokers) {
    opened.add(brokers);
    Cluster cluster = Cluster.at(brokers.bootstrapServers());
    opened.add(cluster);
    return cluster;
  }

  /// A service with an engine that notes its calls, for a user with all permissions.
  private final class Server implements Engine {
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final SqlService service;

    Server(Cluster cluster, int node, int replicas) {
      var tables = new TemporaryFolder();
      opened.add(tables);
      var group =
          new ServerGroup(cluster, new ServerGroup.Settings(node, node == 1, replicas, INTERVAL));
      service =
          SqlService.open(
              cluster, Registry.NONE, this, OwnerPermissions.ALL, group, "test", tables.path());
      service.onDefinition(() -> events.add("warm"));
      opened.add(this);
    }

    Answer run(String statement) {
      return service.execute(statement, new Session(new TestUser("User:admin")));
    }

    @Override
    public void start(Job job, Listener listener) {
      events.add("start " + job.id());
    }

    @Override
    public CompletableFuture<Void> stop(String id) {
      events.add("stop " + id);
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> remove(String id) {
      events.add("remove " + id);
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void close() {
      opened.remove(this);
      service.close();
    }
  }
}
