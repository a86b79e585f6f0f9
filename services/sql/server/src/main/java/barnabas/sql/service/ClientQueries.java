package barnabas.sql.service;

import static java.util.Objects.requireNonNull;

import barnabas.sql.engine.Dataflow;
import barnabas.sql.engine.Engine;
import barnabas.sql.engine.Job;
import barnabas.sql.engine.QueryCounters;
import barnabas.sql.engine.Wait;
import barnabas.sql.expression.Source;
import barnabas.sql.plan.Definitions;
import barnabas.sql.plan.InferredSource;
import barnabas.sql.plan.Jobs;
import barnabas.sql.plan.Planner;
import barnabas.sql.plan.PullQuery;
import barnabas.sql.quota.UserShare;
import barnabas.sql.quota.Users;
import barnabas.sql.service.Caller.Permission;
import barnabas.sql.syntax.Parser;
import barnabas.sql.syntax.Select;
import barnabas.sql.syntax.Statement;
import barnabas.sql.topic.TimestampMerge;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Starts the queries whose rows go to a client, and tracks the open ones. Thread-safe.
final class ClientQueries {
  /// Queries that read a topic at a time. Each may hold a fetch.
  private static final int READERS_MAX =
      Math.clamp(Runtime.getRuntime().maxMemory() >> 22, 16, 4_096);

  private final Topics topics;
  private final Catalog catalog;
  private final Access access;
  private final Engine engine;
  private final Views views;
  private final Users users;

  /// Keeps the jobs of several servers apart on one Flink cluster.
  private final String idPrefix;

  private final Semaphore readers = new Semaphore(READERS_MAX);
  private final Map<String, Open> open = new ConcurrentHashMap<>();
  private final AtomicLong numbers = new AtomicLong(System.currentTimeMillis());

  /// A push query, or a PRINT.
  private record Open(Answer.QueryInfo facts, String owner, Cursor cursor) {}

  ClientQueries(
      Topics topics,
      Catalog catalog,
      Access access,
      Engine engine,
      Views views,
      Users users,
      String idPrefix) {
    this.idPrefix = idPrefix;
    this.users = users;
    this.access = access;
    this.topics = topics;
    this.catalog = catalog;
    this.engine = engine;
    this.views = views;
  }

  Answer.Rows pull(Select select, Session session) {
    Source source = select.from() == null ? null : source(select.from(), select, session.caller());
    var query = new PullQuery(select, source);
    UserShare share = share(session.caller());
    Supplier<ResultSource> feed =
        () ->
            new ResultSource.Pull(
                query, query.scan(topics(session.caller()), table -> views.of(table, share)));
    Runnable check = check(session.caller(), Stream.ofNullable(source).map(Source::topic));
    var deadline = new ResultCursor.Deadline(Settings.timeout(session), true);
    Cursor cursor =
        source == null || source.table()
            ? new ResultCursor(feed.get(), share, -1, deadline, check, () -> {})
            : reading(feed, share, -1, deadline, check, () -> {});
    return new Answer.Rows(
        "query_" + numbers.incrementAndGet(),
        Sql.Effect.PULL,
        query.columns(),
        query.keys(),
        source != null && !source.table(),
        cursor);
  }

  Answer.Rows push(Select given, String text, Session session) {
    List<Source> sources = sources(given, session.caller());
    Select select = inAcceptingVersion(given, text, sources);
    var planner = new Planner(select, sources, false);
    List<String> starts = Settings.starts(topics, sources, session, false);
    List<Wait> upstream = new QueryGraph(catalog).upstream(sources);
    String id = "transient_" + idPrefix + numbers.incrementAndGet();
    Cursor cursor =
        reading(
            () -> {
              if (!planner.hasState()) {
                Dataflow dataflow = planner.toClient(topics(session.caller()), upstream);
                return new ResultSource.Local(dataflow, dataflow.intake(0, 1, starts));
              }
              var feed = new EngineResultSource(engine, id, share(session.caller())::countRead);
              engine.start(
                  new Job(
                      id,
                      Jobs.statements(text, select.language(), catalog.types(), sources),
                      false,
                      starts,
                      upstream),
                  feed);
              return feed;
            },
            share(session.caller()),
            select.limit(),
            new ResultCursor.Deadline(Settings.timeout(session), false),
            check(session.caller(), sources.stream().map(Source::topic)),
            () -> open.remove(id));
    open.put(
        id,
        new Open(
            facts(id, text, "RUNNING", sources, null, planner),
            session.caller().principal(),
            cursor));
    return new Answer.Rows(
        id,
        Sql.Effect.PUSH,
        planner.columns(),
        Set.copyOf(planner.keys()),
        !planner.isTable(),
        cursor);
  }

