package barnabas.sql.service;

import barnabas.sql.engine.Engine;
import barnabas.sql.expression.Source;
import barnabas.sql.plan.Planner;
import barnabas.sql.service.Catalog.QueryEntry;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.SqlRefusal;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Refuses a stream-table join whose table would have versions that begin too late.
///
/// The subtasks of a parallel query commit separately, so only the results of one key stay in
/// timestamp order. A query that regroups those results sees a group's later rows first, and stamps
/// the earlier ones with the later time.
record VersionOrder(Catalog catalog, Topics topics, Engine engine) {

  void require(Planner query) {
    if (!engine.isParallel()) {
      return;
    }
    for (Source table : query.inputs(true)) {
      if (hasLateVersions(new Input(table.topic(), false), new HashSet<>())) {
        throw SqlRefusal.invalid(
            ("The join would miss rows: the table %s regroups the results of a parallel query,"
                    + " which are out of timestamp order. Compute the table in one query, or set"
                    + " parallelism.default=1 in sql.flink.config and create its queries again.")
                .formatted(table.name()));
      }
    }
  }

  private boolean hasLateVersions(Input input, Set<Input> seen) {
    if (!seen.add(input)) {
      return false;
    }
    for (QueryEntry query : catalog.all(QueryEntry.class)) {
      if (query.sink().topic().equals(input.topic)) {
        Planner writer = query.parsed().planner();
        boolean regrouped = input.regrouped || writer.mergesPartitions();
        if ((input.regrouped && writesInParallel(writer))
            || writer.inputs(false).stream()
                .anyMatch(each -> hasLateVersions(new Input(each.topic(), regrouped), seen))) {
          return true;
        }
      }
    }
    return false;
  }

  /// Without state there is no shuffle, so one subtask writes all results of a partition.
  private boolean writesInParallel(Planner query) {
    List<String> names = query.inputs(false).stream().map(Source::topic).toList();
    return !query.needsOneReader()
        && (query.hasState()
            || Topics.await(topics.describe(names)).values().stream()
                .anyMatch(topic -> topic.partitions().size() > 1));
  }

  /// @param regrouped whether a query between this topic and the table merges partitions
  private record Input(String topic, boolean regrouped) {}
}
