package barnabas.sql.flink;

import static java.util.Objects.requireNonNull;

import barnabas.application.Admin;
import barnabas.client.TopicPartition;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Commits a reader's offsets to a group after checkpoints, so that tools show the query's lag.
/// Nothing depends on them, and nobody waits. Owned by the task's thread.
final class GroupPosition {
  private static final Logger LOG = LoggerFactory.getLogger(GroupPosition.class);

  private final Admin admin;
  private final String group;
  private final TreeMap<Long, Map<TopicPartition, Long>> byCheckpoint = new TreeMap<>();

  /// What the next commit takes; one is under way at a time.
  private final AtomicReference<@Nullable Map<TopicPartition, Long>> due = new AtomicReference<>();

  private CompletableFuture<?> last = CompletableFuture.completedFuture(true);

  GroupPosition(Admin admin, String group) {
    this.admin = admin;
    this.group = group;
  }

  void reached(long checkpointId, Map<TopicPartition, Long> offsets) {
    Map<TopicPartition, Long> known = new TreeMap<>(offsets);
    known.values().removeIf(offset -> offset < 0);
    byCheckpoint.put(checkpointId, known);
  }

  void completed(long checkpointId) {
    Map<TopicPartition, Long> offsets = byCheckpoint.get(checkpointId);
    byCheckpoint.headMap(checkpointId, true).clear();
    if (offsets != null && !offsets.isEmpty() && due.getAndSet(offsets) == null) {
      last =
          last.thenCompose(_ -> admin.resetGroup(group, requireNonNull(due.getAndSet(null))))
              .exceptionally(this::failed);
    }
  }

  private String failed(Throwable failure) {
    LOG.debug("the offsets of {} are not committed", group, failure);
    return group;
  }
}
