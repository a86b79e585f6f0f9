package barnabas.client;

import barnabas.wire.ConsumerGroupDescribeRequest;
import barnabas.wire.ConsumerGroupDescribeResponse;
import barnabas.wire.DeleteGroupsRequest;
import barnabas.wire.DeleteGroupsResponse;
import barnabas.wire.DescribeGroupsRequest;
import barnabas.wire.DescribeGroupsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.LeaveGroupRequest;
import barnabas.wire.LeaveGroupResponse;
import barnabas.wire.ListGroupsRequest;
import barnabas.wire.ListGroupsResponse;
import barnabas.wire.OffsetDeleteRequest;
import barnabas.wire.OffsetDeleteResponse;
import barnabas.wire.RebalanceTag;
import barnabas.wire.ResponseMessage;
import barnabas.wire.ShareGroupHeartbeatRequest;
import barnabas.wire.ShareGroupHeartbeatResponse;
import barnabas.wire.StreamsGroupDescribeRequest;
import barnabas.wire.StreamsGroupDescribeResponse;
import barnabas.wire.StreamsGroupHeartbeatRequest;
import barnabas.wire.StreamsGroupHeartbeatResponse;
import barnabas.wire.Uuid;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Admin operations on groups and their offsets. Owned by the admin's loop.
public final class GroupAdmin {

  /// From version 6 on, an unknown group is an error.
  private static final int DESCRIBE_HIGHEST = 5;

  /// The first version that takes several members, and static ones by their instance.
  private static final int REMOVE_LOWEST = 3;

  private static final int LEAVING_EPOCH = -1;

  private final Admin admin;

  GroupAdmin(Admin admin) {
    this.admin = admin;
  }

  /// All groups of all brokers. It lacks those whose coordinator is offline, or is just changing.
  public void list(Reply<List<ListGroupsResponse.ListedGroup>> outcome) {
    admin.everywhere(
        admin.call(ListGroupsRequest.DEFAULT, ListGroupsResponse.class),
        ListGroupsResponse::groups,
        outcome);
  }

  /// As [#list], but waits for such coordinators, and fails instead of lacking a group.
  public void listComplete(Reply<List<ListGroupsResponse.ListedGroup>> outcome) {
    new CoordinatorListing(admin, "__consumer_offsets").complete(this::list, outcome);
  }

  /// Describes a group's state and members. An unknown group is `Dead`.
  public void describe(String group, Reply<DescribeGroupsResponse.DescribedGroup> outcome) {
    DescribeGroupsRequest request =
        RebalanceTag.asking(DescribeGroupsRequest.DEFAULT.withGroups(List.of(group)));
    at(
        group,
        admin.call(request, DescribeGroupsResponse.class).upTo(DESCRIBE_HIGHEST),
        new Admin.Part<>(
            DescribeGroupsResponse::groups,
            DescribeGroupsResponse.DescribedGroup::errorCode,
            DescribeGroupsResponse.DescribedGroup::errorMessage),
        outcome);
  }

  /// The state and members of a group of the consumer protocol (KIP-848).
  public void describeConsumers(
      String group, Reply<ConsumerGroupDescribeResponse.DescribedGroup> outcome) {
    ConsumerGroupDescribeRequest request =
        RebalanceTag.asking(ConsumerGroupDescribeRequest.DEFAULT.withGroupIds(List.of(group)));
    at(
        group,
        admin.call(request, ConsumerGroupDescribeResponse.class),
        new Admin.Part<>(
            ConsumerGroupDescribeResponse::groups,
            ConsumerGroupDescribeResponse.DescribedGroup::errorCode,
            ConsumerGroupDescribeResponse.DescribedGroup::errorMessage),
        outcome);
  }

  /// The state, topology and members of a streams group (KIP-1071).
  public void describeStreams(
      String group, Reply<StreamsGroupDescribeResponse.DescribedGroup> outcome) {
    StreamsGroupDescribeRequest request =
        StreamsGroupDescribeRequest.DEFAULT.withGroupIds(List.of(group));
    at(
        group,
        admin.call(request, StreamsGroupDescribeResponse.class),
        new Admin.Part<>(
            StreamsGroupDescribeResponse::groups,
            StreamsGroupDescribeResponse.DescribedGroup::errorCode,
            StreamsGroupDescribeResponse.DescribedGroup::errorMessage),
        outcome);
  }

  /// Parses a classic member's assignment.
  ///
  /// @throws barnabas.wire.MalformedMessageException if it is not a consumer's assignment
  public static SortedSet<TopicPartition> assignment(
      DescribeGroupsResponse.DescribedGroupMember member) {
    return member.memberAssignment().hasRemaining()
        ? LeaderAssignment.assigned(member.memberAssignment())
        : new TreeSet<>();
  }

