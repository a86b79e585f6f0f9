package barnabas.metadata.image;

import barnabas.metadata.config.TopicNames;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import org.pcollections.PVector;

/// A topic and its partitions, by index.
///
/// @param leaders the number of its partitions that each broker leads
public record Topic(String name, Uuid id, PVector<PartitionState> partitions, BrokerTally leaders) {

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
      int index = 0;
      for (PartitionState partition : topic.partitions()) {
        if (wanted.test(partition)) {
          selected.add(new PartitionId(topic.id(), index));
        }
        index++;
      }
    }
    return selected;
  }

  /// The same with one more partition.
  Topic plus(PartitionState added) {
    return new Topic(name, id, partitions.plus(added), leaders.plus(added.leader(), 1));
  }

  /// The same with another state of a partition.
  Topic with(int index, PartitionState is) {
    PartitionState was = partitions.get(index);
    return new Topic(
        name, id, partitions.with(index, is), leaders.moved(was.leader(), is.leader()));
  }
}
