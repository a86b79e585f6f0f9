package barnabas.coordinator.share;

import static java.util.Objects.requireNonNull;

import barnabas.coordinator.engine.Decision;
import barnabas.coordinator.membership.ClientIdentity;
import barnabas.coordinator.membership.CoordinatorContext;
import barnabas.coordinator.membership.MemberSession;
import barnabas.coordinator.membership.ShareGroupSettings;
import barnabas.coordinator.schema.ShareGroupValue;
import barnabas.coordinator.schema.ShareMemberValue;
import barnabas.coordinator.state.GroupCommand;
import barnabas.coordinator.state.GroupEvent;
import barnabas.coordinator.state.GroupIds;
import barnabas.coordinator.state.ShareEvent;
import barnabas.coordinator.state.ShareGroup;
import barnabas.coordinator.state.StoredSize;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.wire.ShareGroupDescribeResponse;
import barnabas.wire.ShareGroupDescribeResponse.DescribedGroup;
import barnabas.wire.ShareGroupHeartbeatRequest;
import barnabas.wire.ShareGroupHeartbeatResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles ShareGroupHeartbeat and ShareGroupDescribe, and expires silent members. Owned by the
/// coordinator's loop.
public final class ShareMembers {
  private static final Logger LOG = LoggerFactory.getLogger(ShareMembers.class);
  private static final int JOINS = 0;
  private static final int LEAVES = -1;

  private final CoordinatorContext context;
  private final Predicate<String> exists;
  private final Map<Key, MemberSession> sessions = new LinkedHashMap<>();

  /// @param exists whether there is a group of any type with that id
  public ShareMembers(CoordinatorContext context, Predicate<String> exists) {
    this.context = context;
    this.exists = exists;
  }

  /// Gives every stored member a session.
  public void revive(int graceMs) {
    context
        .stored()
        .shares()
        .forEach(
            (groupId, group) ->
                group
                    .members()
                    .keySet()
                    .forEach(id -> session(new Key(groupId, id)).resume(graceMs)));
  }

  /// The groups that have members.
  public long groupCount() {
    return sessions.keySet().stream().map(Key::groupId).distinct().count();
  }

  /// Ends all sessions.
  public void drop() {
    sessions.values().forEach(MemberSession::end);
    sessions.clear();
  }

  public void heartbeat(
      ShareGroupHeartbeatRequest request,
      ClientIdentity client,
      Consumer<ShareGroupHeartbeatResponse> answer) {
    var key = new Key(request.groupId(), request.memberId());
    ShareGroup group = context.stored().share(key.groupId);
    ShareMemberValue before = group == null ? null : group.members().get(key.memberId);
    Refusal refusal = malformed(request);
    refusal = refusal == null ? refusal(request, group, before) : refusal;
    if (refusal != null) {
      context.answer(
          answer,
          refused(refusal.code()).withErrorMessage(refusal.reason()),
          ShareMembers::refused);
    } else if (request.memberEpoch() == LEAVES) {
      var left =
          ShareGroupHeartbeatResponse.DEFAULT.withMemberId(key.memberId).withMemberEpoch(LEAVES);
      remove(
          key, "it has left", code -> answer.accept(code == ErrorCode.NONE ? left : refused(code)));
    } else {
      ShareMemberValue wanted = wanted(request, client, before);
      long growth =
          ShareGroup.bytes(wanted)
              - ShareGroup.bytes(before)
              + (group == null ? StoredSize.ofGroup(key.groupId) : 0);
      // A queue that has filled the memory needs members to empty it.
      if (!(group == null
          ? context.memory().fitsStored(growth)
          : context.memory().fitsPending(growth))) {
        answer.accept(refused(ErrorCode.COORDINATOR_NOT_AVAILABLE));
      } else if (context.submit(
              _ -> stay(request, group == null ? new ShareGroup() : group, wanted),
              answer,
              code -> answer.accept(refused(code)))
          != null) {
        session(key).touch();
        if (before == null) {
          LOG.info(
              "{}: share group {}: member {} joined from {}",
              context.name(),
              key.groupId,
              key.memberId,
              client.host());
        }
      }
    }
  }

  public static ShareGroupHeartbeatResponse refused(ErrorCode code) {
    return ShareGroupHeartbeatResponse.DEFAULT.withErrorCode(code.code());
  }

