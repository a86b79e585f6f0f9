package barnabas.sql.service;

import barnabas.client.TopicPartition;
import barnabas.sql.engine.Job;
import barnabas.sql.plan.Position;
import barnabas.sql.service.Catalog.QueryEntry;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.SqlRefusal;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Commits a persistent query's offsets while no job does. A join takes a query without offsets for
/// terminated, and would run ahead of its results.
record QueryOffsets(Topics topics) {
  private static final Logger LOG = LoggerFactory.getLogger(QueryOffsets.class);

  /// Commits where a new query begins, so that a join of its result waits for it from now on.
  void announce(QueryEntry query) {
    topics.commit(Job.group(query.job().id()), starts(query));
  }

  /// Where a query begins, or would if it were new.
  Map<TopicPartition, Long> starts(QueryEntry query) {
    Map<TopicPartition, Long> offsets = new TreeMap<>();
    query
        .parsed()
        .read()
        .forEach(
            source -> offsets.putAll(topics.starts(topics.require(source.topic()).partitions())));
    query.job().starts().stream()
        .map(Position::parse)
        .forEach(each -> offsets.computeIfPresent(each.partition(), (_, _) -> each.offset()));
    return offsets;
  }

  /// Commits the offsets again, so that they do not expire.
  ///
  /// @param stopped whether the query still exists, and has no job that commits newer offsets
  /// @return whether it has offsets
  CompletableFuture<Boolean> renew(String id, BooleanSupplier stopped) {
    String group = Job.group(id);
    return topics
        .committed(group)
        .thenCompose(
            offsets ->
                offsets.isEmpty() || !stopped.getAsBoolean()
                    ? CompletableFuture.completedFuture(!offsets.isEmpty())
                    : topics.commitLater(group, offsets).thenApply(_ -> true));
  }

  /// Renews the offsets before a job starts. If they have expired, joins wait for its first
  /// checkpoint.
  ///
  /// @param stopped as for [#renew]
  /// @throws SqlRefusal after a temporary failure
  void restore(QueryEntry query, BooleanSupplier stopped) {
    try {
      if (!Topics.await(renew(query.job().id(), stopped))) {
        // This may wait for an offline partition, while a user terminates the query.
        Map<TopicPartition, Long> starts = starts(query);
        if (stopped.getAsBoolean()) {
          topics.commit(Job.group(query.job().id()), starts);
        }
      }
    } catch (SqlRefusal e) {
      if (e.kind() == SqlRefusal.Kind.UNAVAILABLE) {
        throw e;
      }
      LOG.warn("cannot renew the offsets of query {}: {}", query.job().id(), e.getMessage());
    }
  }
}
