package barnabas.admin.offsets;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.client.Admin;
import barnabas.client.GroupAdmin.Leaver;
import barnabas.client.Reply;
import barnabas.client.ShareAdmin;
import barnabas.wire.ErrorCode;
import barnabas.wire.ListGroupsResponse.ListedGroup;
import barnabas.wire.ShareGroupDescribeResponse;
import barnabas.wire.ShareGroupHeartbeatResponse;
import barnabas.wire.StreamsGroupHeartbeatResponse;
import java.util.List;
import java.util.function.BiConsumer;

/// Removes members from groups of any type. A member that is still running joins again.
///
/// @param reason for the broker's log
public record Eviction(BlockingAdmin admin, String reason) {
  private static final List<ErrorCode> HAS_LEFT =
      List.of(
          ErrorCode.UNKNOWN_MEMBER_ID, ErrorCode.FENCED_INSTANCE_ID, ErrorCode.GROUP_ID_NOT_FOUND);

  public void ofAll(ListedGroup group) {
    of(group, members(group));
  }

  /// A member that has left meanwhile counts as removed.
  public void of(ListedGroup group, List<Leaver> members) {
    String id = group.groupId();
    if (Lookups.isQueue(group)) {
      for (Leaver each : members) {
        remove(
            ShareGroupHeartbeatResponse.DEFAULT,
            (one, reply) -> one.groups().removeShareMember(id, each.memberId(), reply));
      }
    } else if (group.groupType().equalsIgnoreCase("streams")) {
      for (Leaver each : members) {
        remove(
            StreamsGroupHeartbeatResponse.DEFAULT,
            (one, reply) -> one.groups().removeStreamsMember(id, each.memberId(), reply));
      }
    } else if (!members.isEmpty()) {
      remove(members, (one, reply) -> one.groups().removeMembers(id, members, reason, reply));
    }
  }

  private <R> void remove(R ifLeft, BiConsumer<Admin, Reply<R>> request) {
    admin.apply(BlockingAdmin.unless(HAS_LEFT, ifLeft, request));
  }

  private List<Leaver> members(ListedGroup group) {
    if (!Lookups.isQueue(group)) {
      return GroupDescription.of(admin, group.groupId()).members().stream()
          .map(each -> new Leaver(each.id(), each.instance()))
          .toList();
    }
    return admin
        .askUnless(
            HAS_LEFT,
            ShareGroupDescribeResponse.DescribedGroup.DEFAULT,
            (one, reply) -> new ShareAdmin(one).describe(group.groupId(), reply))
        .members()
        .stream()
        .map(each -> new Leaver(each.memberId(), null))
        .toList();
  }
}
