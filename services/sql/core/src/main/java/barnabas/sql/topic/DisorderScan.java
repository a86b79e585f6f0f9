package barnabas.sql.topic;

import static java.util.Objects.requireNonNull;

import barnabas.application.Received;
import barnabas.client.TopicPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;

/// Reads a join's tables before the join does, to find the records that are out of timestamp order.
/// The subtasks of a query write to the same partitions, so a version that a stream's row needs may
/// follow any number of newer records. Owned by one thread.
final class DisorderScan implements AutoCloseable {
  private static final int STEP_RECORDS_MAX = 1_024;

  /// One timestamp is kept for this many offsets.
  private static final int BLOCK_OFFSETS = 1_024;

  private final Set<String> tables;
  private final Map<TopicPartition, Disorder> partitions = new HashMap<>();
  private final TimestampMerge<Scanned> merge;

  /// @param starts may include the partitions of other topics
  DisorderScan(
      Topics topics,
      Set<String> tables,
      Map<TopicPartition, Long> starts,
      ToLongFunction<Received> time) {
    this.tables = tables;
    Map<TopicPartition, Long> own = ofTables(starts);
    own.keySet().forEach(partition -> partitions.put(partition, new Disorder()));
    merge =
        new TimestampMerge<>(
            topics,
            own,
            own,
            TimestampMerge.Ending.WAITS,
            record -> new Scanned(record.partition(), record.offset(), time.applyAsLong(record)));
  }

  /// Reads some records, without waiting for the network.
  ///
  /// @return whether the scan has reached these offsets
  boolean advanceTo(Map<TopicPartition, Long> ends) {
    Map<TopicPartition, Long> own = ofTables(ends);
    for (TopicPartition partition : own.keySet()) {
      if (!partitions.containsKey(partition)) {
        partitions.put(partition, new Disorder());
        merge.add(Map.of(partition, 0L));
      }
    }
    merge.expect(own);
    for (int count = 0; count < STEP_RECORDS_MAX && merge.next() instanceof Scanned next; count++) {
      requireNonNull(partitions.get(next.partition)).add(next.offset, next.timeMs);
    }
    return merge.isAtEnd();
  }

  /// Completes when [#advanceTo] is worth calling again.
  CompletableFuture<?> available() {
    return merge.available();
  }

  /// A lower bound for the times of the out-of-order records from an offset on, or `Long.MAX_VALUE`
  /// if there are none. Forgets the earlier offsets.
  long earliestMs(TopicPartition partition, long offset) {
    Disorder disorder = partitions.get(partition);
    return disorder == null ? Long.MAX_VALUE : disorder.earliestMs(offset);
  }

  @Override
  public void close() {
    merge.close();
  }

  private Map<TopicPartition, Long> ofTables(Map<TopicPartition, Long> offsets) {
    Map<TopicPartition, Long> own = new TreeMap<>(offsets);
    own.keySet().removeIf(partition -> !tables.contains(partition.topic()));
    return own;
  }

  private record Scanned(TopicPartition partition, long offset, long timeMs)
      implements TimestampMerge.Timed {}

  /// The records of a partition that are older than their predecessors.
  private static final class Disorder {
    /// The times rise with the offsets.
    private final TreeMap<Long, Long> timesByOffset = new TreeMap<>();

    private long previousMs = Long.MIN_VALUE;

    void add(long offset, long timeMs) {
      if (timeMs < previousMs) {
        long earliestMs = timeMs;
        while (timesByOffset.lastEntry() instanceof Map.Entry<Long, Long> last
            && (last.getValue() >= earliestMs
                || last.getKey() / BLOCK_OFFSETS == offset / BLOCK_OFFSETS)) {
          earliestMs = Math.min(earliestMs, last.getValue());
          timesByOffset.remove(last.getKey());
        }
        timesByOffset.put(offset, earliestMs);
      }
      previousMs = timeMs;
    }

    long earliestMs(long offset) {
      while (!timesByOffset.isEmpty() && timesByOffset.firstKey() < offset) {
        timesByOffset.pollFirstEntry();
      }
      return timesByOffset.isEmpty() ? Long.MAX_VALUE : timesByOffset.firstEntry().getValue();
    }
  }
}
