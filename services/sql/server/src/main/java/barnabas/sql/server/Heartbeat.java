package barnabas.sql.server;

import barnabas.process.GarbageWatch;
import barnabas.process.Message.Kind;
import barnabas.process.Pipe;
import barnabas.process.SqlStartup;
import barnabas.sql.engine.QueryCounters;
import barnabas.sql.service.Answer.QueryInfo;
import barnabas.sql.service.SqlService;
import barnabas.wire.ProblemKind;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the broker a heartbeat, the service's metrics and its problems once a second. Owned by its
/// thread.
record Heartbeat(SqlService service, Pipe broker) {
  private static final Logger LOG = LoggerFactory.getLogger(Heartbeat.class);

  /// Its thread keeps the process alive.
  void start() {
    var garbage = GarbageWatch.ofThisProcess();
    var _ =
        Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().name("heartbeat").factory())
            .scheduleWithFixedDelay(() -> beatOrEnd(garbage), 0, 1, TimeUnit.SECONDS);
  }

  private void beatOrEnd(GarbageWatch garbage) {
    if (garbage.isThrashing()) {
      broker.send(Kind.PROBLEM, GarbageWatch.reason("sql.jvm.options"));
      // An orderly stop needs memory, too.
      Runtime.getRuntime().halt(1);
    }
    beatIfServing();
  }

  /// Both listeners serve on virtual threads. While none gets a turn the server is frozen, and its
  /// silence makes the broker count it as down and restart it.
  private void beatIfServing() {
    CompletableFuture.runAsync(() -> {}, Thread::startVirtualThread).join();
    beat();
  }

  void beat() {
    try {
      sample(service.leads() ? 1 : 0, SqlStartup.LEADER);
      if (service.leads()) {
        service.persistentQueries().forEach(this::query);
      }
      sample(service.pushQueries(), "sql_push_queries");
      sample(service.viewBytes(), "sql_view_bytes");
    } catch (RuntimeException bug) {
      LOG.error("failed to collect metrics", bug);
    }
    broker.send(Kind.HEARTBEAT);
  }

  private void query(QueryInfo query) {
    String id = query.id();
    QueryCounters counters = query.counters();
    sample(1, "sql_query_state", "query", id, "state", query.state().toLowerCase(Locale.ROOT));
    if (!query.error().isEmpty()) {
      broker.send(
          Kind.HEALTH,
          ProblemKind.QUERY_FAILED.word(),
          id,
          "The SQL query %s has stopped".formatted(id),
          query.error(),
          "'./barnabas sql \"EXPLAIN %s\"' shows the query. Remove the cause, or TERMINATE it."
              .formatted(id),
          "-1");
    } else if (service.isSkipping(id)) {
      broker.send(
          Kind.HEALTH,
          ProblemKind.QUERY_SKIPPING.word(),
          id,
          "The SQL query %s can't use most of its latest records: %d were unreadable, %d dropped, and %d had a failed expression"
              .formatted(id, counters.unreadable(), counters.dropped(), counters.failed()),
          counters.latest().isEmpty() ? "" : counters.latest().getLast().toString(),
          "'./barnabas sql \"EXPLAIN %s\"' shows the last reasons. Correct the records, or the query and its sources."
              .formatted(id),
          "-1");
    }
    sample(counters.rows(), "sql_query_rows", "query", id);
    sample(counters.unreadable(), "sql_query_problems", "query", id, "kind", "unreadable");
    sample(counters.failed(), "sql_query_problems", "query", id, "kind", "failed");
    sample(counters.dropped(), "sql_query_problems", "query", id, "kind", "dropped");
  }

  private void sample(long value, String... nameAndLabels) {
    broker.send(
        Kind.SAMPLE,
        Stream.concat(Stream.of("" + value), Stream.of(nameAndLabels)).toArray(String[]::new));
  }
}
