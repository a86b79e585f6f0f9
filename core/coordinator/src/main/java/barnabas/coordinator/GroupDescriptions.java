package barnabas.coordinator;

import barnabas.coordinator.classic.ClassicGroups;
import barnabas.coordinator.classic.LiveGroup;
import barnabas.coordinator.classic.LiveMember;
import barnabas.coordinator.membership.CoordinatorContext;
import barnabas.coordinator.state.ClassicGroup;
import barnabas.coordinator.state.ClassicGroupMember;
import barnabas.coordinator.state.GroupState;
import barnabas.wire.DescribeGroupsResponse.DescribedGroup;
import barnabas.wire.DescribeGroupsResponse.DescribedGroupMember;
import barnabas.wire.ErrorCode;
import barnabas.wire.ListGroupsRequest;
import barnabas.wire.ListGroupsResponse;
import barnabas.wire.ListGroupsResponse.ListedGroup;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Handles ListGroups and DescribeGroups. Owned by the coordinator's loop.
record GroupDescriptions(
    CoordinatorContext context, GroupDirectory groups, ClassicGroups classicGroups) {
  private static final int FIRST_WITH_NOT_FOUND = 6;

  /// The groups of the states and types asked for; no filter lets all of them pass.
  void list(ListGroupsRequest request, Consumer<ListGroupsResponse> answer) {
    List<ListedGroup> listed = new ArrayList<>();
    for (String groupId : groups.groupIds()) {
      GroupState state = groups.state(groupId);
      String type = groups.type(groupId);
      if (passes(request.statesFilter(), state.kafkaName) && passes(request.typesFilter(), type)) {
        listed.add(
            ListedGroup.DEFAULT
                .withGroupId(groupId)
                .withProtocolType(protocolType(groupId))
                .withGroupState(state.kafkaName)
                .withGroupType(type));
      }
    }
    context.answer(
        answer, ListGroupsResponse.DEFAULT.withGroups(listed), GroupDescriptions::refused);
  }

  static ListGroupsResponse refused(ErrorCode code) {
    return ListGroupsResponse.DEFAULT.withErrorCode(code.code());
  }

  private static boolean passes(List<String> filter, String word) {
    return filter.isEmpty() || filter.stream().anyMatch(word::equalsIgnoreCase);
  }

  private String protocolType(String groupId) {
    if (!groups.type(groupId).equals(GroupDirectory.CLASSIC)) {
      return groups.type(groupId);
    }
    LiveGroup live = classicGroups.group(groupId);
    ClassicGroup stored = context.stored().group(groupId);
    if (live != null) {
      return live.protocolType;
    }
    return stored == null ? "" : stored.protocolType();
  }

  /// Describes one group. An unknown group is Dead and, from version 6 on, also an error
  /// (KIP-1043).
  void describe(String groupId, short version, Consumer<DescribedGroup> answer) {
    context.answer(answer, described(groupId, version), code -> refused(groupId, code));
  }

  static DescribedGroup refused(String groupId, ErrorCode code) {
    return DescribedGroup.DEFAULT.withGroupId(groupId).withErrorCode(code.code());
  }

  private DescribedGroup described(String groupId, short version) {
    if (!groups.type(groupId).equals(GroupDirectory.CLASSIC)) {
      return absent(groupId, version, "Group " + groupId + " is not a classic group.");
    }
    GroupState state = groups.state(groupId);
    DescribedGroup group =
        DescribedGroup.DEFAULT.withGroupId(groupId).withGroupState(state.kafkaName);
    return switch (state) {
      case DEAD -> absent(groupId, version, "Group " + groupId + " not found.");
      case EMPTY -> group.withProtocolType(protocolType(groupId));
      case PREPARING_REBALANCE, COMPLETING_REBALANCE, NOT_READY, ASSIGNING, RECONCILING ->
          group.withProtocolType(protocolType(groupId)).withMembers(members(groupId, false));
      case STABLE -> stable(group, context.stored().group(groupId));
    };
  }

  private static DescribedGroup absent(String groupId, short version, String message) {
    DescribedGroup group =
        DescribedGroup.DEFAULT.withGroupId(groupId).withGroupState(GroupState.DEAD.kafkaName);
    return version < FIRST_WITH_NOT_FOUND
        ? group
        : group.withErrorCode(ErrorCode.GROUP_ID_NOT_FOUND.code()).withErrorMessage(message);
  }

  private DescribedGroup stable(DescribedGroup group, @Nullable ClassicGroup stored) {
    String protocol = stored == null ? null : stored.protocol();
    return group
        .withProtocolType(protocolType(group.groupId()))
        .withProtocolData(protocol == null ? "" : protocol)
        .withMembers(members(group.groupId(), true));
  }

  /// The members with their latest assignments.
  ///
  /// @param settled whether to include their subscription metadata
  private List<DescribedGroupMember> members(String groupId, boolean settled) {
    LiveGroup live = classicGroups.group(groupId);
    ClassicGroup stored = context.stored().group(groupId);
    if (live == null) {
      return List.of();
    }
    return live.members().stream()
        .map(member -> member(member, stored == null ? null : stored.member(member.id), settled))
        .toList();
  }

  private static DescribedGroupMember member(
      LiveMember member, @Nullable ClassicGroupMember stored, boolean settled) {
    ByteBuffer said = stored == null || !settled ? ClassicGroup.NOTHING : stored.subscription();
    ByteBuffer assigned = stored == null ? ClassicGroup.NOTHING : stored.assignment();
    return DescribedGroupMember.DEFAULT
        .withMemberId(member.id)
        .withGroupInstanceId(member.instanceId)
        .withClientId(member.client.id())
        .withClientHost(member.client.host())
        .withMemberMetadata(said.duplicate())
        .withMemberAssignment(assigned.duplicate());
  }
}
