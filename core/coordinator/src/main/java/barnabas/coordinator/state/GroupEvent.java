package barnabas.coordinator.state;

/// What happened to a group: one record of `__consumer_offsets`. Opaque outside this room; see
/// [GroupRecordCodec] for its bytes.
public sealed interface GroupEvent {

  /// The group that it happened to.
  String groupId();

  /// A group is as given from now on.
  record GroupStored(String groupId, ClassicGroup group) implements GroupEvent {}

  /// A group was removed. Its offsets are removed one by one.
  record GroupRemoved(String groupId) implements GroupEvent {}

  /// An offset was committed.
  record OffsetStored(String groupId, String topic, int partition, CommittedOffset offset)
      implements GroupEvent {}

  /// An offset was removed.
  record OffsetRemoved(String groupId, String topic, int partition) implements GroupEvent {}

  /// Something happened to a group of the consumer protocol.
  record ConsumerChanged(String groupId, ConsumerEvent event) implements GroupEvent {}
}
