package barnabas.tables.writer;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.client.Admin;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.wire.Uuid;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The first offsets and the last stable offsets of a topic's online partitions.
record TopicBounds(
    Uuid id, int partitionCount, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {
  static TopicBounds read(BlockingAdmin admin, String name) {
    Topology.Topic topic = Lookups.existingTopic(admin, name);
    var starts = Lookups.offsets(admin, Lookups.online(topic), Admin.EARLIEST);
    var latest = new TreeMap<>(starts);
    latest.replaceAll((_, _) -> Admin.LATEST);
    SortedMap<TopicPartition, Long> ends =
        admin.ask((one, reply) -> one.listStableOffsets(latest, reply));
    return new TopicBounds(topic.id(), topic.partitions().size(), starts, ends);
  }
}
