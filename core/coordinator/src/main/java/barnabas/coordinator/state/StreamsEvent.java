package barnabas.coordinator.state;

import barnabas.coordinator.schema.StreamsGroupValue;
import barnabas.coordinator.schema.StreamsMemberValue;
import barnabas.wire.StreamsGroupHeartbeatRequest.Topology;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A change to a streams group. A null value removes what the event names.
public sealed interface StreamsEvent {
  /// The group's epochs and flags.
  record Group(@Nullable StreamsGroupValue value) implements StreamsEvent {}

  /// A member with its current and target tasks.
  record Member(String memberId, @Nullable StreamsMemberValue value) implements StreamsEvent {}

  /// The topology that the first member sent.
  record TopologySet(@Nullable Topology value) implements StreamsEvent {}

  /// The topology's description (KIP-1331), encoded as in the request that sent it.
  record Description(@Nullable ByteBuffer value) implements StreamsEvent {}

  /// The event for a group.
  default GroupEvent of(String groupId) {
    return new GroupEvent.StreamsChanged(groupId, this);
  }
}
