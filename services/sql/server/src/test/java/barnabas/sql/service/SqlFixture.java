package barnabas.sql.service;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.application.Cluster;
import barnabas.application.Producer;
import barnabas.client.ProducerRecord;
import barnabas.sql.engine.Dataflow;
import barnabas.sql.engine.Job;
import barnabas.sql.engine.QueryReader;
import barnabas.sql.engine.Result;
import barnabas.sql.failover.Peers;
import barnabas.sql.format.Registry;
import barnabas.sql.plan.Jobs;
import barnabas.testkit.Barnabas;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The SQL service on a real broker, for a user with all rights. Owned by the test's thread.
final class SqlFixture implements AutoCloseable {
  private final Barnabas broker;
  private final Cluster cluster;
  private final TemporaryFolder tables = new TemporaryFolder();
  private final Session session = new Session(new TestUser("User:admin"));
  private final SqlServiceTest.NotingEngine engine = new SqlServiceTest.NotingEngine();
  private final OwnerPermissions owners;
  private Registry registry;
  private SqlService service;

  SqlFixture(Barnabas broker) {
    this(broker, Registry.NONE);
  }

  SqlFixture(Barnabas broker, Registry registry) {
    this(broker, registry, OwnerPermissions.ALL);
  }

  SqlFixture(Barnabas broker, Registry registry, OwnerPermissions owners) {
    this.owners = owners;
    this.registry = registry;
    this.broker = broker;
    cluster = Cluster.at(broker.bootstrapServers());
    service = SqlService.open(cluster, registry, engine, owners, Peers.NONE, "test", tables.path());
  }

  Cluster cluster() {
    return cluster;
  }

  void runInParallel() {
    engine.parallel = true;
  }

  SqlServiceTest.NotingEngine engine() {
    return engine;
  }

  /// The one query that the engine runs.
  Job job() {
    assertThat(engine.jobs).hasSize(1);
    return engine.jobs.values().iterator().next();
  }

  /// Runs the one persistent query, which has no state, from its start up to its first result.
  Result firstResult(Registry with) {
    List<Result> results = new ArrayList<>();
    try (Dataflow flow = Jobs.plan(job(), cluster, with);
        QueryReader reader = flow.intake(0, 1, job().starts())) {
      while (results.isEmpty()) {
        reader.available().join();
        reader.advance(packet -> results.add(Result.of(packet.payload())));
      }
    }
    return results.getFirst();
  }

  void restart(Registry other) {
    registry = other;
    restart();
  }

  SqlService service() {
    return service;
  }

  Path tables() {
    return tables.path();
  }

  void restart() {
    service.close();
    engine.jobs.clear();
    service = SqlService.open(cluster, registry, engine, owners, Peers.NONE, "test", tables.path());
  }

  Answer run(String statement, Caller caller) {
    return service.execute(statement, new Session(caller));
  }

  Answer run(String statement) {
    return service.execute(statement, session);
  }

  /// The rows and problems of a query, as texts.
  List<String> results(String query) {
    return texts(run(query));
  }

  List<String> results(String query, Caller caller) {
    return texts(run(query, caller));
  }

  /// Reads a query's results to their end.
  static List<Result> drain(Answer rows) {
    List<Result> results = new ArrayList<>();
    try (Cursor cursor = ((Answer.Rows) rows).cursor()) {
      for (List<Result> some = List.of(); some != null; some = cursor.next(Duration.ofSeconds(1))) {
        results.addAll(some);
      }
    }
    return results;
  }

  void send(ProducerRecord record) {
    try (Producer producer = cluster.producer()) {
      producer.send(record).join();
    }
  }

  void write(String topic, String key, List<String> values) {
    try (Producer producer = cluster.producer()) {
      values.stream()
          .map(value -> producer.send(topic, key, value))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  @Override
  public void close() {
    service.close();
    cluster.close();
    broker.close();
    tables.close();
  }

  private static List<String> texts(Answer rows) {
    return drain(rows).stream()
        .map(each -> each instanceof Result.Row row ? row.values().toString() : each.toString())
        .toList();
  }
}
