package barnabas.sql.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.application.Cluster;
import barnabas.application.Producer;
import barnabas.client.ProducerRecord;
import barnabas.sql.engine.Engine;
import barnabas.sql.engine.Job;
import barnabas.sql.engine.QueryCounters;
import barnabas.sql.engine.Result;
import barnabas.sql.expression.Source;
import barnabas.sql.failover.Peers;
import barnabas.sql.failover.Peers.Status;
import barnabas.sql.service.Caller.Permission;
import barnabas.sql.service.Catalog.QueryEntry;
import barnabas.sql.topic.TableView;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.Packed;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.Values;
import barnabas.wire.SqlNames;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Keeps the engine's jobs in line with the catalogue's persistent queries, and tracks each query's
/// status. Only the leader among the [Peers] has jobs. Any thread may read; the caller serializes
/// changes.
final class PersistentQueries implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PersistentQueries.class);
  private static final long STOP_MS_MAX = 30_000;

  private final Topics topics;
  private final Peers peers;
  private final Cluster cluster;
  private final Catalog catalog;
  private final Engine engine;
  private final Producer producer;
  private final OffsetRestores restores;
  private final Map<String, Watch> watches = new ConcurrentHashMap<>();
  private @Nullable TableView counterView;
  private boolean closed;

  /// The permission that a query's owner lacks, by the query's id.
  private final Map<String, String> denials = new ConcurrentHashMap<>();

  /// The ids of the queries whose state is being deleted.
  private final Set<String> removing = ConcurrentHashMap.newKeySet();

  private volatile boolean mayHaveOrphans;

  /// Completes when no stop is waited for any more. It never fails.
  private volatile CompletableFuture<?> stopping = CompletableFuture.completedFuture(true);

  /// The role that the jobs follow.
  private volatile Peers.Role role = Peers.Role.WAITING;

  PersistentQueries(Topics topics, Catalog catalog, Engine engine, Producer producer, Peers peers) {
    this.topics = topics;
    this.peers = peers;
    this.cluster = topics.cluster();
    this.catalog = catalog;
    this.engine = engine;
    this.producer = producer;
    restores = new OffsetRestores(new QueryOffsets(topics), catalog);
  }

  /// Asks for the owners' permissions. The next [#follow] acts on the answers.
  ///
  /// @throws SqlRefusal UNAVAILABLE, and then keeps the earlier answers
  void checkOwners(OwnerPermissions permissions) {
    List<QueryEntry> queries = catalog.all(QueryEntry.class);
    denials.keySet().retainAll(queries.stream().map(each -> each.job().id()).toList());
    for (QueryEntry query : queries) {
      String denial = denial(query, permissions);
      String before = denials.getOrDefault(query.job().id(), "");
      if (denial.isEmpty()) {
        denials.remove(query.job().id());
      } else if (!denial.equals(before)) {
        denials.put(query.job().id(), denial);
        LOG.atLevel(peers.role() == Peers.Role.LEADER ? Level.WARN : Level.DEBUG)
            .log("query {}: {}", query.job().id(), denial);
      }
    }
  }

  /// Stops the queries that have changed or were removed, and starts the missing ones.
  ///
  /// @return for [#awaitStop]
  CompletableFuture<?> follow() {
    List<CompletableFuture<Void>> stops = new ArrayList<>();
    Peers.Role now = peers.role();
    boolean takesOver = now == Peers.Role.LEADER && !leads();
    if (now != role) {
      assume(now, stops);
    }
    var graph = new QueryGraph(catalog);
    for (Watch watch : List.copyOf(watches.values())) {
      QueryEntry wanted = catalog.query(watch.entry.job().id());
      if (wanted == null
          || !wanted.job().equals(watch.entry.job())
          || (watch.started != null && graph.isOutdated(watch.started, wanted, engine.isParallel()))
          || wanted.paused() != watch.entry.paused()
          || isDenied(wanted) != watch.denied) {
        watches.remove(watch.entry.job().id());
        if (leads()) {
          stops.add(stop(watch.entry.job().id(), wanted));
        }
      }
    }
    CompletableFuture<?> stopped = inTime(stops);
    long sequence = catalog.sequence();
    stopping = CompletableFuture.allOf(stopping, stopped.handle((_, _) -> true));
    restores.retry();
    startMissing();
    if (takesOver) {
      restores.await();
      startMissing();
    }
    stopping = stopping.thenRun(() -> peers.applied(sequence));
    return stopped;
  }

  /// Also waits for the queries that earlier changes have stopped, on whichever server.
  void followAndWait() {
    awaitStop(follow());
    stopping.join();
    peers.awaitApplied(catalog.sequence());
  }

  boolean leads() {
    return role == Peers.Role.LEADER;
  }

  /// The statuses of the queries that run here, by id.
  Map<String, Status> statuses() {
    Map<String, Status> statuses = new TreeMap<>();
    if (leads()) {
      watches.forEach((id, watch) -> statuses.put(id, watch.status));
    }
    return statuses;
  }

  /// @throws SqlRefusal if a query has not stopped in time
  static void awaitStop(CompletableFuture<?> stopped) {
    await(stopped, "The catalogue was changed, but Flink has not stopped the query yet");
  }

  /// Prepares the reuse of an id. A server that ended during a TERMINATE leaves checkpoints and
  /// counters, which a new query would take for its own. Only the leader deletes them: another
  /// server's statement may win the id meanwhile, and the leader starts that query only afterwards.
  void forget(String id) {
    if (leads()) {
      counterView().awaitCurrent(System.currentTimeMillis());
      await(
          inTime(List.of(remove(id))),
          "Flink has not deleted the state of an earlier query " + id + " yet");
    } else if (idsWithState().contains(id)) {
      throw SqlRefusal.unavailable(
          "The leader has not deleted the state of an earlier query " + id + " yet. Try again.");
    }
  }

  /// Completes the TERMINATE statements of an earlier leader. The state is listed before the
  /// catalogue is read, so a new query is never taken for an orphan.
  void removeOrphans() {
    if (leads() && mayHaveOrphans) {
      Set<String> orphans = idsWithState();
      catalog.refresh();
      mayHaveOrphans = false;
      orphans.removeAll(catalog.storedQueries());
      orphans.removeAll(watches.keySet());
      orphans.removeAll(removing);
      for (String id : orphans) {
        LOG.info("deleting the remaining state of the terminated query {}", id);
        var _ = remove(id);
      }
    }
  }

  /// Keeps the offsets of paused and failed queries from expiring.
  ///
  /// @return never fails, since the next call tries again
  CompletableFuture<Boolean> renewOffsets() {
    var offsets = new QueryOffsets(topics);
    return CompletableFuture.allOf(
            watches.values().stream()
                .filter(this::isStopped)
                .map(watch -> offsets.renew(watch.entry.job().id(), () -> isStopped(watch)))
                .toArray(CompletableFuture[]::new))
        .handle((_, _) -> true);
  }

  Answer.QueryInfo facts(QueryEntry entry) {
    Watch watch =
        Objects.requireNonNullElseGet(watches.get(entry.job().id()), () -> new Watch(entry, false));
    Status reported = leads() || entry.paused() ? null : peers.status(entry.job().id());
    Status status = reported != null ? reported : watch.status;
    List<String> sources = entry.parsed().sources().stream().map(Source::name).toList();
    return new Answer.QueryInfo(
        entry.job().id(),
        entry.statement(),
        status.state(),
        status.error().isEmpty() ? denials.getOrDefault(entry.job().id(), "") : status.error(),
        sources,
        entry.sink(),
        entry.sink().columns().stream().map(Source.Column::field).toList(),
        watch.plan,
        counters(entry.job().id()));
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (counterView != null) {
      counterView.close();
    }
  }

  /// Changes the role, and discards the checkpoints that can't be current any more: a query may be
  /// terminated while this server is away, and its id used again.
  private void assume(Peers.Role next, List<CompletableFuture<Void>> stops) {
    if (next == Peers.Role.LEADER && !peers.equals(Peers.NONE)) {
      LOG.info("this server runs the persistent queries from now on");
      catalog.refresh();
      Set<String> ids = catalog.storedQueries();
      engine.discardCopies(id -> !ids.contains(id));
    } else if (leads()) {
      LOG.info("another server runs the persistent queries from now on");
      watches.keySet().forEach(id -> stops.add(engine.stop(id)));
    }
    restores.expect(
        next == Peers.Role.LEADER
            ? new QueryGraph(catalog).awaited(engine.isParallel())
            : List.of());
    if (next == Peers.Role.STANDBY) {
      stops.add(
          CompletableFuture.allOf(stops.toArray(CompletableFuture[]::new))
              .thenRun(() -> engine.discardCopies(_ -> peers.role() == Peers.Role.STANDBY)));
    }
    watches.clear();
    mayHaveOrphans = true;
    role = next;
  }

  /// The queries that have a checkpoint topic or counters.
  private Set<String> idsWithState() {
    Set<String> ids = new TreeSet<>();
    for (String topic : Topics.await(topics.describe(null)).keySet()) {
      if (topic.startsWith(SqlNames.CHECKPOINTS_PREFIX)) {
        ids.add(topic.substring(SqlNames.CHECKPOINTS_PREFIX.length()));
      }
    }
    if (topics.find(QueryCounters.TOPIC) != null) {
      counterView().awaitCurrent(System.currentTimeMillis());
      for (ByteBuffer key : counterKeys("")) {
        ids.add(UTF_8.decode(key).toString().replaceFirst("/.*", ""));
      }
    }
    return ids;
  }

  private CompletableFuture<Void> remove(String id) {
    removing.add(id);
    return engine
        .remove(id)
        .thenCompose(_ -> deleteCounters(id))
        .whenComplete(
            (_, failure) -> {
              removing.remove(id);
              if (failure != null) {
                mayHaveOrphans = true;
              }
            });
  }

  private CompletableFuture<Void> stop(String id, @Nullable QueryEntry wanted) {
    boolean terminated = wanted == null && !catalog.storedQueries().contains(id);
    if (wanted == null) {
      denials.remove(id);
    }
    LOG.info(
        "query {} {}",
        id,
        terminated
            ? "is terminated"
            : wanted == null
                ? "is stopped, since it was not loaded"
                : wanted.paused() ? "is paused" : isDenied(wanted) ? "is stopped" : "is restarted");
    return terminated ? remove(id) : engine.stop(id);
  }

  private static CompletableFuture<?> inTime(List<CompletableFuture<Void>> stops) {
    return CompletableFuture.allOf(stops.toArray(CompletableFuture[]::new))
        .orTimeout(STOP_MS_MAX, TimeUnit.MILLISECONDS);
  }

  private static void await(CompletableFuture<?> stopped, String otherwise) {
    try {
      stopped.join();
    } catch (CompletionException e) {
      throw SqlRefusal.unavailable(otherwise + ": " + e.getCause());
    }
  }

  /// Empty if the owner has all permissions.
  private static String denial(QueryEntry query, OwnerPermissions permissions) {
    Map<String, Permission> needed = new LinkedHashMap<>();
    query.parsed().sources().forEach(source -> needed.put(source.topic(), Permission.READ));
    needed.put(query.sink().topic(), Permission.WRITE);
    return needed.entrySet().stream()
        .filter(it -> !permissions.allow(query.owner(), query.host(), it.getValue(), it.getKey()))
        .findFirst()
        .map(
            it ->
                "Its owner %s lacks the permission %s on the topic %s. %s"
                    .formatted(
                        query.owner(),
                        it.getValue(),
                        it.getKey(),
                        query.owner().equals(Caller.ANONYMOUS)
                            ? "The query continues when a user with its permissions runs RESUME."
                            : query.host().isEmpty()
                                ? "The query was created without this check, and keeps running."
                                : "The query continues when that is granted."))
        .orElse("");
  }

  private boolean isStopped(Watch watch) {
    return leads()
        && stopping.isDone()
        && watch.equals(watches.get(watch.entry.job().id()))
        && (watch.entry.paused() || watch.status.state().equals("ERROR"));
  }

  private boolean isDenied(QueryEntry query) {
    return (!query.host().isEmpty() || query.owner().equals(Caller.ANONYMOUS))
        && denials.containsKey(query.job().id());
  }

  private void startMissing() {
    var graph = new QueryGraph(catalog);
    for (QueryEntry entry : graph.queries()) {
      Watch watch = watches.get(entry.job().id());
      if (watch == null) {
        watch = new Watch(entry, isDenied(entry));
        watches.put(entry.job().id(), watch);
        counterView();
      }
      if (leads() && watch.started == null && !watch.entry.paused() && !watch.denied) {
        Job job = graph.job(entry, engine.isParallel());
        if (!restores.holdsBack(job)) {
          watch.started = job;
          engine.start(job, watch);
        }
      }
    }
  }

  QueryCounters counters(String id) {
    QueryCounters sum = QueryCounters.NONE;
    for (Iterator<byte[]> each = counterView().scan((id + "/").getBytes(UTF_8)); each.hasNext(); ) {
      sum =
          sum.plus(
              QueryCounters.of(
                  Values.bytes(Packed.at(Packed.values(each.next()), 1, ByteBuffer.class))));
    }
    return sum;
  }

  private List<ByteBuffer> counterKeys(String prefix) {
    List<ByteBuffer> keys = new ArrayList<>();
    counterView()
        .scan(prefix.getBytes(UTF_8))
        .forEachRemaining(each -> keys.add(Packed.at(Packed.values(each), 0, ByteBuffer.class)));
    return keys;
  }

  private CompletableFuture<Void> deleteCounters(String id) {
    return CompletableFuture.allOf(
        counterKeys(id + "/").stream().map(this::deleteCounter).toArray(CompletableFuture[]::new));
  }

  private CompletableFuture<?> deleteCounter(ByteBuffer key) {
    return producer.send(
        new ProducerRecord(QueryCounters.TOPIC, 0, ProducerRecord.NOW, key, null, List.of()));
  }

  /// Each value is a record's key and value. Callers do not wait for it to load.
  private synchronized TableView counterView() {
    if (counterView == null && closed) {
      throw SqlRefusal.unavailable("The SQL server is stopping.");
    }
    if (counterView == null || (counterView.hasEnded() && !closed)) {
      counterView =
          TableView.open(
              cluster,
              QueryCounters.TOPIC,
              record ->
                  new TableView.Put(
                      record,
                      String.valueOf(record.keyText()).getBytes(UTF_8),
                      record.value() == null ? null : Packed.of(record.key(), record.value())),
              false);
    }
    return counterView;
  }

  /// Tracks the status of one query.
  private static final class Watch implements Engine.Listener {
    private final QueryEntry entry;
    private final String plan;
    private final boolean denied;
    private volatile Status status;
    private @Nullable Job started;

    Watch(QueryEntry entry, boolean denied) {
      this.entry = entry;
      this.denied = denied;
      status = new Status(entry.paused() ? "PAUSED" : denied ? "ERROR" : "STARTING", "");
      plan = plan(entry);
    }

    @Override
    public void running() {
      LOG.info("query {} is running", entry.job().id());
      status = new Status("RUNNING", "");
    }

    @Override
    public void failed(String reason) {
      if (!reason.equals(status.error())) {
        LOG.warn("query {} has failed and will be retried: {}", entry.job().id(), reason);
      }
      status = new Status("ERROR", reason);
    }

    @Override
    public CompletableFuture<Void> results(List<Result> results) {
      throw new IllegalStateException("a persistent query must not return rows to a client");
    }

    private static String plan(QueryEntry entry) {
      try {
        return entry.parsed().planner().explanation()
            + "\nwrite to topic '"
            + entry.sink().topic()
            + "', exactly once";
      } catch (SqlRefusal e) {
        return "none: " + e.getMessage();
      }
    }
  }
}
