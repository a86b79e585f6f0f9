package barnabas.metadata.image;

import barnabas.wire.Uuid;
import org.jspecify.annotations.Nullable;

/// Finds partitions in an image, quickly if they come in runs of one topic. Owned by its creator.
public final class PartitionLookup {
  private final ClusterImage image;
  private @Nullable Topic last;

  public PartitionLookup(ClusterImage image) {
    this.image = image;
  }

  /// As [ClusterImage#topic(Uuid)].
  public @Nullable Topic topic(Uuid id) {
    if (last == null || !last.id().equals(id)) {
      last = image.topic(id);
    }
    return last;
  }

  /// As [ClusterImage#partition].
  public @Nullable PartitionState partition(PartitionId id) {
    Topic topic = topic(id.topicId());
    return topic == null ? null : topic.partition(id.index());
  }

  /// Whether the partition exists and is assigned to the broker. If not, its log there is a stray.
  public boolean hasReplica(PartitionId id, int brokerId) {
    PartitionState partition = partition(id);
    return partition != null && partition.replicas().contains(brokerId);
  }
}
