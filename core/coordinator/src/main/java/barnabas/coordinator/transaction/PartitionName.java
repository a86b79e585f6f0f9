package barnabas.coordinator.transaction;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// A partition identified by topic name, as the transaction log stores it.
public record PartitionName(String topic, int index) implements Comparable<PartitionName> {
  /// The indexes of partitions by their topics.
  public static SortedMap<String, List<Integer>> byTopic(Collection<PartitionName> partitions) {
    SortedMap<String, List<Integer>> topics = new TreeMap<>();
    for (PartitionName partition : partitions) {
      topics.computeIfAbsent(partition.topic, _ -> new ArrayList<>()).add(partition.index);
    }
    return topics;
  }

  @Override
  public int compareTo(PartitionName other) {
    int byTopic = topic.compareTo(other.topic);
    return byTopic != 0 ? byTopic : Integer.compare(index, other.index);
  }

  @Override
  public String toString() {
    return topic + "-" + index;
  }
}
