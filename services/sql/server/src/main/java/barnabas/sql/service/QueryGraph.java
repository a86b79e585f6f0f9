package barnabas.sql.service;

import barnabas.sql.engine.Job;
import barnabas.sql.engine.Wait;
import barnabas.sql.expression.Source;
import barnabas.sql.plan.Planner;
import barnabas.sql.service.Catalog.QueryEntry;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.SqlRefusal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The dependencies between persistent queries. Decides what a query waits for: [Job#upstream].
/// Owned by the thread that has created it.
final class QueryGraph {
  private final List<QueryEntry> queries;
  private @Nullable List<QueryEntry> serial;

  QueryGraph(Catalog catalog) {
    this(catalog.all(QueryEntry.class));
  }

  private QueryGraph(List<QueryEntry> queries) {
    this.queries = queries;
  }

  List<QueryEntry> queries() {
    return queries;
  }

  /// The upstream queries of a new join. Empty for one source.
  List<Wait> upstream(List<Source> sources) {
    return sources.size() > 1 ? allUpstream(sources) : List.of();
  }

  List<Wait> allUpstream(List<Source> sources) {
    return writers(sources).stream().map(QueryGraph::waitFor).toList();
  }

  /// The job to run, with the writers that its inputs have now. In a cycle, a join waits only for
  /// the stored ones. The stored waits have no cycle, so no two queries wait for each other.
  ///
  /// @param parallel whether writers have subtasks, whose commits are not in timestamp order
  Job job(QueryEntry query, boolean parallel) {
    Job stored = query.job();
    return new Job(
        stored.id(),
        stored.statements(),
        true,
        stored.starts(),
        upstream(query, parallel),
        parallel && serial().contains(query));
  }

  /// The [Job#upstream] that a query needs now.
  List<Wait> upstream(QueryEntry query, boolean parallel) {
    Job stored = query.job();
    List<Source> sources = query.parsed().sources();
    Set<Wait> upstream = new LinkedHashSet<>();
    for (QueryEntry writer : writers(sources)) {
      if (sources.size() == 1 && !parallel && !stored.upstream().contains(waitFor(writer))) {
        upstream.add(new Wait.ForTransactions(sources.getFirst().topic()));
      } else if (stored.upstream().contains(waitFor(writer))
          || !writers(writer.parsed().sources()).contains(query)) {
        upstream.add(waitFor(writer));
      }
    }
    // A join also waits for the last results of terminated writers. A former writer that still runs
    // may since have become the join's reader, and wait for the join.
    if (sources.size() > 1) {
      stored.upstream().stream().filter(wait -> !isForExistingQuery(wait)).forEach(upstream::add);
    }
    return List.copyOf(upstream);
  }

  /// Whether a running job must restart: it lacks a wait, waits for a query that no longer writes
  /// its input, or has subtasks although a new join needs its results in order.
  boolean isOutdated(Job started, QueryEntry query, boolean parallel) {
    List<Wait> needed = upstream(query, parallel);
    return (parallel && !started.serial() && serial().contains(query))
        || !started.upstream().containsAll(needed)
        || started.upstream().stream().anyMatch(wait -> isDropped(wait, needed));
  }

  private boolean isDropped(Wait wait, List<Wait> needed) {
    return isForExistingQuery(wait) && !needed.contains(wait);
  }

  /// Whether a wait names an existing query. Only the id is compared, not the topic: a job waits by
  /// id alone, and a new query may have the id of a terminated query.
  private boolean isForExistingQuery(Wait wait) {
    return wait instanceof Wait.ForQuery awaited
        && queries.stream().anyMatch(each -> each.job().id().equals(awaited.id()));
  }

  /// The queries for which others wait.
  List<QueryEntry> awaited(boolean parallel) {
    Set<Wait> upstream = new HashSet<>();
    queries.forEach(query -> upstream.addAll(upstream(query, parallel)));
    return queries.stream().filter(query -> upstream.contains(waitFor(query))).toList();
  }

  /// The queries whose waits for parallel writers are not stored yet, with those waits. They must
  /// outlast the parallelism, since the writer's partitions are then at different times.
  ///
  /// The same change removes the dropped waits of all queries. A later cycle would bring them back,
  /// and they may point the other way than the new ones.
  List<QueryEntry> withUnstoredWaits() {
    if (queries.stream().noneMatch(this::hasUnstoredWaits)) {
      return List.of();
    }
    return changed(
        query -> {
          List<Wait> needed = upstream(query, true);
          return hasUnstoredWaits(query)
              ? needed
              : storedExcept(query, it -> isDropped(it, needed));
        });
  }

  /// The queries that have stored a wait for a terminated query, without that wait. A new query
  /// with the same id may wait for them.
  List<QueryEntry> withoutWaitsFor(String id) {
    return changed(
        query -> storedExcept(query, it -> it instanceof Wait.ForQuery old && old.id().equals(id)));
  }

  private boolean hasUnstoredWaits(QueryEntry query) {
    return query.parsed().sources().size() == 1
        && !query.job().upstream().containsAll(upstream(query, true))
        && query.parsed().planner().regroups();
  }

  private static List<Wait> storedExcept(QueryEntry query, Predicate<Wait> unwanted) {
    return query.job().upstream().stream().filter(unwanted.negate()).toList();
  }

  /// The queries for which the function gives other waits than the stored ones, with those waits.
  private List<QueryEntry> changed(Function<QueryEntry, List<Wait>> waits) {
    List<QueryEntry> changed = new ArrayList<>();
    for (QueryEntry query : queries) {
      Job stored = query.job();
      List<Wait> upstream = waits.apply(query);
      if (!upstream.equals(stored.upstream())) {
        var job = new Job(stored.id(), stored.statements(), true, stored.starts(), upstream);
        changed.add(
            new QueryEntry(job, query.parsed(), query.paused(), query.owner(), query.host()));
      }
    }
    return changed;
  }

  /// Refuses a query with which a join would miss rows, because a parallel query has already
  /// reordered the input of its table. No wait restores the order within a partition that subtasks
  /// share.
  void requireOrder(QueryEntry added, Topics topics) {
    List<QueryEntry> others =
        queries.stream().filter(each -> !each.key().equals(added.key())).toList();
    var after = new QueryGraph(Stream.concat(others.stream(), Stream.of(added)).toList());
    for (QueryEntry writer : after.serial()) {
      if (others.contains(writer)
          && !serial().contains(writer)
          && sharesPartitions(writer, topics)) {
        throw SqlRefusal.invalid(
            "A join would miss rows: its table regroups the results of %s, which a parallelism above 1 has reordered. Compute the table in one query, or create all of these queries while parallelism.default is 1."
                .formatted(writer.job().id()));
      }
    }
  }

  private static boolean sharesPartitions(QueryEntry query, Topics topics) {
    Planner planner = query.parsed().planner();
    List<Source> sources = query.parsed().sources();
    boolean joinsTable = sources.stream().skip(1).anyMatch(Source::table);
    return !planner.regroups()
        && !joinsTable
        && (planner.hasState()
            || !query.sink().keyFormat().equals(sources.getFirst().keyFormat())
            || topics.require(query.sink().topic()).partitions().size()
                != topics.require(sources.getFirst().topic()).partitions().size());
  }

  /// Computed once, since it visits all joins and is needed for each query.
  private List<QueryEntry> serial() {
    if (serial == null) {
      serial =
          queries.stream()
              .flatMap(join -> orderedFor(join.parsed().sources()).stream())
              .distinct()
              .toList();
    }
    return serial;
  }

  /// The queries whose results must be in timestamp order for a join of a stream with these tables.
  /// A table that regroups rows in another order gets its versions too late.
  private List<QueryEntry> orderedFor(List<Source> sources) {
    List<Source> tables =
        sources.getFirst().table() ? List.of() : sources.stream().filter(Source::table).toList();
    List<QueryEntry> ordered = new ArrayList<>();
    for (QueryEntry writer : writers(tables)) {
      List<QueryEntry> earlier = writers(writer.parsed().sources());
      if (!earlier.isEmpty() && writer.parsed().planner().regroups()) {
        ordered.addAll(earlier);
      }
    }
    return ordered;
  }

  /// Direct and indirect ones, in dependency order.
  private List<QueryEntry> writers(List<Source> sources) {
    List<QueryEntry> writers = new ArrayList<>();
    addWriters(sources, new HashSet<>(), writers);
    return writers;
  }

  private void addWriters(List<Source> sources, Set<String> seen, List<QueryEntry> writers) {
    for (QueryEntry query : queries) {
      if (sources.stream().anyMatch(each -> each.topic().equals(query.sink().topic()))
          && seen.add(query.job().id())) {
        addWriters(query.parsed().sources(), seen, writers);
        writers.add(query);
      }
    }
  }

  private static Wait waitFor(QueryEntry writer) {
    return new Wait.ForQuery(writer.job().id(), writer.sink().topic());
  }
}
