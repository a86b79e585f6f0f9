package barnabas.sim.cluster;

import static java.util.Objects.requireNonNullElse;

import barnabas.client.TopicPartition;
import barnabas.log.PartitionLog;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.RemotePointer;
import barnabas.record.Record;
import barnabas.sim.check.TopicModel;
import barnabas.sim.check.Topics;
import barnabas.sim.check.Violation;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimWorld;
import barnabas.sim.scenario.CoveragePoint;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Checks that a pointer's start offset passes only records that a request or the total retention
/// gives up. Owned by its [RemotePartition].
final class RemoteRetentionCheck {
  private static final String PROMISE = "the store keeps records for their retention";

  private final SimWorld world;
  private final ClusterObserver insight;
  private final Topics topics;
  private final PartitionId id;
  private final TopicPartition name;
  private final SortedMap<Long, Integer> batchBytes = new TreeMap<>();

  private final NavigableSet<Long> objectStarts = new TreeSet<>();

  /// The logs that deletions by size have left. Their sizes are known once they are uploaded.
  private final List<Remainder> remainders = new ArrayList<>();

  RemoteRetentionCheck(
      SimWorld world, ClusterObserver insight, Topics topics, PartitionId id, TopicPartition name) {
    this.world = world;
    this.insight = insight;
    this.topics = topics;
    this.id = id;
    this.name = name;
  }

  void uploaded(StoredObject object) {
    object.batches().forEach((offset, batch) -> batchBytes.put(offset, batch.sizeInBytes()));
    if (!object.batches().isEmpty()) {
      // These offsets may have been in another leader's objects.
      objectStarts
          .subSet(object.batches().firstKey(), true, object.batches().lastKey(), true)
          .clear();
      objectStarts.add(object.batches().firstKey());
    }
  }

  /// @param records those of the earlier pointer
  void moved(RemotePointer before, RemotePointer after, SortedMap<Long, Record> records) {
    TopicModel topic = topics.of(name.topic());
    long start = after.startOffset();
    long allowed = Math.max(before.startOffset(), topic.startAsked(name.partition()));
    int epoch = after.manifest().leaderEpoch();
    if (start > topic.startMax(name.partition())) {
      throw new Violation(PROMISE, "%s begins at %d without a request".formatted(name, start));
    }
    // Another leader may have other batches, and deleted batches may never have been uploaded.
    remainders.removeIf(each -> each.leaderEpoch != epoch || start > before.endOffset());
    if (start > allowed && start <= before.endOffset()) {
      world.count(CoveragePoint.REMOTE_EXPIRED.description());
      if (!topic.compacted()
          && endOfDeletionBySize(records.subMap(allowed, start), start) instanceof Long from
          && epoch == before.manifest().leaderEpoch()
          && insight.replicas().leadersLog(id) instanceof PartitionLog log) {
        remainders.add(new Remainder(epoch, from, Math.max(after.endOffset(), log.endOffset())));
      }
    }
    while (!remainders.isEmpty() && remainders.getFirst().endOffset <= after.endOffset()) {
      requireSize(remainders.removeFirst());
    }
  }

  /// The end of the last deleted object that `retention.ms` would keep; null if there is none.
  /// Producers set the timestamps, so later objects of the same deletion may have expired.
  private @Nullable Long endOfDeletionBySize(SortedMap<Long, Record> deleted, long start) {
    long retentionMs = insight.config(name.topic(), "retention.ms");
    if (retentionMs < 0) {
      return start;
    } else if (world.counts().containsKey(CoveragePoint.CLOCK_JUMPED.description())) {
      return null;
    }
    long nowMs =
        SimNode.WALL_START_MS
            + world.nanos() / 1_000_000
            + insight.machines().stream()
                .mapToLong(each -> each.machine().wallSkewMs())
                .max()
                .orElseThrow();
    return deleted.reversed().entrySet().stream()
        .filter(each -> nowMs - each.getValue().timestampMs() < retentionMs)
        .map(each -> Math.min(start, requireNonNullElse(objectStarts.higher(each.getKey()), start)))
        .findFirst()
        .orElse(null);
  }

  private void requireSize(Remainder log) {
    long limit = insight.config(name.topic(), "retention.bytes");
    long bytes =
        batchBytes.subMap(log.startOffset, log.endOffset).values().stream()
            .mapToLong(Integer::longValue)
            .sum();
    if (limit < 0 || bytes < limit) {
      throw new Violation(
          PROMISE,
          "%s with retention.bytes=%d kept %d bytes: %s".formatted(name, limit, bytes, log));
    }
  }

  private record Remainder(int leaderEpoch, long startOffset, long endOffset) {}
}
