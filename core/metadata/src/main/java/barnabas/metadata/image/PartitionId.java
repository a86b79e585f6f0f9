package barnabas.metadata.image;

import barnabas.wire.Uuid;

/// The identity of a partition: topic id and index. A topic that is recreated under the same name
/// has another id.
public record PartitionId(Uuid topicId, int index) implements Comparable<PartitionId> {
  @Override
  public int compareTo(PartitionId other) {
    int byTopic = topicId.compareTo(other.topicId);
    return byTopic != 0 ? byTopic : Integer.compare(index, other.index);
  }

  @Override
  public String toString() {
    return topicId + "-" + index;
  }
}