  Answer.Rows print(Statement.Print print, Session session) {
    Caller caller = session.caller();
    Catalog.SourceEntry named = catalog.sourceLike(print.topic());
    Topics.Topic topic = topic(print.topic(), caller);
    if (topic == null) {
      throw SqlRefusal.unknown(
          SqlRefusal.Missing.RELATION,
          Topics.missing(print.topic()).getMessage()
              + (named == null || !Access.sees(caller, named.source())
                  ? ""
                  : " The topic of "
                      + named.source().name()
                      + " is '"
                      + named.source().topic()
                      + "'."));
    }
    String id = "print_" + numbers.incrementAndGet();
    Cursor cursor =
        reading(
            () -> new PrintResultSource(topics(caller), topic, print, caller),
            share(caller),
            print.limit(),
            new ResultCursor.Deadline(Settings.timeout(session), false),
            check(caller, Stream.of(topic.name())),
            () -> open.remove(id));
    var facts =
        new Answer.QueryInfo(
            id,
            "PRINT '" + topic.name() + "'",
            "RUNNING",
            "",
            List.of(),
            null,
            PrintResultSource.COLUMNS,
            "read topic '" + topic.name() + "'",
            QueryCounters.NONE);
    open.put(id, new Open(facts, caller.principal(), cursor));
    return new Answer.Rows(id, Sql.Effect.PRINT, PrintResultSource.COLUMNS, Set.of(), true, cursor);
  }

  /// Plans a statement with a query, and runs nothing.
  Answer.QueryInfo explain(Statement statement, String text, Session session) {
    Caller caller = session.caller();
    Select select = Jobs.queryOf(statement);
    if (select == null) {
      throw SqlRefusal.invalid("EXPLAIN needs a query, or the id of one.");
    }
    List<Source> sources = sources(select, caller);
    if (statement instanceof Select && select.emit() == Select.Emit.NONE) {
      var query = new PullQuery(select, sources.isEmpty() ? null : sources.getFirst());
      return new Answer.QueryInfo(
          "",
          text,
          "",
          "",
          names(sources),
          null,
          query.columns(),
          query.explanation(),
          QueryCounters.NONE);
    }
    if (statement instanceof Select) {
      return facts("", text, "", sources, null, new Planner(select, sources, false));
    }
    var definitions = new Definitions(text, catalog.types(), topics.storableLanguage());
    Definitions.Checked checked =
        statement instanceof Statement.InsertSelect insert
            ? definitions.insert(
                sources, access.use(caller, Permission.DESCRIBE, insert.target(), insert.target()))
            : definitions.create(sources, null, null, Settings.sourceDefaults(session));
    return facts("", text, "", sources, checked.target(), requireNonNull(checked.planner()));
  }

  /// The caller's own push queries.
  List<Answer.QueryInfo> of(Caller caller) {
    return open.values().stream()
        .filter(each -> each.owner.equals(caller.principal()))
        .map(
            each -> {
              Answer.QueryInfo it = each.facts;
              return new Answer.QueryInfo(
                  it.id(),
                  it.statement(),
                  it.state(),
                  "",
                  it.sources(),
                  null,
                  it.columns(),
                  it.plan(),
                  each.cursor.counters());
            })
        .sorted(Comparator.comparing(Answer.QueryInfo::id))
        .toList();
  }

  int pushCount() {
    return open.size();
  }

  boolean close(String id, Caller caller) {
    Open query = open.get(id.toLowerCase(Locale.ROOT));
    if (query == null || !query.owner.equals(caller.principal())) {
      return false;
    }
    query.cursor.close();
    return true;
  }

