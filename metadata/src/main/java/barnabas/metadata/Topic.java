package barnabas.metadata;

import barnabas.wire.Uuid;
import org.pcollections.PVector;

/// A topic and its partitions, by index.
public record Topic(String name, Uuid id, PVector<PartitionState> partitions) {

  /// The number of replicas of the first partition; 0 of a topic without partitions.
  public int replicationFactor() {
    return partitions.isEmpty() ? 0 : partitions.get(0).replicas().size();
  }

  /// The number of replicas that every partition has, without those that are still being added.
  /// Only internal topics gain replicas.
  public int settledReplicas() {
    int settled = replicationFactor();
    if (internal()) {
      for (PartitionState partition : partitions) {
        settled = Math.min(settled, partition.replicas().size() - partition.adding().size());
      }
    }
    return settled;
  }

  /// Whether clients may not write to it or delete it by mistake: Kafka's own topics.
  public boolean internal() {
    return TopicNames.internal(name);
  }
}
