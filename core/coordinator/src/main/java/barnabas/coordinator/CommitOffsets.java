package barnabas.coordinator;

import barnabas.coordinator.engine.Decision;
import barnabas.coordinator.engine.ProducerIdentity;
import barnabas.coordinator.state.ClassicGroup;
import barnabas.coordinator.state.ConsumerGroup;
import barnabas.coordinator.state.ConsumerGroupMember;
import barnabas.coordinator.state.GroupCommand;
import barnabas.coordinator.state.GroupEvent;
import barnabas.coordinator.state.StoredGroups;
import barnabas.coordinator.state.StreamsGroup;
import barnabas.metadata.image.PartitionId;
import barnabas.wire.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Commits offsets for a group member or, with generation −1, for a client outside the group. The
/// result is NONE or the error code.
///
/// @param generation the member epoch in a consumer-protocol or streams group
/// @param producer the producer whose open transaction the offsets belong to; null if not
///   transactional
record CommitOffsets(
    String groupId,
    String memberId,
    int generation,
    List<GroupEvent.OffsetStored> offsets,
    @Nullable ProducerIdentity producer)
    implements GroupCommand<ErrorCode> {

  @Override
  public Decision<GroupEvent, ErrorCode> decide(StoredGroups groups) {
    ErrorCode refusal =
        isFencedByProducerOnly(producer, memberId, generation) ? ErrorCode.NONE : refusal(groups);
    return refusal == ErrorCode.NONE
        ? new Decision<>(List.copyOf(offsets), ErrorCode.NONE, producer)
        : Decision.answer(refusal);
  }

  /// Producers older than KIP-447 send no member id, so the group's membership is not checked.
  static boolean isFencedByProducerOnly(
      @Nullable ProducerIdentity producer, String memberId, int generation) {
    return producer != null && memberId.isEmpty() && generation < 0;
  }

  /// Fencing: while the group has members, only a member of the current generation may commit.
  /// During the join phase that is still the previous generation. After it, it is the new one,
  /// whose members have no assignment yet.
  private ErrorCode refusal(StoredGroups groups) {
    ConsumerGroup consumer = groups.consumer(groupId);
    if (!consumer.members().isEmpty()) {
      return refusal(consumer);
    }
    if (groups.streams(groupId) instanceof StreamsGroup streams && !streams.members().isEmpty()) {
      return refusal(streams);
    }
    ClassicGroup group = groups.group(groupId);
    if (group == null || group.members().isEmpty()) {
      return generation < 0 ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID;
    }
    if (group.member(memberId) == null) {
      return ErrorCode.UNKNOWN_MEMBER_ID;
    }
    if (generation != group.generation()) {
      return ErrorCode.ILLEGAL_GENERATION;
    }
    // Producers treat REBALANCE_IN_PROGRESS as fatal. The next owner waits for their offsets.
    return group.unassigned() && producer == null
        ? ErrorCode.REBALANCE_IN_PROGRESS
        : ErrorCode.NONE;
  }

  private ErrorCode refusal(StreamsGroup group) {
    if (!group.members().containsKey(memberId)) {
      return ErrorCode.UNKNOWN_MEMBER_ID;
    }
    return offsets.stream()
            .allMatch(each -> group.mayCommit(memberId, generation, each.topic(), each.partition()))
        ? ErrorCode.NONE
        : ErrorCode.STALE_MEMBER_EPOCH;
  }

  /// Fencing by member epoch: a member that missed an epoch bump may still commit partitions that
  /// it has owned all along (KIP-1251).
  private ErrorCode refusal(ConsumerGroup group) {
    ConsumerGroupMember member = group.members().get(memberId);
    if (member == null) {
      return ErrorCode.UNKNOWN_MEMBER_ID;
    }
    for (GroupEvent.OffsetStored each : offsets) {
      PartitionId partition = new PartitionId(each.offset().topicId(), each.partition());
      if (!group.mayCommit(memberId, generation, partition)) {
        return member.isClassic() ? ErrorCode.ILLEGAL_GENERATION : ErrorCode.STALE_MEMBER_EPOCH;
      }
    }
    return ErrorCode.NONE;
  }
}
