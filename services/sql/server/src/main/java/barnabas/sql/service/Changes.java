package barnabas.sql.service;

import static java.util.Objects.requireNonNull;

import barnabas.sql.engine.Job;
import barnabas.sql.expression.Source;
import barnabas.sql.format.Format;
import barnabas.sql.plan.Definitions;
import barnabas.sql.plan.EnvelopeColumns;
import barnabas.sql.plan.Jobs;
import barnabas.sql.plan.Sources;
import barnabas.sql.plan.Warnings;
import barnabas.sql.service.Caller.Permission;
import barnabas.sql.service.Catalog.QueryEntry;
import barnabas.sql.service.Catalog.SourceEntry;
import barnabas.sql.service.Catalog.TypeEntry;
import barnabas.sql.syntax.Select;
import barnabas.sql.syntax.Statement;
import barnabas.sql.syntax.Statement.Existing;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Executes one statement that changes the catalogue. The statement is fully validated before
/// anything is stored. The caller runs one at a time.
///
/// @param text the statement, with its variables substituted
record Changes(
    Catalog catalog, Access access, Topics topics, boolean parallel, Session session, String text) {

  private static final String HIDDEN = "one that you may not describe";

  Answer.Done create(Statement.Create create) {
    SourceEntry before = catalog.source(create.name());
    String command = command(create.table() ? "table" : "stream", create.name(), "create");
    if (before != null && create.existing() != Existing.REPLACE) {
      String message =
          "Cannot add %s '%s': A %s with the same name already exists."
              .formatted(
                  create.table() ? "table" : "stream",
                  create.name(),
                  before.source().kind().toLowerCase(Locale.ROOT));
      if (create.existing() == Existing.KEEP) {
        String usual = Settings.sourceDefaults(session).topicPrefix() + create.name();
        Access.requireExpected(
            session.caller(), before, create.properties().getOrDefault("KAFKA_TOPIC", usual));
        return Answer.Done.existing(command, message, catalog.sequence());
      }
      throw SqlRefusal.invalid(message);
    } else if (before != null) {
      requireOwner(before.owner(), before.source());
    }
    return create.query() != null
        ? createWithQuery(create, create.query(), before, command)
        : declare(create, before, command);
  }

  /// @param forget deletes the state of an earlier query with that id
  Answer.Done insert(Statement.InsertSelect insert, Consumer<String> forget) {
    Source sink = access.use(session.caller(), Permission.WRITE, insert.target(), insert.target());
    if (sink.table() || sink.readOnly()) {
      throw SqlRefusal.invalid(
          "INSERT INTO with a query needs a stream that is not read-only, and "
              + sink.name()
              + " is not one.");
    } else if (!Set.of("QUERY_ID").containsAll(insert.properties().keySet())) {
      throw SqlRefusal.invalid("INSERT INTO supports only the property QUERY_ID.");
    }
    String id =
        insert
            .properties()
            .getOrDefault("QUERY_ID", "INSERTQUERY_" + catalog.sequence())
            .toUpperCase(Locale.ROOT);
    if (!id.matches("[A-Z0-9_]{1,100}")
        || catalog.query(id) != null
        || (insert.properties().containsKey("QUERY_ID")
            && id.matches("(CSAS|CTAS|INSERTQUERY)_.*"))) {
      throw SqlRefusal.invalid(
          "The QUERY_ID "
              + id
              + " is already in use, or has characters other than letters, digits and _.");
    }
    List<Source> sources = readable(insert.query());
    Definitions.Checked checked = definitions().insert(sources, sink);
    QueryEntry query = query(id, sources, checked, null);
    requireSpace(List.of(query));
    query = withSink(query, subjects().plan(sink, Subjects.Use.INSERT).get());
    if (insert.properties().containsKey("QUERY_ID")) {
      forget.accept(id);
    }
    return storeQuery(command("stream", sink.name(), "create"), query, List.of(query))
        .with(checked.warnings());
  }

  Answer.Done alter(Statement.Alter alter) {
    SourceEntry before = owned(alter.name(), alter.table());
    Source old = before.source();
    if (creator(old.name()) != null) {
      throw SqlRefusal.invalid(
          "ALTER is not supported for a stream or table that a query created. Use CREATE OR"
              + " REPLACE.");
    }
    List<Source.Column> columns = new ArrayList<>(old.columns());
    alter
        .added()
        .forEach(
            field ->
                columns.add(
                    new Source.Column(field.name(), field.type(), Source.Place.VALUE, null)));
    String definition =
        Sources.text(
            new Source(
                old.name(),
                old.table(),
                columns,
                old.topic(),
                old.keyFormat(),
                old.valueFormat(),
                old.window(),
                old.timestamp(),
                old.readOnly(),
                old.deadLetters(),
                old.language()));
    var altered =
        List.of(
            new SourceEntry(Sources.parse(definition), Language.text(definition), before.owner()));
    requireSpace(altered);
    subjects().requireOneofsDeclared(altered.getFirst().source(), old);
    return store(
            command(old.kind(), old.name(), "alter"),
            word(old) + " " + old.name() + " altered.",
            altered,
            List.of())
        .with(Warnings.ofAltered(old));
  }

  /// @param stop ends the queries that the catalogue no longer has, before a topic is deleted
  Answer.Done drop(Statement.Drop drop, Runnable stop) {
    String command = command(drop.table() ? "table" : "stream", drop.name(), "drop");
    if (drop.ifExists() && catalog.sourceLike(drop.name()) == null) {
      return new Answer.Done(
          command,
          "Source " + Field.quoted(drop.name()) + " does not exist.",
          null,
          catalog.sequence());
    }
    SourceEntry entry = owned(drop.name(), drop.table());
    Source source = entry.source();
    QueryEntry creator = creator(source.name());
    List<String> users =
        catalog.all(QueryEntry.class).stream()
            .filter(
                each ->
                    !each.equals(creator)
                        && (each.reads(source.name()) || each.sink().name().equals(source.name())))
            .map(each -> Access.sees(session.caller(), each.sink()) ? each.job().id() : HIDDEN)
            .toList();
    if (!users.isEmpty()) {
      throw SqlRefusal.invalid(
          "Cannot drop "
              + source.name()
              + ". These queries use it: "
              + users
              + ". TERMINATE them first.");
    } else if (drop.deleteTopic()) {
      requireDeletable(source);
    }
    Answer.Done done =
        store(
            command,
            "Source %s (topic: %s) was dropped."
                .formatted(Field.quoted(source.name()), source.topic()),
            List.of(),
            creator == null ? List.of(entry) : List.of(entry, creator));
    if (drop.deleteTopic()) {
      stop.run();
      if (topics.find(source.topic()) != null) {
        session
            .caller()
            .audited("delete topic " + source.topic(), () -> topics.delete(source.topic()));
      }
      return source.hasSchema() ? done.with(subjects().delete(source)) : done;
    }
    return done;
  }

  Answer.Done createType(Statement.CreateType create) {
    String command = command("type", create.name(), "create");
    if (!catalog.types().containsKey(create.name())) {
      access.requireType(session.caller(), create.name());
      var type = List.of(new TypeEntry(create.name(), create.type(), session.caller().principal()));
      requireSpace(type);
      return store(
          command,
          "Registered custom type with name '" + create.name() + "' and SQL type " + create.type(),
          type,
          List.of());
    }
    String message =
        "Cannot register custom type '" + create.name() + "' since it is already registered.";
    if (!create.ifNotExists()) {
      throw SqlRefusal.invalid(message);
    }
    return Answer.Done.existing(command, message, catalog.sequence());
  }

  Answer.Done dropType(Statement.DropType drop) {
    String command = command("type", drop.name(), "drop");
    TypeEntry type = catalog.type(drop.name());
    if (type != null) {
      if (!type.owner().equals(session.caller().principal())) {
        session.caller().require(Permission.WRITE, Catalog.TOPIC);
      }
      return store(command, "Dropped type '" + drop.name() + "'", List.of(), List.of(type));
    } else if (!drop.ifExists()) {
      throw SqlRefusal.unknown(
          SqlRefusal.Missing.OTHER, "Type " + drop.name() + " does not exist.");
    }
    return new Answer.Done(
        command, "Type '" + drop.name() + "' does not exist", null, catalog.sequence());
  }

  Answer.Done control(Statement.Control control) {
    String id = control.query();
    List<QueryEntry> queries =
        id == null ? catalog.all(QueryEntry.class) : Stream.ofNullable(catalog.query(id)).toList();
    if (id != null && queries.isEmpty()) {
      throw SqlRefusal.unknown(
          SqlRefusal.Missing.OTHER, "Unknown queryId: " + id + ". SHOW QUERIES lists them.");
    }
    for (QueryEntry each : queries) {
      if (id == null
          && !each.owner().equals(session.caller().principal())
          && !Access.sees(session.caller(), each.sink())) {
        throw SqlRefusal.forbidden(
            "ALL includes queries that "
                + session.caller().principal()
                + " may not describe. Name each query.");
      }
      requireOwner(each.owner(), each.sink());
    }
    String command =
        control.verb().name().toLowerCase(Locale.ROOT)
            + "/"
            + (id == null ? "ALL" : id)
            + "/execute";
    if (control.verb() == Statement.Verb.TERMINATE) {
      return store(command, "Query terminated.", List.of(), queries);
    }
    boolean paused = control.verb() == Statement.Verb.PAUSE;
    return store(
        command,
        paused ? "Query paused." : "Query resumed.",
        queries.stream().map(each -> Access.controlled(session.caller(), each, paused)).toList(),
        List.of());
  }

  private Answer.Done declare(
      Statement.Create create, @Nullable SourceEntry before, String command) {
    Definitions.Checked checked =
        definitions()
            .declare(
                before == null ? null : before.source(),
                this::inferredColumns,
                Settings.sourceDefaults(session));
    Source source = checked.target();
    session.caller().require(Permission.READ, source.topic());
    if (before == null) {
      access.requireName(session.caller(), source);
    }
    requireSpace(List.of(entry(source, before)));
    subjects().requireOneofsDeclared(source, before == null ? null : before.source());
    Supplier<Source> registration = subjects().plan(source, Subjects.Use.DECLARATION);
    new SourceTopics(topics, session.caller())
        .prepare(source, create.properties(), null, -1, false);
    var _ = registration.get();
    return store(command, word(source) + " created", List.of(entry(source, before)), List.of())
        .with(checked.warnings());
  }

  private Answer.Done createWithQuery(
      Statement.Create create, Select select, @Nullable SourceEntry before, String command) {
    List<Source> sources = readable(select);
    QueryEntry replaced = creator(create.name());
    Definitions.Checked checked =
        definitions()
            .create(
                sources,
                before == null ? null : before.source(),
                replaced == null ? null : replaced.parsed(),
                Settings.sourceDefaults(session));
    Source sink = checked.target();
    String name = sink.name().toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9_]", "_");
    String id =
        replaced != null
            ? replaced.job().id()
            : (sink.table() ? "CTAS_" : "CSAS_")
                + name.substring(0, Math.min(100, name.length()))
                + "_"
                + catalog.sequence();
    QueryEntry query = query(id, sources, checked, replaced);
    if (before == null) {
      access.requireName(session.caller(), sink);
    }
    requireSpace(List.of(entry(sink, before), query));
    QueryEntry upstream = creator(sources.getFirst().name());
    Source first = upstream == null ? sources.getFirst() : upstream.sink();
    Supplier<Source> registration = subjects().planResult(sink, first, replaced);
    new SourceTopics(topics, session.caller())
        .prepare(
            sink,
            create.properties(),
            topics.require(sources.getFirst().topic()),
            select.window() == null ? -1 : select.window().retentionMs(),
            Stream.concat(Stream.of(sink), sources.stream())
                .anyMatch(each -> each.timestamp() != null));
    query = withSink(query, registration.get());
    return storeQuery(command, query, List.of(entry(sink, before), query)).with(checked.warnings());
  }

  private List<Field> inferredColumns(String topic, boolean key, Format format) {
    session.caller().require(Permission.READ, topic);
    return (format.hasEnvelope() ? new EnvelopeColumns(topics) : subjects()).of(topic, key, format);
  }

  private Subjects subjects() {
    topics.registry().forget();
    return new Subjects(topics.registry(), session.caller());
  }

  /// A query stores the ids of its schemas, so that it registers none while it runs.
  private static QueryEntry withSink(QueryEntry query, Source sink) {
    if (!sink.hasSchema()) {
      return query;
    }
    Job job = Jobs.withSink(query.job(), sink);
    return new QueryEntry(job, Jobs.parse(job), query.paused(), query.owner(), query.host());
  }

  private Definitions definitions() {
    return new Definitions(text, catalog.types(), topics.storableLanguage());
  }

  private QueryEntry query(
      String id, List<Source> sources, Definitions.Checked checked, @Nullable QueryEntry replaced) {
    Source sink = checked.target();
    SourceTopics.requireWritable(session.caller(), Permission.WRITE, sink.topic());
    Access.requireWithoutGroups(session.caller(), Permission.WRITE, sink);
    sources.forEach(each -> Access.requireWithoutGroups(session.caller(), Permission.READ, each));
    if (sources.stream().anyMatch(source -> source.topic().equals(sink.topic()))) {
      throw SqlRefusal.invalid(
          "The query would read the topic '"
              + sink.topic()
              + "' that it writes to, in an endless loop. Give it another KAFKA_TOPIC.");
    }
    var sourceTopics = new SourceTopics(topics, session.caller());
    List<Source> read =
        checked.language().isAtLeast(Language.V6)
            ? sourceTopics.withDeadLetters(sources, sink)
            : sources;
    var graph = new QueryGraph(catalog);
    List<String> statements =
        Jobs.statements(
            text,
            checked.language(),
            catalog.types(),
            Stream.concat(read.stream(), Stream.of(sink)).toList());
    catalog.createCounters();
    Job job =
        replaced != null
            ? new Job(id, statements, true, replaced.job().starts(), replaced.job().upstream())
            : new Job(
                id,
                statements,
                true,
                Settings.starts(topics, sources, session, true),
                parallel && requireNonNull(checked.planner()).regroups()
                    ? graph.allUpstream(sources)
                    : graph.upstream(sources));
    // In a join with a table, the stream's row gives the time.
    if (replaced == null && (job.starts().isEmpty() || sources.getFirst().table())) {
      sourceTopics.requireKept(sources.getFirst(), sink);
    }
    Caller caller = session.caller();
    String owner = replaced != null ? replaced.owner() : caller.principal();
    var entry =
        new QueryEntry(
            job,
            Jobs.parse(job),
            replaced != null && replaced.paused(),
            owner,
            replaced == null || owner.equals(caller.principal()) ? caller.host() : replaced.host());
    if (parallel) {
      graph.requireOrder(entry, topics);
    }
    entry.parsed().versionedTables().forEach(sourceTopics::keepVersions);
    return entry;
  }

  private List<Source> readable(Select select) {
    return select.sources().stream()
        .map(from -> access.use(session.caller(), Permission.READ, from.name(), from.topic()))
        .toList();
  }

  private void requireSpace(List<? extends Catalog.Entry> put) {
    catalog.requireSpace(put, Access.administers(session.caller()));
  }

  private void requireDeletable(Source source) {
    SourceTopics.requireWritable(session.caller(), Permission.DELETE, source.topic());
    for (SourceEntry other : catalog.all(SourceEntry.class)) {
      if (other.source().topic().equals(source.topic()) && !other.source().equals(source)) {
        throw SqlRefusal.invalid(
            "Refusing to delete the topic '"
                + source.topic()
                + "': "
                + other.source().name()
                + " uses it too.");
      }
    }
    if (source.readOnly()) {
      throw SqlRefusal.invalid(
          "Cannot delete the topic of the read-only source " + source.name() + ".");
    }
    new TopicUsers(topics).requireNone(source.topic());
  }

  private void requireOwner(String owner, Source source) {
    Access.requireOwner(session.caller(), owner, source);
  }

  private @Nullable QueryEntry creator(String name) {
    return catalog.all(QueryEntry.class).stream()
        .filter(each -> each.hasCreatedSink() && each.sink().name().equals(name))
        .findFirst()
        .orElse(null);
  }

  private SourceEntry entry(Source source, @Nullable SourceEntry before) {
    return new SourceEntry(
        source, text, before != null ? before.owner() : session.caller().principal());
  }

  private Answer.Done store(
      String command,
      String message,
      List<? extends Catalog.Entry> put,
      List<? extends Catalog.Entry> removed) {
    session.caller().audited(command, () -> catalog.change(put, removed));
    return new Answer.Done(command, message, null, catalog.sequence());
  }

  /// @param put the query, and its sink if it creates one
  private Answer.Done storeQuery(String command, QueryEntry query, List<Catalog.Entry> put) {
    String id = query.job().id();
    new SourceTopics(topics, session.caller()).createDeadLetters(query);
    List<Catalog.Entry> all = new ArrayList<>(put);
    if (catalog.query(id) == null) {
      new QueryOffsets(topics).announce(query);
      all.addAll(new QueryGraph(catalog).withoutWaitsFor(id));
    }
    session.caller().audited(command + " " + id, () -> catalog.change(all, List.of()));
    return new Answer.Done(command, "Created query with ID " + id, id, catalog.sequence());
  }

  private SourceEntry owned(String name, boolean table) {
    SourceEntry entry = catalog.require(name);
    requireOwner(entry.owner(), entry.source());
    if (entry.source().table() != table) {
      throw SqlRefusal.invalid(
          "Incompatible data source type: "
              + entry.source().name()
              + " is a "
              + entry.source().kind()
              + ".");
    }
    return entry;
  }

  private static String command(String kind, String name, String action) {
    return kind.toLowerCase(Locale.ROOT) + "/" + Field.quoted(name) + "/" + action;
  }

  private static String word(Source source) {
    return source.table() ? "Table" : "Stream";
  }
}
