package barnabas.coordinator.streams;

import barnabas.coordinator.membership.ClientIdentity;
import barnabas.coordinator.schema.StreamsMemberValue;
import barnabas.coordinator.schema.StreamsMemberValue.Task;
import barnabas.coordinator.state.GroupIds;
import barnabas.coordinator.state.StreamsGroup;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.wire.StreamsGroupHeartbeatRequest;
import barnabas.wire.StreamsGroupHeartbeatRequest.Endpoint;
import barnabas.wire.StreamsGroupHeartbeatRequest.KeyValue;
import barnabas.wire.StreamsGroupHeartbeatRequest.Topology;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Validates heartbeats, by themselves and against their group.
final class StreamsRequests {
  static final int JOINS = 0;
  static final int LEAVES_TEMPORARILY = -2;

  private StreamsRequests() {}

  /// Why no group would accept the request; null if it is well-formed.
  static @Nullable Refusal malformed(StreamsGroupHeartbeatRequest request) {
    String fault = fault(request);
    if (fault != null) {
      return new Refusal(ErrorCode.INVALID_REQUEST, fault);
    }
    return request.topology() instanceof Topology topology ? TopologyRules.refusal(topology) : null;
  }

  private static @Nullable String fault(StreamsGroupHeartbeatRequest request) {
    Set<Task> owned = Tasks.owned(request);
    if (!GroupIds.isValidMemberId(request.memberId())) {
      return "MemberId can't be empty, or longer than "
          + GroupIds.MEMBER_ID_CHARACTERS_MAX
          + " characters.";
    } else if (request.groupId().isBlank() || !GroupIds.isValid(request.groupId())) {
      return "GroupId can't be empty.";
    } else if (request.instanceId() instanceof String instance && instance.isBlank()) {
      return "InstanceId can't be empty.";
    } else if (request.rackId() instanceof String rack && rack.isBlank()) {
      return "RackId can't be empty.";
    } else if (request.memberEpoch() < LEAVES_TEMPORARILY) {
      return "MemberEpoch is invalid.";
    } else if (request.memberEpoch() == LEAVES_TEMPORARILY && request.instanceId() == null) {
      return "InstanceId can't be null.";
    } else if ((owned == null) != (request.standbyTasks() == null)
        || (owned == null) != (request.warmupTasks() == null)) {
      return "ActiveTasks, StandbyTasks and WarmupTasks must be set together.";
    } else if (request.memberEpoch() != JOINS) {
      return request.topology() == null ? null : "Topology can only be set when joining.";
    } else if (request.rebalanceTimeoutMs() < 0 || request.topology() == null) {
      return "RebalanceTimeoutMs and Topology must be set when joining.";
    }
    return owned != null && owned.isEmpty() ? null : "The task lists must be empty when joining.";
  }

  /// Why the member may not join; null if it may.
  static @Nullable Refusal ofJoin(
      StreamsGroupHeartbeatRequest request, StreamsGroup group, int membersMax) {
    String formerId = formerId(request, group);
    StreamsMemberValue former = group.members().get(formerId);
    if (former == null && group.members().size() >= membersMax) {
      return new Refusal(
          ErrorCode.GROUP_MAX_SIZE_REACHED,
          "The streams group has reached its limit of " + membersMax + " members.");
    }
    if (former != null
        && !formerId.equals(request.memberId())
        && (former.epoch() != LEAVES_TEMPORARILY
            || group.members().containsKey(request.memberId()))) {
      return new Refusal(
          ErrorCode.UNRELEASED_INSTANCE_ID, "Member " + formerId + " still has this instance id.");
    }
    boolean differs =
        !isAlone(request, group)
            && request.topology() instanceof Topology topology
            && topology.epoch() >= group.topology().epoch()
            && !TopologyRules.same(topology, group.topology());
    return differs
        ? new Refusal(
            ErrorCode.INVALID_REQUEST,
            "The group's members have another topology. Stop them all before you change it.")
        : null;
  }

  /// Whether the group has no other member than the one that joins, or that it replaces.
  static boolean isAlone(StreamsGroupHeartbeatRequest request, StreamsGroup group) {
    return group.members().size()
        == (group.members().containsKey(formerId(request, group)) ? 1 : 0);
  }

  /// The id under which the group may know the sender: that of its instance, or else its own.
  static String formerId(StreamsGroupHeartbeatRequest request, StreamsGroup group) {
    return request.instanceId() instanceof String instance
            && group.memberOf(instance) instanceof String id
        ? id
        : request.memberId();
  }

  /// Why the sender is not a member with this epoch; null if it is one.
  static @Nullable Refusal ofMember(StreamsGroupHeartbeatRequest request, StreamsGroup group) {
    if (!formerId(request, group).equals(request.memberId())) {
      return new Refusal(ErrorCode.FENCED_INSTANCE_ID, "Another member has this instance id.");
    }
    StreamsMemberValue member = group.members().get(request.memberId());
    if (member == null
        || (request.instanceId() instanceof String id && !id.equals(member.instanceId()))) {
      return new Refusal(ErrorCode.UNKNOWN_MEMBER_ID, "The group has no such member.");
    }
    int epoch = request.memberEpoch();
    if (epoch < JOINS || epoch == member.epoch()) {
      return null;
    }
    Set<Task> held = new HashSet<>();
    member.held().forEach(each -> held.add(each.task().withStandby(false)));
    Set<Task> owned = Tasks.owned(request);
    boolean missedResponse =
        epoch == member.previousEpoch()
            && owned != null
            && owned.stream().allMatch(task -> held.contains(task.withStandby(false)));
    return missedResponse
        ? null
        : new Refusal(
            ErrorCode.FENCED_MEMBER_EPOCH,
            "The member has epoch %d, and its coordinator expects %d. It must join again."
                .formatted(epoch, member.epoch()));
  }

  /// The member with the fields that the request sets.
  static StreamsMemberValue updated(
      StreamsMemberValue member, StreamsGroupHeartbeatRequest request, ClientIdentity client) {
    StreamsMemberValue next = member.withClientId(client.id()).withClientHost(client.host());
    if (request.topology() instanceof Topology topology) {
      next =
          next.withTopologyEpoch(topology.epoch())
              .withInstanceId(request.instanceId())
              .withProcessId(request.processId() instanceof String id ? id : request.memberId());
    }
    if (request.rackId() != null) {
      next = next.withRackId(request.rackId());
    }
    if (request.rebalanceTimeoutMs() >= 0) {
      next = next.withRebalanceTimeoutMs(request.rebalanceTimeoutMs());
    }
    if (request.userEndpoint() instanceof Endpoint endpoint) {
      next = next.withEndpointHost(endpoint.host()).withEndpointPort(endpoint.port());
    }
    List<KeyValue> tags = request.clientTags();
    return tags == null
        ? next
        : next.withTags(
            tags.stream().map(tag -> new StreamsMemberValue.Tag(tag.key(), tag.value())).toList());
  }
}
