package barnabas.client;

import org.jspecify.annotations.Nullable;

/// One partition of a topic.
public record TopicPartition(String topic, int partition) implements Comparable<TopicPartition> {

  @Override
  public int compareTo(TopicPartition other) {
    int byTopic = topic.compareTo(other.topic);
    return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
  }

  /// Clients compare partitions for each record, and the generated method is slower.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof TopicPartition it
        && partition == it.partition
        && topic.equals(it.topic);
  }

  @Override
  public int hashCode() {
    return 31 * topic.hashCode() + partition;
  }

  @Override
  public String toString() {
    return topic + "-" + partition;
  }
}
