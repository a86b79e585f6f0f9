package barnabas.tables.writer;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.client.Admin;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.wire.Uuid;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The first offsets and the last stable offsets of a topic's online partitions.
///
/// @param epochs of all leaders. A new one may have other records up to the same end.
record TopicBounds(
    Uuid id,
    List<Integer> epochs,
    Map<TopicPartition, Long> starts,
    Map<TopicPartition, Long> ends) {
  static TopicBounds read(BlockingAdmin admin, String name) {
    Topology.Topic topic = Lookups.existingTopic(admin, name);
    var starts = Lookups.offsets(admin, Lookups.online(topic), Admin.EARLIEST);
    var latest = new TreeMap<>(starts);
    latest.replaceAll((_, _) -> Admin.LATEST);
    SortedMap<TopicPartition, Long> ends =
        admin.ask((one, reply) -> one.listStableOffsets(latest, reply));
    return new TopicBounds(
        topic.id(),
        topic.partitions().stream().map(Topology.Partition::leaderEpoch).toList(),
        starts,
        ends);
  }

  /// The bounds that end at most at these offsets.
  TopicBounds upTo(List<Long> offsets) {
    Map<TopicPartition, Long> lower = new TreeMap<>(ends);
    lower.replaceAll((each, end) -> Math.min(end, offsets.get(each.partition())));
    return new TopicBounds(id, epochs, starts, lower);
  }

  /// The number of offsets that the topic has from these on.
  long countFrom(List<Long> offsets) {
    long count = 0;
    for (var start : starts.entrySet()) {
      long from = Math.max(start.getValue(), offsets.get(start.getKey().partition()));
      count += Math.max(0, ends.getOrDefault(start.getKey(), from) - from);
    }
    return count;
  }

  /// A partition's end: 0 if the topic lacks the partition, and the largest offset if it is
  /// offline.
  long endOrMax(TopicPartition partition) {
    return ends.getOrDefault(
        partition, partition.partition() < partitionCount() ? Long.MAX_VALUE : 0);
  }

  int partitionCount() {
    return epochs.size();
  }

  /// By partition; 0 for one that is offline.
  List<Long> startOffsets() {
    var all = new long[partitionCount()];
    starts.forEach((partition, offset) -> all[partition.partition()] = offset);
    return Arrays.stream(all).boxed().toList();
  }
}
