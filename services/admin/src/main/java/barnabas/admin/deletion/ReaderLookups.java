package barnabas.admin.deletion;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.records.Retention;
import barnabas.client.Admin;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Caches what the checks of several topics ask of the cluster. Each lookup covers all these
/// topics, so the round trips do not grow with their number. Owned by one command or request.
final class ReaderLookups {
  final BlockingAdmin admin;
  final GroupListing groups;
  final ServiceReaders services;

  private final List<Topology.Topic> topics;
  private final Map<String, Retention> retentions;
  private final Map<Long, SortedMap<TopicPartition, Long>> offsetsByTime = new HashMap<>();

  ReaderLookups(BlockingAdmin admin, GroupListing groups, List<Topology.Topic> topics) {
    List<String> names = topics.stream().map(Topology.Topic::name).toList();
    this.admin = admin;
    this.groups = groups;
    this.topics = topics;
    this.services = new ServiceReaders(admin, names);
    this.retentions = names.isEmpty() ? Map.of() : Retention.ifAllowed(admin, names);
  }

  Stream<TopicReaders> readers() {
    return topics.stream().map(topic -> new TopicReaders(this, topic));
  }

  /// Null if the broker does not tell this user the topic's configs.
  @Nullable Retention retention(String topic) {
    return retentions.get(topic);
  }

  /// The offsets of a topic's online partitions at [Admin#EARLIEST] or [Admin#LATEST].
  SortedMap<TopicPartition, Long> offsets(String topic, long time) {
    return offsetsByTime
        .computeIfAbsent(time, this::listOffsets)
        .subMap(new TopicPartition(topic, 0), new TopicPartition(topic, Integer.MAX_VALUE));
  }

  private SortedMap<TopicPartition, Long> listOffsets(long time) {
    var times = new TreeMap<TopicPartition, Long>();
    for (Topology.Topic topic : topics) {
      Lookups.online(topic)
          .partitions()
          .forEach(each -> times.put(new TopicPartition(topic.name(), each.index()), time));
    }
    return admin.ask((one, reply) -> one.listOffsets(times, reply));
  }
}