  /// Fetches a group's committed offsets.
  public void committed(String group, Reply<SortedMap<TopicPartition, CommittedOffset>> outcome) {
    new GroupOffsets(admin.cluster(), coordinator(group)).fetchAll(outcome);
  }

  /// Sets the offsets of a group that has no members.
  public void commit(
      String group, Map<TopicPartition, CommittedOffset> offsets, Reply<String> outcome) {
    new GroupOffsets(admin.cluster(), coordinator(group))
        .commit(
            GroupOffsets.Member.NOBODY,
            offsets,
            _ -> Uuid.ZERO,
            outcome.<GroupOffsets.Member>after(_ -> outcome.answered(group)));
  }

  /// Deletes a group's offsets for topics that none of its members subscribes to.
  public void deleteOffsets(
      String group, Collection<TopicPartition> partitions, Reply<String> outcome) {
    var topics =
        ByTopic.of(
            partitions,
            one -> new OffsetDeleteRequest.OffsetDeleteRequestPartition(one.partition()),
            OffsetDeleteRequest.OffsetDeleteRequestTopic::new);
    at(
        group,
        admin.call(new OffsetDeleteRequest(group, topics), OffsetDeleteResponse.class),
        Admin.Part.whole(),
        outcome.after(_ -> outcome.answered(group)));
  }

  /// Removes members from a group; a member that is still running rejoins.
  ///
  /// @param members each by its member id, or by its `group.instance.id` if it is static
  /// @param reason for the broker's log
  public void removeMembers(
      String group, List<Leaver> members, String reason, Reply<List<Leaver>> outcome) {
    var leaving =
        members.stream()
            .map(
                one ->
                    new LeaveGroupRequest.MemberIdentity(one.memberId(), one.instanceId(), reason))
            .toList();
    LeaveGroupRequest request = LeaveGroupRequest.DEFAULT.withGroupId(group).withMembers(leaving);

    at(
        group,
        admin.call(request, LeaveGroupResponse.class).from(REMOVE_LOWEST),
        Admin.Part.whole(),
        outcome.after(_ -> outcome.answered(members)));
  }

  /// Removes a member of a streams group, in its name. LeaveGroup does not apply to those.
  public void removeStreamsMember(
      String group, String memberId, Reply<StreamsGroupHeartbeatResponse> outcome) {
    var request =
        StreamsGroupHeartbeatRequest.DEFAULT
            .withGroupId(group)
            .withMemberId(memberId)
            .withMemberEpoch(LEAVING_EPOCH);
    at(
        group,
        admin.call(request, StreamsGroupHeartbeatResponse.class),
        Admin.Part.whole(StreamsGroupHeartbeatResponse::errorMessage),
        outcome);
  }

  /// The same for a share group.
  public void removeShareMember(
      String group, String memberId, Reply<ShareGroupHeartbeatResponse> outcome) {
    var request = new ShareGroupHeartbeatRequest(group, memberId, LEAVING_EPOCH, null, null);
    at(
        group,
        admin.call(request, ShareGroupHeartbeatResponse.class),
        Admin.Part.whole(ShareGroupHeartbeatResponse::errorMessage),
        outcome);
  }

  /// Whether a listed group has members. Old brokers list no state.
  public static boolean hasMembers(ListGroupsResponse.ListedGroup group) {
    return !group.groupState().matches("Empty|Dead|");
  }

  /// A member to remove.
  ///
  /// @param memberId empty for a static member that is identified by its instance id alone
  public record Leaver(String memberId, @Nullable String instanceId) {}

  /// Removes a group without members, with its offsets.
  public void delete(String group, Reply<String> outcome) {
    DeleteGroupsRequest request = DeleteGroupsRequest.DEFAULT.withGroupsNames(List.of(group));
    at(
        group,
        admin.call(request, DeleteGroupsResponse.class),
        new Admin.Part<>(
            DeleteGroupsResponse::results,
            DeleteGroupsResponse.DeletableGroupResult::errorCode,
            _ -> null),
        outcome.after(_ -> outcome.answered(group)));
  }

  /// Sends a request to the group's coordinator until it succeeds or fails with a non-retriable
  /// error.
  <R extends ResponseMessage, P> void at(
      String group, Call<R> call, Admin.Part<R, P> part, Reply<P> outcome) {
    CoordinatorLink coordinator = coordinator(group);
    Retrying.<P>until(
        admin.cluster(),
        reply -> {
          Reply<P> noticed =
              Reply.of(
                  reply::answered,
                  (code, message) -> {
                    coordinator.forgetIfWrong(code);
                    reply.failed(code, message);
                  });
          coordinator.send(
              call,
              _ -> ErrorCode.NONE,
              noticed.<R>after(response -> part.deliver(response, noticed, outcome::failed)));
        },
        outcome);
  }

  private CoordinatorLink coordinator(String group) {
    return new CoordinatorLink(admin.cluster(), group);
  }
}
