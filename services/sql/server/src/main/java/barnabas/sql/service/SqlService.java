package barnabas.sql.service;

import barnabas.application.Cluster;
import barnabas.application.Producer;
import barnabas.client.ProducerRecord;
import barnabas.sql.engine.Engine;
import barnabas.sql.expression.Source;
import barnabas.sql.failover.Peers;
import barnabas.sql.format.Registry;
import barnabas.sql.plan.Inserts;
import barnabas.sql.quota.Users;
import barnabas.sql.syntax.Parser;
import barnabas.sql.syntax.Select;
import barnabas.sql.syntax.Statement;
import barnabas.sql.table.TableFolders;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Executes SQL statements. Thread-safe. Catalogue changes are serialized; no other statement waits
/// for them.
public final class SqlService implements Sql, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SqlService.class);

  /// A cluster that takes longer to respond counts as unhealthy.
  private static final long ANSWER_SECONDS_MAX = 5;

  /// The maximum number of attempts at a statement while other servers change the catalogue.
  private static final int ATTEMPTS_MAX = 20;

  private final Peers peers;
  private final AtomicBoolean catchUpDue = new AtomicBoolean();
  private final Topics topics;
  private final Catalog catalog;
  private final Access access;
  private final Producer producer;
  private final Views views;
  private final Throttle throttle;
  private final boolean parallel;
  private final PersistentQueries persistent;
  private final SkippingQueries skipping;
  private final ClientQueries clients;
  private final ReentrantLock changing = new ReentrantLock();
  private final ScheduledExecutorService sweeper =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("views").daemon().factory());

  /// Streams and tables with the schema ids that INSERT writes with, until the next [#sweep].
  private final Map<Source, Source> insertSchemas = new ConcurrentHashMap<>();

  private volatile Info info;
  private volatile Runnable atDefinition = () -> {};

  private SqlService(
      Cluster cluster, Registry registry, Engine engine, Peers peers, String release, Path tables) {
    this.peers = peers;
    topics = new Topics(cluster, registry);
    catalog = new Catalog(cluster, topics, peers);
    access = new Access(catalog, topics);
    producer =
        cluster.producer(
            Map.of("linger.ms", "0", "max.block.ms", "15000", "allow.auto.create.topics", "false"));
    views = new Views(topics, new TableFolders(tables, release));
    throttle = new Throttle(new Users(topics));
    skipping = new SkippingQueries(topics);
    parallel = engine.isParallel();
    persistent = new PersistentQueries(topics, catalog, engine, producer, peers);
    clients =
        new ClientQueries(
            topics.forClients(),
            catalog,
            access,
            engine,
            views,
            throttle.users(),
            peers.idPrefix());
    info = new Info(release, topics.clusterId(), "");
  }

  /// Reads the catalogue, and starts its queries if this server is the leader.
  ///
  /// @param tables the directory for the tables of pull queries
  public static SqlService open(
      Cluster cluster,
      Registry registry,
      Engine engine,
      OwnerPermissions owners,
      Peers peers,
      String release,
      Path tables) {
    var service = new SqlService(cluster, registry, engine, peers, release, tables);
    service.sweep();
    peers.join(service::catchUpSoon, service.persistent::statuses);
    service.checkOwners(owners);
    service.skipping.noteEarlier(service.catalog.all(Catalog.QueryEntry.class));
    var _ =
        service.sweeper.scheduleWithFixedDelay(
            () -> service.checkOwners(owners), 5, 5, TimeUnit.SECONDS);
    var _ = service.sweeper.scheduleWithFixedDelay(service::tidy, 10, 10, TimeUnit.SECONDS);
    return service;
  }

  /// @param action runs after each CREATE of a stream or table on the leader, which is likely to
  ///   run a query next
  public void onDefinition(Runnable action) {
    atDefinition = action;
  }

  public List<Answer.QueryInfo> persistentQueries() {
    return catalog.all(Catalog.QueryEntry.class).stream().map(persistent::facts).toList();
  }

  /// Whether most of a persistent query's latest records have had a problem.
  public boolean isSkipping(String queryId) {
    return skipping.contains(queryId);
  }

  /// Whether this server runs the persistent queries.
  public boolean leads() {
    return persistent.leads();
  }

  public int pushQueries() {
    return clients.pushCount();
  }

  public long viewBytes() {
    return views.memoryBytes();
  }

  @Override
  public List<String> split(String script) {
    return Parser.split(script);
  }

  @Override
  public Effect effect(String statement, Session session) {
    return switch (parse(Settings.substitute(statement, session))) {
      case Select select -> select.emit() == Select.Emit.NONE ? Effect.PULL : Effect.PUSH;
      case Statement.Print _ -> Effect.PRINT;
      case Statement.Assign _ -> Effect.SESSION;
      case Statement.Show _,
          Statement.Describe _,
          Statement.DescribeFunction _,
          Statement.Explain _,
          Statement.ExplainQuery _,
          Statement.Assertion _ ->
          Effect.DESCRIBE;
      case Statement.Create _,
          Statement.InsertSelect _,
          Statement.InsertValues _,
          Statement.Drop _,
          Statement.Alter _,
          Statement.CreateType _,
          Statement.DropType _,
          Statement.Control _ ->
          Effect.CHANGE;
    };
  }

  @Override
  public Answer execute(String statement, Session session) {
    String text = Settings.substitute(statement, session);
    var listings = new Listings(catalog, topics, persistent, clients, views, session);
    var changes = new Changes(catalog, access, topics, parallel, session, text);
    return switch (parse(text)) {
      case Select select ->
          throttle.query(
              session,
              () ->
                  select.emit() == Select.Emit.NONE
                      ? clients.pull(select, session)
                      : clients.push(select, text, session),
              rows -> rows.cursor().close());
      case Statement.Print print -> clients.print(print, session);
      case Statement.InsertValues insert -> insert(insert, session);
      case Statement.Assign assign -> {
        Settings.assign(session, assign);
        yield done("");
      }
      case Statement.Show show -> listings.show(show);
      case Statement.Describe describe -> listings.describe(describe);
      case Statement.DescribeFunction function -> listings.function(function.name());
      case Statement.Explain explain ->
          new Answer.Explained(
              explain(explain.statement(), text.replaceFirst("(?i)^EXPLAIN\\s*", ""), session));
      case Statement.ExplainQuery explain -> listings.explain(explain.id());
      case Statement.Assertion wanted -> new Assertions(topics, session.caller()).execute(wanted);
      case Statement.Create create -> {
        Answer done = change(() -> changes.create(create));
        if (leads()) {
          atDefinition.run();
        }
        yield done;
      }
      case Statement.InsertSelect insert ->
          change(() -> changes.insert(insert, persistent::forget));
      case Statement.Drop drop -> change(() -> changes.drop(drop, persistent::followAndWait));
      case Statement.Alter alter -> change(() -> changes.alter(alter));
      case Statement.CreateType create -> change(() -> changes.createType(create));
      case Statement.DropType drop -> change(() -> changes.dropType(drop));
      case Statement.Control(Statement.Verb verb, String id)
          when verb == Statement.Verb.TERMINATE
              && id != null
              && clients.close(id, session.caller()) ->
          new Answer.Done(
              "terminate/" + id + "/execute", "Query terminated.", null, catalog.sequence());
      case Statement.Control control -> change(() -> changes.control(control));
    };
  }

  @Override
  public List<Field> columns(String query, Session session) {
    String text = Settings.substitute(query, session);
    Statement statement = parse(text);
    return statement instanceof Statement.Print
        ? PrintResultSource.COLUMNS
        : explain(statement, text, session).columns();
  }

  @Override
  public CompletableFuture<Void> insert(String target, String json, Session session) {
    Source source =
        writable(
            target.matches("`.+`")
                ? target.substring(1, target.length() - 1)
                : target.toUpperCase(Locale.ROOT),
            session);
    Inserts inserts = inserts(source, session);
    return send(source, throttle.insertRow(session, () -> inserts.of(json)));
  }

  @Override
  public boolean closeQuery(String id, Caller caller) {
    return clients.close(id, caller);
  }

  @Override
  public Info info() {
    return info;
  }

  @Override
  public void close() {
    peers.close();
    sweeper.close();
    views.close();
    persistent.close();
    producer.close();
    catalog.close();
    topics.close();
  }

  private void checkSkipping() {
    try {
      List<Catalog.QueryEntry> queries = catalog.all(Catalog.QueryEntry.class);
      if (leads()) {
        skipping.check(queries, persistent::counters);
      } else {
        skipping.noteEarlier(queries);
      }
    } catch (SqlRefusal e) {
      LOG.warn("cannot check whether queries skip their records: {}", e.getMessage());
    }
  }

  /// Releases idle views, and checks whether statements can be executed.
  void tidy() {
    sweep();
    String problem = "";
    try {
      requireCluster();
      catchUp();
      removeOrphans();
      storeWaits();
      persistent
          .renewOffsets()
          .completeOnTimeout(false, ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
          .join();
      checkSkipping();
    } catch (SqlRefusal e) {
      problem = String.valueOf(e.getMessage());
    }
    if (!problem.equals(info.problem())) {
      info = new Info(info.release(), info.clusterId(), problem);
      if (problem.isEmpty()) {
        LOG.info("the SQL server can execute statements again");
      } else {
        LOG.warn("statements can't be executed: {}", problem);
      }
    }
  }

  /// Stops the queries whose owners have lost a permission, and starts all others.
  void checkOwners(OwnerPermissions owners) {
    try {
      persistent.checkOwners(owners);
    } catch (SqlRefusal e) {
      LOG.warn("cannot check the permissions of the queries' owners: {}", e.getMessage());
    }
    changing.lock();
    try {
      var _ = persistent.follow();
    } catch (SqlRefusal e) {
      LOG.warn("cannot take over the persistent queries yet: {}", e.getMessage());
    } finally {
      changing.unlock();
    }
  }

  private void requireCluster() {
    CompletableFuture<Boolean> answered = topics.describe(List.of()).thenApply(_ -> true);
    if (!Topics.await(answered.completeOnTimeout(false, ANSWER_SECONDS_MAX, TimeUnit.SECONDS))) {
      throw SqlRefusal.unavailable(
          "The cluster has not responded for " + ANSWER_SECONDS_MAX + " s.");
    }
  }

  private Answer.QueryInfo explain(Statement statement, String text, Session session) {
    return throttle.query(session, () -> clients.explain(statement, text, session), _ -> {});
  }

  private Statement parse(String text) {
    return Parser.parse(text, catalog.types());
  }

  /// Waits for the queries that it stops only after its turn.
  private Answer change(Supplier<Answer.Done> change) {
    Answer.Done done;
    CompletableFuture<?> stopped;
    changing.lock();
    try {
      done = withRetries(change);
      stopped = persistent.follow();
      sweep();
    } finally {
      changing.unlock();
    }
    PersistentQueries.awaitStop(stopped);
    peers.awaitApplied(done.sequence());
    return done;
  }

  private Answer.Done withRetries(Supplier<Answer.Done> change) {
    for (int attempt = 1; ; attempt++) {
      try {
        catalog.acquire();
        var _ = persistent.follow();
        return change.get();
      } catch (Catalog.Conflict e) {
        if (attempt == ATTEMPTS_MAX) {
          throw SqlRefusal.unavailable(e.getMessage() + " Try again.");
        }
        catalog.close();
        LockSupport.parkNanos(
            TimeUnit.MILLISECONDS.toNanos(ThreadLocalRandom.current().nextInt(50 * attempt)));
      }
    }
  }

  private void catchUpSoon() {
    if (catchUpDue.compareAndSet(false, true)) {
      sweeper.execute(
          () -> {
            catchUpDue.set(false);
            try {
              catchUp();
              sweep();
            } catch (SqlRefusal e) {
              LOG.warn("cannot read another server's change yet: {}", e.getMessage());
            }
          });
    }
  }

  /// An earlier change may have been committed without an answer, or by another server.
  private void catchUp() {
    changing.lock();
    try {
      catalog.refresh();
      var _ = persistent.follow();
    } finally {
      changing.unlock();
    }
  }

  private void removeOrphans() {
    changing.lock();
    try {
      persistent.removeOrphans();
    } finally {
      changing.unlock();
    }
  }

  private void storeWaits() {
    if (parallel && leads() && !new QueryGraph(catalog).withUnstoredWaits().isEmpty()) {
      var _ =
          change(
              () -> {
                catalog.change(new QueryGraph(catalog).withUnstoredWaits(), List.of());
                return new Answer.Done("", "", null, catalog.sequence());
              });
    }
  }

  /// All rows are checked before one is sent.
  private Answer insert(Statement.InsertValues insert, Session session) {
    Source target = writable(insert.target(), session);
    Inserts inserts = inserts(target, session);
    List<String> warnings = new ArrayList<>();
    List<ProducerRecord> records =
        throttle.insert(session, () -> inserts.of(insert, warnings::add));
    topics.require(target.topic());
    records.stream().map(record -> send(target, record)).toList().forEach(Topics::await);
    return done(records.size() == 1 ? "Inserted 1 row" : "Inserted " + records.size() + " rows")
        .with(warnings);
  }

  private Inserts inserts(Source target, Session session) {
    Inserts.requireInsertable(target);
    Source withIds = target.hasSchema() ? insertSchemas.get(target) : target;
    if (withIds == null) {
      withIds =
          new Subjects(topics.registry(), session.caller()).plan(target, Subjects.Use.INSERT).get();
      insertSchemas.put(target, withIds);
    }
    return new Inserts(withIds, topics.registry());
  }

  private Source writable(String name, Session session) {
    Source target = access.use(session.caller(), Caller.Permission.WRITE, name, name);
    SourceTopics.requireWritable(session.caller(), Caller.Permission.WRITE, target.topic());
    return target;
  }

  private CompletableFuture<Void> send(Source target, ProducerRecord record) {
    return producer
        .send(record)
        .thenCompose(sent -> views.showing(target, sent).thenRun(() -> {}))
        .exceptionallyCompose(e -> CompletableFuture.failedFuture(Topics.refusal(e)));
  }

  private Answer.Done done(String message) {
    return new Answer.Done("", message, null, catalog.sequence());
  }

  private void sweep() {
    insertSchemas.clear();
    views.sweep(
        catalog.all(Catalog.SourceEntry.class).stream()
            .map(Catalog.SourceEntry::source)
            .filter(Source::table)
            .collect(Collectors.toSet()));
  }
}
