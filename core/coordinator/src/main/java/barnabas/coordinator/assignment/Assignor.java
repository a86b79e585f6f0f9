package barnabas.coordinator.assignment;

import barnabas.metadata.image.PartitionId;
import barnabas.wire.Uuid;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// Assigns partitions to members. Pure: the same task gives the same assignment.
public sealed interface Assignor permits UniformAssignor, RangeAssignor {

  /// All assignors, the default first.
  List<Assignor> ALL = List.of(new UniformAssignor(), new RangeAssignor());

  /// The name that members use.
  String name();

  /// Gives each partition of each subscribed topic to one of its subscribers.
  ///
  /// @return what each member is to read, members without anything included
  SortedMap<String, SortedSet<PartitionId>> assign(Task task);

  /// The assignor of that name; null if there is none.
  static @Nullable Assignor named(String name) {
    for (Assignor assignor : ALL) {
      if (assignor.name().equals(name)) {
        return assignor;
      }
    }
    return null;
  }

  /// The input of an assignor.
  ///
  /// @param partitions how many each topic has, of all topics that members read
  record Task(SortedMap<String, Reader> readers, SortedMap<Uuid, Integer> partitions) {}

  /// A member, as the assignor sees it.
  ///
  /// @param instanceId a static member's name
  /// @param topics that it reads
  /// @param before what it was to read so far
  record Reader(
      @Nullable String instanceId, SortedSet<Uuid> topics, SortedSet<PartitionId> before) {

    boolean reads(PartitionId partition) {
      return topics.contains(partition.topicId());
    }
  }
}