  public void describe(String groupId, Consumer<DescribedGroup> answer) {
    context.answer(answer, described(groupId), code -> refused(groupId, code));
  }

  public static DescribedGroup refused(String groupId, ErrorCode code) {
    return DescribedGroup.DEFAULT.withGroupId(groupId).withErrorCode(code.code());
  }

  /// The error for an id that is not that of a share group.
  Refusal notFound(String groupId) {
    return new Refusal(
        ErrorCode.GROUP_ID_NOT_FOUND,
        "Group " + groupId + (exists.test(groupId) ? " is not a share group." : " not found."));
  }

  /// Whether a share group with that id exists, or could be created.
  boolean isFree(String groupId) {
    return context.stored().share(groupId) != null || !exists.test(groupId);
  }

  private static @Nullable Refusal malformed(ShareGroupHeartbeatRequest request) {
    List<String> topics = request.subscribedTopicNames();
    String fault = null;
    if (!GroupIds.isValidMemberId(request.memberId())) {
      fault =
          "MemberId can't be empty, or longer than "
              + GroupIds.MEMBER_ID_CHARACTERS_MAX
              + " characters.";
    } else if (request.groupId().isBlank() || !GroupIds.isValid(request.groupId())) {
      fault = "GroupId can't be empty.";
    } else if (request.rackId() instanceof String rack && rack.isBlank()) {
      fault = "RackId can't be empty.";
    } else if (request.memberEpoch() == JOINS && (topics == null || topics.isEmpty())) {
      fault = "SubscribedTopicNames must be set in first request.";
    } else if (request.memberEpoch() < LEAVES) {
      fault = "MemberEpoch is invalid.";
    }
    return fault == null ? null : new Refusal(ErrorCode.INVALID_REQUEST, fault);
  }

  private @Nullable Refusal refusal(
      ShareGroupHeartbeatRequest request,
      @Nullable ShareGroup group,
      @Nullable ShareMemberValue member) {
    int epoch = request.memberEpoch();
    if (group == null) {
      return epoch == JOINS && isFree(request.groupId())
          ? null
          : new Refusal(context.groupNotFound(epoch), notFound(request.groupId()).reason());
    }
    if (member == null && epoch != JOINS) {
      return new Refusal(
          ErrorCode.UNKNOWN_MEMBER_ID,
          "Member %s is not a member of group %s."
              .formatted(request.memberId(), request.groupId()));
    }
    int membersMax = context.settings().share().membersMax();
    if (member == null) {
      return group.members().size() < membersMax
          ? null
          : new Refusal(
              ErrorCode.GROUP_MAX_SIZE_REACHED,
              "The share group has reached its limit of " + membersMax + " members.");
    }
    return epoch <= JOINS || epoch == member.epoch() || epoch == member.previousEpoch()
        ? null
        : new Refusal(
            ErrorCode.FENCED_MEMBER_EPOCH,
            "The member has epoch %d, and its coordinator expects %d. It must join again."
                .formatted(epoch, member.epoch()));
  }

  /// The member as the request describes it, still with its former epochs.
  private ShareMemberValue wanted(
      ShareGroupHeartbeatRequest request,
      ClientIdentity client,
      @Nullable ShareMemberValue before) {
    ShareMemberValue member = before == null ? ShareMemberValue.DEFAULT : before;
    List<String> named = request.subscribedTopicNames();
    List<String> topics = named == null ? member.topics() : List.copyOf(new TreeSet<>(named));
    return new ShareMemberValue(
        member.epoch(),
        member.previousEpoch(),
        request.rackId() == null ? member.rackId() : request.rackId(),
        client.id(),
        client.host(),
        topics,
        ShareAssignment.hash(topics, context.topics()));
  }

