package barnabas.sql.service;

import barnabas.sql.engine.Job;
import barnabas.sql.engine.Wait;
import barnabas.sql.service.Catalog.QueryEntry;
import barnabas.sql.type.SqlRefusal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Restores the offsets of the awaited queries after a takeover, each on a thread of its own, so
/// that an offline partition of `__consumer_offsets` delays only the queries that need it. Owned by
/// [PersistentQueries]; those threads only read and remove ids.
final class OffsetRestores {
  private static final Logger LOG = LoggerFactory.getLogger(OffsetRestores.class);

  /// Statements wait meanwhile.
  private static final long WAIT_MS_MAX = 10_000;

  private final QueryOffsets offsets;
  private final Catalog catalog;
  private final Set<String> pending = ConcurrentHashMap.newKeySet();
  private final Map<String, CompletableFuture<Void>> attempts = new HashMap<>();

  OffsetRestores(QueryOffsets offsets, Catalog catalog) {
    this.offsets = offsets;
    this.catalog = catalog;
  }

  /// Replaces the queries whose offsets are to be restored.
  void expect(List<QueryEntry> queries) {
    pending.clear();
    queries.forEach(query -> pending.add(query.job().id()));
  }

  /// Begins an attempt for each such query that has none running.
  void retry() {
    attempts.values().removeIf(CompletableFuture::isDone);
    for (String id : List.copyOf(pending)) {
      if (catalog.query(id) instanceof QueryEntry query) {
        var _ =
            attempts.computeIfAbsent(
                id,
                _ -> CompletableFuture.runAsync(() -> restore(query), Thread::startVirtualThread));
      } else {
        pending.remove(id);
      }
    }
  }

  /// Waits until the running attempts have ended, but no longer than [#WAIT_MS_MAX].
  void await() {
    CompletableFuture.allOf(attempts.values().toArray(CompletableFuture[]::new))
        .handle((_, _) -> true)
        .completeOnTimeout(false, WAIT_MS_MAX, TimeUnit.MILLISECONDS)
        .join();
  }

  /// Whether a job must not start yet. A restore would overwrite its own newer offsets, and it
  /// would take an upstream query without offsets for terminated.
  boolean holdsBack(Job job) {
    return pending.contains(job.id())
        || job.upstream().stream()
            .anyMatch(wait -> wait instanceof Wait.ForQuery query && pending.contains(query.id()));
  }

  private void restore(QueryEntry query) {
    String id = query.job().id();
    try {
      offsets.restore(query, () -> pending.contains(id));
      pending.remove(id);
    } catch (SqlRefusal e) {
      LOG.warn("query {} and those that wait for it cannot start yet: {}", id, e.getMessage());
    } catch (RuntimeException e) {
      LOG.error("cannot restore the offsets of query {}; trying again", id, e);
    }
  }
}
