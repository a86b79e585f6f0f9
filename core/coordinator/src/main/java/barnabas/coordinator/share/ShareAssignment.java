package barnabas.coordinator.share;

import static java.util.Objects.requireNonNull;

import barnabas.coordinator.assignment.TopicCatalogue;
import barnabas.coordinator.assignment.TopicCatalogue.TopicInfo;
import barnabas.coordinator.schema.ShareMemberValue;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.IntStream;

/// Computes the partitions of a share group's member from the group's subscriptions alone.
///
/// Members share a partition without a rebalance, so each one gets all partitions of a small topic,
/// and is never idle while records wait. Of a larger topic, it gets a range that overlaps others'.
final class ShareAssignment {
  /// Kafka's name for its only assignor.
  static final String NAME = "simple";

  private static final int PARTITIONS_MIN = 16;

  private ShareAssignment() {}

  /// The sorted partitions of each topic that exists.
  static Map<TopicInfo, List<Integer>> of(
      String memberId, SortedMap<String, ShareMemberValue> members, TopicCatalogue topics) {
    Map<TopicInfo, List<Integer>> assigned = new LinkedHashMap<>();
    for (String name : requireNonNull(members.get(memberId)).topics()) {
      TopicInfo topic = topics.named(name);
      if (topic != null) {
        assigned.put(
            topic,
            topic.partitions() <= PARTITIONS_MIN
                ? range(topic.partitions(), 0, 1)
                : range(
                    topic.partitions(),
                    subscribers(members.headMap(memberId), name),
                    subscribers(members, name)));
      }
    }
    return assigned;
  }

  /// A hash of what the assignment depends on in these topics.
  static long hash(List<String> names, TopicCatalogue topics) {
    long hash = 0;
    for (String name : names) {
      TopicInfo topic = topics.named(name);
      hash =
          hash * 1_000_003
              + (topic == null
                  ? 0
                  : ((long) topic.id().toString().hashCode() << 32) + topic.partitions());
    }
    return hash;
  }

  private static int subscribers(Map<String, ShareMemberValue> members, String topic) {
    int count = 0;
    for (ShareMemberValue member : members.values()) {
      count += Collections.binarySearch(member.topics(), topic) >= 0 ? 1 : 0;
    }
    return count;
  }

  private static List<Integer> range(int partitions, int rank, int members) {
    int first = (int) ((long) rank * partitions / members);
    int count = Math.max(Math.ceilDiv(partitions, members), Math.min(partitions, PARTITIONS_MIN));
    return IntStream.range(first, first + count)
        .map(index -> index % partitions)
        .sorted()
        .boxed()
        .toList();
  }
}
