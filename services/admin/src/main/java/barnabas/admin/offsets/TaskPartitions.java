package barnabas.admin.offsets;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.wire.StreamsGroupDescribeResponse;
import barnabas.wire.StreamsGroupDescribeResponse.Subtopology;
import barnabas.wire.StreamsGroupDescribeResponse.TaskIds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/// Translates the tasks of a streams group into the partitions that they read.
final class TaskPartitions {
  /// For each subtopology, the partition count of each source. A task may lack a partition in the
  /// smaller ones.
  private final Map<String, Map<String, Integer>> sources = new HashMap<>();

  TaskPartitions(BlockingAdmin admin, StreamsGroupDescribeResponse.DescribedGroup group) {
    StreamsGroupDescribeResponse.Topology topology = group.topology();
    List<Subtopology> parts = topology == null ? null : topology.subtopologies();
    for (Subtopology part : parts == null ? List.<Subtopology>of() : parts) {
      Map<String, Integer> counts = new HashMap<>();
      for (String name : part.sourceTopics()) {
        Topology.Topic topic = Lookups.topic(admin, name);
        counts.put(name, topic == null ? 0 : topic.partitions().size());
      }
      part.repartitionSourceTopics().forEach(topic -> counts.put(topic.name(), topic.partitions()));
      sources.put(part.subtopologyId(), counts);
    }
  }

  /// The partitions of a member's active tasks.
  SortedSet<TopicPartition> of(StreamsGroupDescribeResponse.Member member) {
    var partitions = new TreeSet<TopicPartition>();
    for (TaskIds tasks : member.assignment().activeTasks()) {
      for (var source : sources.getOrDefault(tasks.subtopologyId(), Map.of()).entrySet()) {
        tasks.partitions().stream()
            .filter(index -> index < source.getValue())
            .forEach(index -> partitions.add(new TopicPartition(source.getKey(), index)));
      }
    }
    return partitions;
  }
}
