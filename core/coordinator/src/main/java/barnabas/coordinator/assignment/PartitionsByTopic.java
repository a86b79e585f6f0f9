package barnabas.coordinator.assignment;

import barnabas.metadata.image.PartitionId;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Groups partitions by topic, as messages and records require.
public final class PartitionsByTopic {
  private PartitionsByTopic() {}

  /// The indexes of each topic's partitions, in the order in which they came.
  public static SortedMap<Uuid, List<Integer>> indexes(Collection<PartitionId> partitions) {
    SortedMap<Uuid, List<Integer>> topics = new TreeMap<>();
    for (PartitionId partition : partitions) {
      topics.computeIfAbsent(partition.topicId(), id -> new ArrayList<>()).add(partition.index());
    }
    return topics;
  }
}
