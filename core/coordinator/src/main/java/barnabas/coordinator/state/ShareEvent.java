package barnabas.coordinator.state;

import barnabas.coordinator.schema.ShareGroupValue;
import barnabas.coordinator.schema.ShareMemberValue;
import barnabas.coordinator.schema.SharePage;
import barnabas.coordinator.schema.ShareProgress;
import barnabas.metadata.image.PartitionId;
import org.jspecify.annotations.Nullable;

/// A change to a share group. A null value removes what the event names.
public sealed interface ShareEvent {
  /// The group's epoch.
  record Group(@Nullable ShareGroupValue value) implements ShareEvent {}

  /// A member.
  record Member(String memberId, @Nullable ShareMemberValue value) implements ShareEvent {}

  /// The group's progress in a partition.
  record Progress(PartitionId partition, @Nullable ShareProgress value) implements ShareEvent {}

  /// A page of a partition's unfinished records.
  record Page(PartitionId partition, int slot, @Nullable SharePage value) implements ShareEvent {}

  /// The event for a group.
  default GroupEvent of(String groupId) {
    return new GroupEvent.ShareChanged(groupId, this);
  }
}
