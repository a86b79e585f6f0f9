package barnabas.coordinator;

import barnabas.coordinator.membership.CoordinatorContext;
import barnabas.coordinator.schema.StreamsMemberValue;
import barnabas.coordinator.state.CommittedOffset;
import barnabas.coordinator.state.ConsumerGroup;
import barnabas.coordinator.state.StoredOffsets;
import barnabas.coordinator.state.StreamsGroup;
import barnabas.wire.ErrorCode;
import barnabas.wire.OffsetFetchRequest.OffsetFetchRequestGroup;
import barnabas.wire.OffsetFetchRequest.OffsetFetchRequestTopics;
import barnabas.wire.OffsetFetchResponse.OffsetFetchResponseGroup;
import barnabas.wire.OffsetFetchResponse.OffsetFetchResponsePartitions;
import barnabas.wire.OffsetFetchResponse.OffsetFetchResponseTopics;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Handles OffsetFetch. The response waits until its offsets are committed to the log. Owned by the
/// coordinator's loop.
record OffsetFetch(CoordinatorContext context) {
  private static final long NOTHING_COMMITTED = -1;

  /// Returns the offsets of one group: of the partitions asked for, or all.
  ///
  /// @param stable whether to reject an offset that an open transaction may change (KIP-447)
  void fetch(
      OffsetFetchRequestGroup request, boolean stable, Consumer<OffsetFetchResponseGroup> answer) {
    ErrorCode refusal = refusal(request);
    if (refusal != ErrorCode.NONE) {
      context.answer(answer, refused(request, refusal), code -> refused(request, code));
      return;
    }
    StoredOffsets offsets = context.stored().offsets(request.groupId());
    List<OffsetFetchRequestTopics> asked = request.topics();
    List<OffsetFetchResponseTopics> topics =
        asked == null
            ? offsets.topics().stream()
                .map(topic -> all(offsets, topic))
                .filter(topic -> !topic.partitions().isEmpty())
                .toList()
            : asked.stream().map(topic -> some(offsets, topic)).toList();
    if (stable) {
      topics = topics.stream().map(topic -> stable(request.groupId(), topic)).toList();
    }
    OffsetFetchResponseGroup response =
        OffsetFetchResponseGroup.DEFAULT.withGroupId(request.groupId()).withTopics(topics);
    context.answer(answer, response, code -> refused(request, code));
  }

  private OffsetFetchResponseTopics stable(String groupId, OffsetFetchResponseTopics topic) {
    List<OffsetFetchResponsePartitions> partitions = new ArrayList<>();
    for (OffsetFetchResponsePartitions partition : topic.partitions()) {
      int index = partition.partitionIndex();
      partitions.add(
          context.stored().pending().contains(groupId, topic.name(), index)
              ? response(index, null).withErrorCode(ErrorCode.UNSTABLE_OFFSET_COMMIT.code())
              : partition);
    }
    return topic.withPartitions(partitions);
  }

  /// Validates the member id and epoch of a request, in groups of the consumer and streams
  /// protocols.
  private ErrorCode refusal(OffsetFetchRequestGroup request) {
    ConsumerGroup group = context.stored().consumer(request.groupId());
    String memberId = request.memberId();
    if (memberId != null
        && context.stored().streams(request.groupId()) instanceof StreamsGroup streams) {
      if (!(streams.members().get(memberId) instanceof StreamsMemberValue member)) {
        return ErrorCode.UNKNOWN_MEMBER_ID;
      }
      return member.epoch() == request.memberEpoch()
          ? ErrorCode.NONE
          : ErrorCode.STALE_MEMBER_EPOCH;
    }
    if (group.isNothing() || memberId == null) {
      return ErrorCode.NONE;
    }
    if (!group.members().containsKey(memberId)) {
      return ErrorCode.UNKNOWN_MEMBER_ID;
    }
    return group.currentAssignment(memberId).epoch() == request.memberEpoch()
        ? ErrorCode.NONE
        : ErrorCode.STALE_MEMBER_EPOCH;
  }

  static OffsetFetchResponseGroup refused(OffsetFetchRequestGroup request, ErrorCode code) {
    return OffsetFetchResponseGroup.DEFAULT
        .withGroupId(request.groupId())
        .withErrorCode(code.code());
  }

  private OffsetFetchResponseTopics all(StoredOffsets offsets, String topic) {
    List<OffsetFetchResponsePartitions> partitions = new ArrayList<>();
    Uuid id = Uuid.ZERO;
    for (var each : offsets.partitions(topic).entrySet()) {
      if (!context.topics().isDeleted(each.getValue().topicId())) {
        partitions.add(response(each.getKey(), each.getValue()));
        id = each.getValue().topicId();
      }
    }
    return new OffsetFetchResponseTopics(topic, id, partitions);
  }

  private OffsetFetchResponseTopics some(StoredOffsets offsets, OffsetFetchRequestTopics topic) {
    return new OffsetFetchResponseTopics(
        topic.name(),
        topic.topicId(),
        topic.partitionIndexes().stream()
            .map(index -> response(index, meant(offsets, topic, index)))
            .toList());
  }

  /// The offset of a partition, unless its topic is deleted, or is another of the same name.
  private @Nullable CommittedOffset meant(
      StoredOffsets offsets, OffsetFetchRequestTopics topic, int partition) {
    CommittedOffset offset = offsets.offset(topic.name(), partition);
    if (offset == null || context.topics().isDeleted(offset.topicId())) {
      return null;
    }
    boolean other =
        !offset.topicId().isZero()
            && !topic.topicId().isZero()
            && !offset.topicId().equals(topic.topicId());
    return other ? null : offset;
  }

  private static OffsetFetchResponsePartitions response(
      int partition, @Nullable CommittedOffset offset) {
    OffsetFetchResponsePartitions response =
        OffsetFetchResponsePartitions.DEFAULT.withPartitionIndex(partition);
    return offset == null
        ? response.withCommittedOffset(NOTHING_COMMITTED).withMetadata("")
        : response
            .withCommittedOffset(offset.offset())
            .withCommittedLeaderEpoch(offset.leaderEpoch())
            .withMetadata(offset.metadata());
  }
}
