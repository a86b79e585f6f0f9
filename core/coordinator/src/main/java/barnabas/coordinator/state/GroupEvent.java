package barnabas.coordinator.state;

/// A change to a group or its offsets: one record of `__consumer_offsets`. Opaque outside this
/// module; [GroupRecordCodec] encodes it.
public sealed interface GroupEvent {

  /// The group that it happened to.
  String groupId();

  /// A classic group was created or replaced.
  record GroupStored(String groupId, ClassicGroup group) implements GroupEvent {}

  /// A group was removed. Its offsets are removed one by one.
  record GroupRemoved(String groupId) implements GroupEvent {}

  /// An offset was committed.
  record OffsetStored(String groupId, String topic, int partition, CommittedOffset offset)
      implements GroupEvent {}

  /// An offset was removed.
  record OffsetRemoved(String groupId, String topic, int partition) implements GroupEvent {}

  /// A consumer-protocol group changed.
  record ConsumerChanged(String groupId, ConsumerEvent event) implements GroupEvent {}

  /// A share group changed.
  record ShareChanged(String groupId, ShareEvent event) implements GroupEvent {}

  /// A streams group changed.
  record StreamsChanged(String groupId, StreamsEvent event) implements GroupEvent {}
}