  /// Only language version 3 has the ROWKEY of each join as a column.
  private Select inAcceptingVersion(Select select, String text, List<Source> sources) {
    if (select.joins().size() < 2 || isPlannable(select, sources)) {
      return select;
    }
    try {
      return Parser.parse(text, catalog.types(), Language.V3) instanceof Select earlier
              && isPlannable(earlier, sources)
          ? earlier
          : select;
    } catch (SqlRefusal _) {
      // A literal that version 3 lacks must not hide the query's own fault.
      return select;
    }
  }

  private static boolean isPlannable(Select select, List<Source> sources) {
    try {
      var _ = new Planner(select, sources, false);
      return true;
    } catch (SqlRefusal _) {
      return false;
    }
  }

  private Cursor reading(
      Supplier<ResultSource> feed,
      UserShare share,
      long limit,
      ResultCursor.Deadline deadline,
      Runnable check,
      Runnable atClose) {
    if (TimestampMerge.isOverdrawn()) {
      throw SqlRefusal.limit(
          "The queries of other clients are buffering too many records. Raise -Xmx in"
              + " sql.jvm.options to run more.");
    } else if (!readers.tryAcquire()) {
      throw SqlRefusal.limit(
          READERS_MAX
              + " client queries are already reading topics. Raise -Xmx in sql.jvm.options to"
              + " run more.");
    }
    try {
      return new ResultCursor(
          feed.get(),
          share,
          limit,
          deadline,
          check,
          () -> {
            readers.release();
            atClose.run();
          });
    } catch (RuntimeException e) {
      readers.release();
      throw e;
    }
  }

  private UserShare share(Caller caller) {
    return users.of(caller.principal());
  }

  /// Topics whose reads count against the caller's quota.
  private Topics topics(Caller caller) {
    return topics.counting(share(caller)::countRead);
  }

  private static Runnable check(Caller caller, Stream<String> topics) {
    List<String> names = topics.toList();
    return () -> names.forEach(topic -> caller.require(Permission.READ, topic));
  }

  private List<Source> sources(Select select, Caller caller) {
    return select.sources().stream().map(from -> source(from, select, caller)).toList();
  }

  /// A stream or table, or else a topic of that name.
  private Source source(Select.From from, Select select, Caller caller) {
    if (catalog.sourceLike(from.name()) != null) {
      return access.use(caller, Permission.READ, from.name(), from.topic());
    }
    Topics.Topic topic = topic(from.topic(), caller);
    if (topic == null) {
      throw SqlRefusal.unknown(
          SqlRefusal.Missing.RELATION,
          Field.shown(from.name()) + " does not exist as a stream, a table or a topic.");
    }
    return InferredSource.of(
        topics(caller),
        topic,
        select,
        () -> new Subjects(topics.registry(), caller).valueSchema(topic.name()));
  }

  private Topics.@Nullable Topic topic(String name, Caller caller) {
    Topics.Topic topic = name.matches("[\\w.-]{1,249}") ? topics.find(name) : null;
    if (topic == null) {
      topic =
          Topics.await(topics.describe(null)).values().stream()
              .filter(
                  each ->
                      each.name().equalsIgnoreCase(name)
                          && caller.may(Permission.DESCRIBE, each.name()))
              .findFirst()
              .orElse(null);
    }
    caller.require(Permission.READ, topic == null ? name : topic.name());
    return topic;
  }

  private static Answer.QueryInfo facts(
      String id,
      String text,
      String state,
      List<Source> sources,
      @Nullable Source sink,
      Planner planner) {
    String end =
        sink != null
            ? "write to topic '" + sink.topic() + "', exactly once"
            : planner.hasState()
                ? "send to the client, from Flink"
                : "send to the client, without Flink";
    return new Answer.QueryInfo(
        id,
        text,
        state,
        "",
        names(sources),
        sink,
        planner.columns(),
        planner.explanation() + "\n" + end,
        QueryCounters.NONE);
  }

  private static List<String> names(List<Source> sources) {
    return sources.stream().map(Source::name).toList();
  }
}
