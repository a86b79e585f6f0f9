package barnabas.coordinator.state;

import barnabas.metadata.image.PartitionId;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/// A change to a consumer-protocol group: one record of `__consumer_offsets`.
public sealed interface ConsumerEvent {

  /// The group epoch or metadata hash changed.
  ///
  /// @param metadataHash a hash of the metadata of the subscribed topics
  /// @param emptySinceMs wall-clock time at which its last member left; −1 while it has members
  record GroupStored(int epoch, long metadataHash, long emptySinceMs) implements ConsumerEvent {}

  /// The group was removed.
  record GroupRemoved() implements ConsumerEvent {}

  /// A member joined, or changed.
  record MemberStored(String memberId, ConsumerGroupMember member) implements ConsumerEvent {}

  /// A member was removed.
  record MemberRemoved(String memberId) implements ConsumerEvent {}

  /// The assignor has run for a group epoch.
  ///
  /// @param atMs the wall clock at that moment
  record TargetStored(int epoch, long atMs) implements ConsumerEvent {}

  /// The assignment was removed.
  record TargetRemoved() implements ConsumerEvent {}

  /// A member's target assignment changed.
  record TargetOfMemberStored(String memberId, SortedSet<PartitionId> partitions)
      implements ConsumerEvent {
    public TargetOfMemberStored {
      partitions = Collections.unmodifiableSortedSet(new TreeSet<>(partitions));
    }
  }

  /// A member's target assignment was removed.
  record TargetOfMemberRemoved(String memberId) implements ConsumerEvent {}

  /// A member's current assignment changed.
  record CurrentAssignmentStored(String memberId, CurrentAssignment currentAssignment)
      implements ConsumerEvent {}

  /// A member's current assignment was removed.
  record CurrentAssignmentRemoved(String memberId) implements ConsumerEvent {}
}
