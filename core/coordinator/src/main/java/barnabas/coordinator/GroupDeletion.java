package barnabas.coordinator;

import barnabas.coordinator.engine.Decision;
import barnabas.coordinator.membership.CoordinatorContext;
import barnabas.coordinator.state.GroupEvent;
import barnabas.coordinator.state.GroupIds;
import barnabas.coordinator.state.GroupState;
import barnabas.coordinator.state.RemoveStored;
import barnabas.coordinator.state.StoredGroups;
import barnabas.coordinator.state.StoredOffsets;
import barnabas.wire.ErrorCode;
import barnabas.wire.OffsetDeleteRequest;
import barnabas.wire.OffsetDeleteRequest.OffsetDeleteRequestTopic;
import barnabas.wire.OffsetDeleteResponse;
import barnabas.wire.OffsetDeleteResponse.OffsetDeleteResponsePartition;
import barnabas.wire.OffsetDeleteResponse.OffsetDeleteResponseTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/// Deletes groups, and the offsets of groups and of deleted topics. Owned by the coordinator's
/// loop.
record GroupDeletion(CoordinatorContext context, GroupDirectory groups) {
  /// Offsets removed in one batch: far below the largest batch, even with the longest names.
  private static final int BATCH_OFFSETS_MAX = 500;

  /// Removes a group without members, and its offsets.
  void group(String groupId, Consumer<ErrorCode> answer) {
    GroupState state = groups.state(groupId);
    ErrorCode refusal =
        switch (state) {
          case DEAD -> ErrorCode.GROUP_ID_NOT_FOUND;
          case EMPTY -> ErrorCode.NONE;
          case PREPARING_REBALANCE,
              COMPLETING_REBALANCE,
              NOT_READY,
              ASSIGNING,
              RECONCILING,
              STABLE ->
              ErrorCode.NON_EMPTY_GROUP;
        };
    if (refusal != ErrorCode.NONE) {
      context.answer(answer, refusal, code -> code);
      return;
    }
    StoredOffsets offsets = context.stored().offsets(groupId);
    offsets(offsets.removals(groupId, offsets.topics()), removed -> {});
    offsets(List.copyOf(context.stored().pending().of(groupId)), removed -> {});
    context.submit(
        stored -> decide(stored, groupId),
        code -> {
          if (code == ErrorCode.NONE) {
            context.history().remove(groupId);
          }
          answer.accept(code);
        },
        answer);
  }

  private static Decision<GroupEvent, ErrorCode> decide(StoredGroups stored, String groupId) {
    return stored.hasMembers(groupId)
        ? Decision.answer(ErrorCode.NON_EMPTY_GROUP)
        : Decision.of(stored.removals(groupId), ErrorCode.NONE);
  }

  /// Removes all offsets of a deleted topic.
  void topic(String topic) {
    List<RemoveStored.Key> removals = new ArrayList<>();
    for (String groupId : context.stored().groupIds()) {
      removals.addAll(context.stored().offsets(groupId).removals(groupId, List.of(topic)));
    }
    context.stored().pending().all().stream()
        .filter(key -> key.topic().equals(topic))
        .forEach(removals::add);
    offsets(removals, removed -> {});
  }

  /// Removes offsets for an administrator (KIP-496), but none of a topic that the group subscribes
  /// to.
  void offsets(OffsetDeleteRequest request, Consumer<OffsetDeleteResponse> answer) {
    String groupId = request.groupId();
    if (!GroupIds.isValid(groupId)) {
      context.answer(answer, refused(ErrorCode.INVALID_GROUP_ID), GroupDeletion::refused);
      return;
    }
    GroupState state = groups.state(groupId);
    boolean hasMembers = state != GroupState.EMPTY && state != GroupState.DEAD;
    if (state == GroupState.DEAD || groups.isShare(groupId)) {
      context.answer(answer, refused(ErrorCode.GROUP_ID_NOT_FOUND), GroupDeletion::refused);
      return;
    }
    if (hasMembers && !groups.hasKnownSubscriptions(groupId)) {
      context.answer(answer, refused(ErrorCode.NON_EMPTY_GROUP), GroupDeletion::refused);
      return;
    }
    Predicate<String> read = groups.subscribedTopics(groupId);
    List<RemoveStored.Key> removals = new ArrayList<>();

    for (OffsetDeleteRequestTopic topic : request.topics()) {
      for (var partition : topic.partitions()) {
        boolean present =
            context.stored().hasOffset(groupId, topic.name(), partition.partitionIndex());
        if (present && !read.test(topic.name())) {
          removals.add(new RemoveStored.Offset(groupId, topic.name(), partition.partitionIndex()));
        }
      }
    }
    Function<String, ErrorCode> outcomes =
        topic -> read.test(topic) ? ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC : ErrorCode.NONE;
    offsets(
        removals,
        outcome ->
            answer.accept(
                outcome == ErrorCode.NONE ? response(request, outcomes) : refused(outcome)));
  }

  static OffsetDeleteResponse refused(ErrorCode code) {
    return OffsetDeleteResponse.DEFAULT.withErrorCode(code.code());
  }

  /// Removes offsets in batches that fit into the log. The outcome is that of the last batch.
  private void offsets(List<RemoveStored.Key> removals, Consumer<ErrorCode> outcome) {
    int from = 0;
    while (removals.size() - from > BATCH_OFFSETS_MAX) {
      List<RemoveStored.Key> batch = removals.subList(from, from + BATCH_OFFSETS_MAX);
      context.submit(new RemoveStored(batch), _ -> {}, _ -> {});
      from += BATCH_OFFSETS_MAX;
    }
    context.submit(
        new RemoveStored(removals.subList(from, removals.size())),
        _ -> outcome.accept(ErrorCode.NONE),
        outcome);
  }

  private static OffsetDeleteResponse response(
      OffsetDeleteRequest request, Function<String, ErrorCode> outcomes) {
    return OffsetDeleteResponse.DEFAULT.withTopics(
        request.topics().stream()
            .map(
                topic ->
                    new OffsetDeleteResponseTopic(
                        topic.name(), partitions(topic, outcomes.apply(topic.name()))))
            .toList());
  }

  private static List<OffsetDeleteResponsePartition> partitions(
      OffsetDeleteRequestTopic topic, ErrorCode outcome) {
    return topic.partitions().stream()
        .map(
            partition ->
                new OffsetDeleteResponsePartition(partition.partitionIndex(), outcome.code()))
        .toList();
  }
}
