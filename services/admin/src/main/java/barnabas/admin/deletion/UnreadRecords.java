package barnabas.admin.deletion;

import barnabas.admin.connection.Lookups;
import barnabas.admin.records.TopicScan;
import barnabas.admin.text.Counts;
import barnabas.admin.text.ToolFailure;
import barnabas.client.Admin;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/// Counts the records of a topic that its holds, queues and services have not finished.
final class UnreadRecords {
  private static final int COUNTED_OFFSETS_MAX = 100;

  private final TopicReaders readers;
  private final Topology.Topic topic;

  UnreadRecords(TopicReaders readers) {
    this.readers = readers;
    this.topic = readers.topic;
  }

  /// A line for each reader with records that it has not finished.
  ///
  /// @param waiting the readers' descriptions, by group id
  List<String> all(Map<String, String> waiting) {
    if (waiting.isEmpty()) {
      return List.of();
    } else if (!Lookups.online(topic).equals(topic)) {
      return List.of(
          "%s has offline partitions, whose records may be needed by %s"
              .formatted(topic.name(), String.join(", ", waiting.values())));
    }
    return before(waiting, readers.lookups.offsets(topic.name(), Admin.LATEST));
  }

  /// The same for the records before these offsets.
  List<String> before(Map<String, String> waiting, Map<TopicPartition, Long> ends) {
    List<String> reasons = new ArrayList<>();
    Map<TopicPartition, Long> starts = readers.lookups.offsets(topic.name(), Admin.EARLIEST);
    waiting.forEach(
        (group, name) -> {
          Map<TopicPartition, Long> offsets = readers.offsets(group);
          long count = 0;
          for (var end : ends.entrySet()) {
            TopicPartition partition = end.getKey();
            long from =
                Math.max(starts.getOrDefault(partition, 0L), offsets.getOrDefault(partition, 0L));
            // The first unread record decides, so the other partitions need no fetch.
            count +=
                count > 0
                    ? Math.max(0, end.getValue() - from)
                    : recordCount(partition, from, end.getValue());
          }
          if (count > 0) {
            reasons.add(
                "%s has not finished up to %s of %s"
                    .formatted(name, Counts.of(count, "record"), topic.name()));
          }
        });
    return reasons;
  }

  /// Markers and aborted transactions are no unread records. A range that is long or can't be read
  /// counts in full.
  private long recordCount(TopicPartition partition, long from, long until) {
    var count = new AtomicInteger();
    // One record tells that a long range is not empty.
    int countMax = until - from > COUNTED_OFFSETS_MAX ? 0 : COUNTED_OFFSETS_MAX;
    try {
      return new TopicScan(readers.lookups.admin)
              .range(
                  partition,
                  from,
                  until,
                  Long.MAX_VALUE,
                  (_, _) -> count.incrementAndGet() <= countMax)
          ? count.get()
          : until - from;
    } catch (ToolFailure _) {
      return Math.max(0, until - from);
    }
  }
}
