package barnabas.sql.plan;

import barnabas.client.TopicPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// The stream times of a query's partitions. As in a task of Kafka Streams, the joined partitions
/// with one number share the time by which their records are late. Owned by the reader.
final class StreamClocks {
  private final Set<String> joinedTopics;
  private final Map<TopicPartition, Clock> byPartition = new HashMap<>();
  private final Map<Integer, Clock> byNumber = new HashMap<>();

  StreamClocks(Set<String> joinedTopics) {
    this.joinedTopics = joinedTopics;
  }

  Clock of(TopicPartition partition) {
    Clock clock = byPartition.get(partition);
    if (clock == null) {
      clock = new Clock();
      if (joinedTopics.contains(partition.topic())) {
        clock.shared = byNumber.computeIfAbsent(partition.partition(), _ -> new Clock());
      }
      byPartition.put(partition, clock);
    }
    return clock;
  }

  /// The stream time of a partition.
  static final class Clock {
    private Clock shared = this;
    private long timeMs = Long.MIN_VALUE;
    private boolean active;
    private boolean stopped;

    /// A clock that no record advances.
    static Clock stopped() {
      var clock = new Clock();
      clock.stopped = true;
      return clock;
    }

    /// The highest ROWTIME in this partition.
    long timeMs() {
      return timeMs;
    }

    void raise(long rowTimeMs) {
      timeMs = Math.max(timeMs, rowTimeMs);
      shared.timeMs = Math.max(shared.timeMs, rowTimeMs);
    }

    /// Counts a record of this partition.
    ///
    /// @param readMs when it was read, by the wall clock
    /// @return the highest ROWTIME in this partition and those that it is joined with
    long advance(long rowTimeMs, long readMs) {
      if (!stopped && !TopicQueryReader.isFuture(rowTimeMs, readMs)) {
        raise(rowTimeMs);
      }
      active = true;
      return shared.timeMs;
    }

    /// Whether the partition has had a record since the last call.
    boolean takeActive() {
      boolean was = active;
      active = false;
      return was;
    }
  }
}
