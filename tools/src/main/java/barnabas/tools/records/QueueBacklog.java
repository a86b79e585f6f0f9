package barnabas.tools.records;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.client.Admin;
import barnabas.client.ShareAdmin;
import barnabas.client.TopicPartition;
import barnabas.wire.DescribeQueueResponse;
import barnabas.wire.DescribeQueueResponse.QueuePartition;
import barnabas.wire.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Asks the brokers whether a queue has records that a worker should get now.
record QueueBacklog(BlockingAdmin admin, String group) {
  /// The lowest `share.partition.max.record.locks` that brokers allow by default.
  static final int LOCKS_MIN = 100;

  /// One of these partitions that has such records, or whose leader does not answer. Null if there
  /// is none, or if the brokers don't describe the queue, like Apache Kafka.
  @Nullable TopicPartition findIn(Set<TopicPartition> assigned) {
    DescribeQueueResponse queue =
        admin.probe(
            BlockingAdmin.unless(
                List.of(ErrorCode.UNSUPPORTED_VERSION, ErrorCode.GROUP_AUTHORIZATION_FAILED),
                DescribeQueueResponse.DEFAULT,
                (one, reply) -> new ShareAdmin(one).describeQueue(group, 0, reply)));
    for (QueuePartition each : queue.partitions()) {
      var name = new TopicPartition(each.topic(), each.partition());
      if (assigned.contains(name)
          && each.acquired() < LOCKS_MIN
          && (each.ready() > 0 || each.endOffset() < 0 || hasUnread(name, each))) {
        return name;
      }
    }
    return null;
  }

  /// Records behind an open transaction don't count.
  private boolean hasUnread(TopicPartition name, QueuePartition partition) {
    if (partition.unread() == 0 || partition.full()) {
      return false;
    }
    SortedMap<TopicPartition, Long> stable =
        admin.probe((one, reply) -> one.listStableOffsets(Map.of(name, Admin.LATEST), reply));
    return partition.endOffset() - partition.unread() < stable.getOrDefault(name, Long.MAX_VALUE);
  }
}