  private Decision<GroupEvent, ShareGroupHeartbeatResponse> stay(
      ShareGroupHeartbeatRequest request, ShareGroup group, ShareMemberValue wanted) {
    String groupId = request.groupId();
    ShareMemberValue before = group.members().get(request.memberId());
    boolean changes =
        before == null
            || !before.topics().equals(wanted.topics())
            || before.topicsHash() != wanted.topicsHash();
    int epoch = group.epoch() + (changes ? 1 : 0);
    ShareMemberValue after =
        epoch == wanted.epoch()
            ? wanted
            : wanted.withEpoch(epoch).withPreviousEpoch(request.memberEpoch());
    List<GroupEvent> events = new ArrayList<>();
    if (changes) {
      events.add(new ShareEvent.Group(new ShareGroupValue(epoch)).of(groupId));
    }
    if (!after.equals(before)) {
      events.add(new ShareEvent.Member(request.memberId(), after).of(groupId));
    }
    ShareGroupSettings settings = context.settings().share();
    int intervalMs =
        Math.min(
            settings.heartbeatIntervalMs().applyAsInt(groupId),
            Math.max(1, settings.sessionTimeoutMs().applyAsInt(groupId) - 1));
    var response =
        ShareGroupHeartbeatResponse.DEFAULT
            .withMemberId(request.memberId())
            .withMemberEpoch(epoch)
            .withHeartbeatIntervalMs(intervalMs);
    if (request.memberEpoch() == epoch && request.subscribedTopicNames() == null) {
      return Decision.of(events, response);
    }
    SortedMap<String, ShareMemberValue> members = new TreeMap<>(group.members());
    members.put(request.memberId(), after);
    List<ShareGroupHeartbeatResponse.TopicPartitions> assigned = new ArrayList<>();
    ShareAssignment.of(request.memberId(), members, context.topics())
        .forEach(
            (topic, partitions) ->
                assigned.add(
                    new ShareGroupHeartbeatResponse.TopicPartitions(topic.id(), partitions)));
    return Decision.of(
        events, response.withAssignment(new ShareGroupHeartbeatResponse.Assignment(assigned)));
  }

  /// @return whether the removal was appended
  private boolean remove(Key key, String reason, Consumer<ErrorCode> answer) {
    GroupCommand<ErrorCode> command =
        stored -> {
          int epoch = requireNonNull(stored.share(key.groupId)).epoch() + 1;
          return Decision.of(
              List.of(
                  new ShareEvent.Member(key.memberId, null).of(key.groupId),
                  new ShareEvent.Group(new ShareGroupValue(epoch)).of(key.groupId)),
              ErrorCode.NONE);
        };
    boolean removed = context.submit(command, answer, answer) != null;
    if (removed) {
      requireNonNull(sessions.remove(key)).end();
      LOG.info(
          "{}: share group {}: member {} was removed: {}",
          context.name(),
          key.groupId,
          key.memberId,
          reason);
    }
    return removed;
  }

  private DescribedGroup described(String groupId) {
    ShareGroup group = context.stored().share(groupId);
    if (group == null) {
      return refused(groupId, ErrorCode.GROUP_ID_NOT_FOUND)
          .withErrorMessage(notFound(groupId).reason());
    }
    List<ShareGroupDescribeResponse.Member> members = new ArrayList<>();
    group
        .members()
        .forEach(
            (id, member) -> {
              List<ShareGroupDescribeResponse.TopicPartitions> assigned = new ArrayList<>();
              ShareAssignment.of(id, group.members(), context.topics())
                  .forEach(
                      (topic, partitions) ->
                          assigned.add(
                              new ShareGroupDescribeResponse.TopicPartitions(
                                  topic.id(), topic.name(), partitions)));
              members.add(
                  new ShareGroupDescribeResponse.Member(
                      id,
                      member.rackId(),
                      member.epoch(),
                      member.clientId(),
                      member.clientHost(),
                      member.topics(),
                      new ShareGroupDescribeResponse.Assignment(assigned)));
            });
    return DescribedGroup.DEFAULT
        .withGroupId(groupId)
        .withGroupState(group.state().kafkaName)
        .withGroupEpoch(group.epoch())
        .withAssignmentEpoch(group.epoch())
        .withAssignorName(ShareAssignment.NAME)
        .withMembers(members);
  }

  private MemberSession session(Key key) {
    return sessions.computeIfAbsent(key, _ -> new MemberSession(context.loop(), new Expiry(key)));
  }

  private record Key(String groupId, String memberId) {}

  private final class Expiry implements MemberSession.Owner {
    private final Key key;

    Expiry(Key key) {
      this.key = key;
    }

    @Override
    public int timeoutMs() {
      return context.settings().share().sessionTimeoutMs().applyAsInt(key.groupId);
    }

    @Override
    public void stays(String why) {
      LOG.debug("{}: share group {}: member {} {}", context.name(), key.groupId, key.memberId, why);
    }

    @Override
    public boolean expired() {
      return remove(key, "its session has timed out", _ -> {}) || !sessions.containsKey(key);
    }
  }
}
