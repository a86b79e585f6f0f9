package barnabas.metadata.image;

import barnabas.metadata.config.TopicNames;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A topic and its partitions, by index.
///
/// @param leaders the number of its partitions that each broker leads
public record Topic(String name, Uuid id, PartitionList partitions, BrokerTally leaders) {

  /// The partition with that index, or null.
  @Nullable PartitionState partition(int index) {
    return index < 0 || index >= partitions.size() ? null : partitions.get(index);
  }

  /// The number of replicas that the first partition is to have; 0 of a topic without partitions.
  public int replicationFactor() {
    return partitions.isEmpty() ? 0 : partitions.get(0).target().size();
  }

  /// The least [PartitionState#settledReplicas]. It reads all partitions.
  public int settledReplicas() {
    int settled = partitions.isEmpty() ? 0 : Integer.MAX_VALUE;
    for (PartitionState partition : partitions) {
      settled = Math.min(settled, partition.settledReplicas());
    }
    return settled;
  }

  /// Whether clients may not write to it or delete it by mistake: Kafka's own topics.
  public boolean internal() {
    return TopicNames.internal(name);
  }

  /// The partitions of `topics` that are `wanted`, in order.
  public static List<PartitionId> select(
      Collection<Topic> topics, Predicate<PartitionState> wanted) {
    List<PartitionId> selected = new ArrayList<>();
    for (Topic topic : topics) {
      for (int index = 0; index < topic.partitions.size(); index++) {
        if (wanted.test(topic.partitions.get(index))) {
          selected.add(new PartitionId(topic.id(), index));
        }
      }
    }
    return selected;
  }
}
