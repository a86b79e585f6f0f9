package barnabas.coordinator;

import barnabas.coordinator.engine.Decision;
import barnabas.coordinator.engine.ProducerIdentity;
import barnabas.coordinator.state.ClassicGroup;
import barnabas.coordinator.state.ConsumerGroup;
import barnabas.coordinator.state.ConsumerGroupMember;
import barnabas.coordinator.state.GroupCommand;
import barnabas.coordinator.state.GroupEvent;
import barnabas.coordinator.state.StoredGroups;
import barnabas.metadata.image.PartitionId;
import barnabas.wire.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Commits offsets for a member of a generation, or, with generation −1, for nobody in particular.
/// The answer is NONE, or why they are not committed.
///
/// @param generation the member's epoch in a group of the consumer protocol
/// @param producer whose open transaction the offsets belong to; null if they count at once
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

  /// Producers from before KIP-447 name no member, and commit whoever the group's members are.
  static boolean isFencedByProducerOnly(
      @Nullable ProducerIdentity producer, String memberId, int generation) {
    return producer != null && memberId.isEmpty() && generation < 0;
  }

  /// Fences: only a member of the generation in force commits, and nobody else while there are
  /// members. While members join, the generation in force is still the last one; once they have
  /// joined, it is the new one, for which nobody has read anything yet.
  private ErrorCode refusal(StoredGroups groups) {
    ConsumerGroup consumer = groups.consumer(groupId);
    if (!consumer.members().isEmpty()) {
      return refusal(consumer);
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
    // Producers take REBALANCE_IN_PROGRESS for fatal. The next reader waits for their offsets.
    return group.unassigned() && producer == null
        ? ErrorCode.REBALANCE_IN_PROGRESS
        : ErrorCode.NONE;
  }

  /// The same where members have epochs of their own: who missed a change of its epoch may still
  /// commit what it has read all along (KIP-1251).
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
