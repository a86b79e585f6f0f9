package barnabas.tools.records;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.client.AcquiredRecord;
import barnabas.client.ShareAdmin;
import barnabas.client.TopicPartition;
import barnabas.wire.DescribeQueueResponse;
import barnabas.wire.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The brokers' view of the records that a member of a queue can still get.
///
/// @param partitions those with such records, also in transit, and those whose state is unknown
/// @param position changes while the brokers skip records, or deliver them to other members
record QueueBacklog(SortedSet<TopicPartition> partitions, long position) {
  static final QueueBacklog NONE = new QueueBacklog(new TreeSet<>(), 0);

  /// @param held the records that it has received, but not acknowledged
  record Member(String id, Set<TopicPartition> assigned, List<AcquiredRecord> held) {}

  /// [#NONE] if the brokers don't describe the queue, like Apache Kafka.
  static QueueBacklog ask(BlockingAdmin admin, String group, Member member) {
    DescribeQueueResponse queue =
        admin.probe(
            BlockingAdmin.unless(
                List.of(ErrorCode.UNSUPPORTED_VERSION, ErrorCode.GROUP_AUTHORIZATION_FAILED),
                DescribeQueueResponse.DEFAULT.withErrorCode(ErrorCode.UNSUPPORTED_VERSION.code()),
                (one, reply) -> new ShareAdmin(one).describeQueue(group, 1, reply)));
    return queue.errorCode() == ErrorCode.NONE.code() ? of(queue, member) : NONE;
  }

  static QueueBacklog of(DescribeQueueResponse queue, Member member) {
    SortedSet<TopicPartition> partitions = new TreeSet<>(member.assigned);
    Map<TopicPartition, Long> held =
        member.held.stream()
            .collect(Collectors.groupingBy(AcquiredRecord::partition, Collectors.counting()));
    long position = 0;
    for (var each : queue.partitions()) {
      var name = new TopicPartition(each.topic(), each.partition());
      long received = held.getOrDefault(name, 0L);
      boolean inTransit =
          each.holders().stream()
              .anyMatch(one -> one.memberId().equals(member.id) && one.records() > received);
      if (each.endOffset() >= 0 && !each.deliverable() && !inTransit) {
        partitions.remove(name);
      } else if (partitions.contains(name)) {
        position += each.endOffset() - each.unread();
      }
    }
    return new QueueBacklog(partitions, position);
  }
}
