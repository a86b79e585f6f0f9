package barnabas.coordinator.streams;

import static barnabas.coordinator.membership.CoordinatorContext.NANOS_PER_MS;
import static barnabas.coordinator.streams.StreamsRequests.JOINS;
import static barnabas.coordinator.streams.StreamsRequests.LEAVES_TEMPORARILY;
import static java.util.Objects.requireNonNull;

import barnabas.coordinator.classic.ClassicGroups;
import barnabas.coordinator.engine.Decision;
import barnabas.coordinator.membership.ClientIdentity;
import barnabas.coordinator.membership.CoordinatorContext;
import barnabas.coordinator.schema.StreamsMemberValue;
import barnabas.coordinator.schema.StreamsMemberValue.HeldTask;
import barnabas.coordinator.schema.StreamsMemberValue.Task;
import barnabas.coordinator.state.GroupEvent;
import barnabas.coordinator.state.StoredSize;
import barnabas.coordinator.state.StreamsEvent;
import barnabas.coordinator.state.StreamsGroup;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.wire.StreamsGroupHeartbeatRequest;
import barnabas.wire.StreamsGroupHeartbeatRequest.TopicInfo;
import barnabas.wire.StreamsGroupHeartbeatResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles StreamsGroupHeartbeat, with which members join, stay in and leave a streams group. Owned
/// by the coordinator's loop.
public final class StreamsHeartbeats {
  private static final Logger LOG = LoggerFactory.getLogger(StreamsHeartbeats.class);

  /// The timeout for a member's topology description, after which another member is asked.
  private static final long DESCRIPTION_RETRY_NANOS = 30_000 * NANOS_PER_MS;

  private final CoordinatorContext context;
  private final StreamsSessions sessions;
  private final ClassicGroups classicGroups;

  public StreamsHeartbeats(
      CoordinatorContext context, StreamsSessions sessions, ClassicGroups classicGroups) {
    this.context = context;
    this.sessions = sessions;
    this.classicGroups = classicGroups;
  }

  public void heartbeat(
      StreamsGroupHeartbeatRequest request,
      short version,
      ClientIdentity client,
      Consumer<StreamsGroupHeartbeatResponse> answer) {
    StreamsGroup stored = context.stored().streams(request.groupId());
    StreamsGroup group = stored == null ? new StreamsGroup() : stored;
    Refusal refusal = StreamsRequests.malformed(request);
    refusal = refusal == null ? refusal(request, stored) : refusal;
    if (refusal != null) {
      refuse(refusal, answer);
    } else if (request.memberEpoch() < JOINS) {
      leave(request, group, answer);
    } else {
      var change =
          new HeartbeatChange(context, group, sessions.group(request.groupId()), request, client);
      stay(change, version, answer);
    }
  }

  /// The internal topics that a group's members wait for, with their partition counts.
  public List<TopicInfo> missingTopics(String groupId) {
    StreamsGroup group = context.stored().streams(groupId);
    return group == null || group.members().isEmpty()
        ? List.of()
        : sessions.group(groupId).layout(group.topology(), context.topics()).missingTopics();
  }

  public static StreamsGroupHeartbeatResponse refused(ErrorCode code) {
    return StreamsGroupHeartbeatResponse.DEFAULT.withErrorCode(code.code());
  }

  private void refuse(Refusal refusal, Consumer<StreamsGroupHeartbeatResponse> answer) {
    context.answer(
        answer,
        refused(refusal.code()).withErrorMessage(refusal.reason()),
        StreamsHeartbeats::refused);
  }

  /// A classic or consumer group without members becomes a streams group, and keeps its offsets.
  private @Nullable Refusal refusal(
      StreamsGroupHeartbeatRequest request, @Nullable StreamsGroup group) {
    String groupId = request.groupId();
    boolean joins = request.memberEpoch() == JOINS;
    if (group == null) {
      boolean taken =
          context.stored().hasMembers(groupId)
              || classicGroups.group(groupId) != null
              || context.stored().share(groupId) != null;
      String reason = StreamsDescriptions.notFound(groupId, classicGroups).reason();
      return joins && !taken
          ? null
          : new Refusal(context.groupNotFound(request.memberEpoch()), reason);
    }
    return joins
        ? StreamsRequests.ofJoin(
            request, group, context.settings().streams().apply(groupId).membersMax())
        : StreamsRequests.ofMember(request, group);
  }

  private void stay(
      HeartbeatChange change, short version, Consumer<StreamsGroupHeartbeatResponse> answer) {
    String groupId = change.request.groupId();
    Set<Task> owned = change.reported;
    if (owned != null
        && !owned.stream().allMatch(task -> change.layout.hasSubtopology(task.subtopologyId()))) {
      refuse(new Refusal(ErrorCode.INVALID_REQUEST, "A task is not of this topology."), answer);
      return;
    }
    List<StreamsEvent> decided = change.decide();
    if (isOverdue(change)) {
      String reason = "it has not revoked its tasks within its rebalance timeout";
      sessions.remove(
          groupId,
          change.formerId,
          change.request.shutdownApplication(),
          reason,
          code ->
              answer.accept(
                  code == ErrorCode.NONE
                      ? refused(ErrorCode.UNKNOWN_MEMBER_ID)
                          .withErrorMessage("The member was removed: " + reason + ".")
                      : refused(code)));
      return;
    }
    boolean isNew = context.stored().streams(groupId) == null;
    long growth = isNew ? StoredSize.ofGroup(groupId) : 0;
    List<GroupEvent> events =
        new ArrayList<>(isNew ? context.stored().removals(groupId) : List.of());
    for (StreamsEvent event : decided) {
      growth += change.group.growth(event);
      events.add(event.of(groupId));
    }
    // Members may exceed the limit a little, since a task that moves is counted twice.
    if (!(change.joins
        ? context.memory().fitsStored(growth)
        : context.memory().fitsPending(growth))) {
      refuse(
          new Refusal(
              ErrorCode.COORDINATOR_NOT_AVAILABLE,
              "The coordinator's memory limit for groups has been reached."),
          answer);
      return;
    }
    int targetEpoch = change.group.value().targetEpoch();
    var response = HeartbeatResponses.of(change, version, !events.isEmpty());
    if (context.submit(
            _ -> Decision.of(events, response), answer, code -> answer.accept(refused(code)))
        != null) {
      follow(change, owned, response, !events.isEmpty());
      log(change, targetEpoch);
    }
  }

  /// Whether the member still revokes the same tasks after its rebalance timeout. A member that
  /// sends no heartbeats loses its session instead.
  private static boolean isOverdue(HeartbeatChange change) {
    return change.live.members.get(change.formerId) instanceof LiveStreamsGroup.Member live
        && change.nowNanos - live.revokingSinceNanos
            > change.member.rebalanceTimeoutMs() * NANOS_PER_MS
        && change.member.held().stream().anyMatch(HeldTask::revoking)
        && change.member.held().equals(change.before.held());
  }

  /// Updates the in-memory state after the change was appended.
  private void follow(
      HeartbeatChange change,
      @Nullable Set<Task> owned,
      StreamsGroupHeartbeatResponse response,
      boolean changed) {
    String groupId = change.request.groupId();
    LiveStreamsGroup live = change.live;
    LiveStreamsGroup.Member member = sessions.member(groupId, live, change.request.memberId());
    if (!change.formerId.equals(change.request.memberId())) {
      sessions.forget(groupId, change.formerId);
    }
    member.session.touch();
    sessions.keepOffsets(member, change.request, change.layout);
    if (owned != null) {
      member.owned =
          change.member.held().stream()
              .map(HeldTask::task)
              .filter(owned::contains)
              .collect(Collectors.toSet());
    }
    if (!change.member.held().equals(change.before.held())) {
      member.revokingSinceNanos = change.nowNanos;
    }
    live.delayEndsNanos = change.delayEndsNanos;
    live.assignableNanos = change.assignableNanos;
    if (changed) {
      live.changedNanos = change.nowNanos;
    }
    if (response.topologyDescriptionRequired()) {
      live.describableNanos = change.nowNanos + DESCRIPTION_RETRY_NANOS;
    }
  }

  private void log(HeartbeatChange change, int formerTargetEpoch) {
    if (change.joins) {
      LOG.info(
          "{}: streams group {}: member {} joined from {}",
          context.name(),
          change.request.groupId(),
          change.request.memberId(),
          change.member.clientHost());
    }
    if (change.value.targetEpoch() != formerTargetEpoch) {
      LOG.info(
          "{}: streams group {}: epoch {} has {} members. {}",
          context.name(),
          change.request.groupId(),
          change.value.targetEpoch(),
          change.live.members.size(),
          change.layout.notReady() instanceof StreamsGroupHeartbeatResponse.Status notReady
              ? notReady.statusDetail()
              : "Tasks: " + change.layout.tasks().size());
    }
  }

  private void leave(
      StreamsGroupHeartbeatRequest request,
      StreamsGroup group,
      Consumer<StreamsGroupHeartbeatResponse> answer) {
    String groupId = request.groupId();
    String memberId = request.memberId();
    var left =
        StreamsGroupHeartbeatResponse.DEFAULT
            .withMemberId(memberId)
            .withMemberEpoch(request.memberEpoch());
    Consumer<ErrorCode> done = code -> answer.accept(code == ErrorCode.NONE ? left : refused(code));
    if (request.memberEpoch() != LEAVES_TEMPORARILY) {
      sessions.remove(groupId, memberId, request.shutdownApplication(), "it has left", done);
      return;
    }
    // The member's target waits for its successor until the session ends.
    StreamsMemberValue member = requireNonNull(group.members().get(memberId));
    StreamsMemberValue away =
        member
            .withEpoch(LEAVES_TEMPORARILY)
            .withPreviousEpoch(LEAVES_TEMPORARILY)
            .withHeld(member.held().stream().filter(held -> !held.revoking()).toList());
    List<GroupEvent> events = new ArrayList<>();
    events.add(new StreamsEvent.Member(memberId, away).of(groupId));
    if (request.shutdownApplication() && group.value().shutdownMemberId() == null) {
      events.add(new StreamsEvent.Group(group.value().withShutdownMemberId(memberId)).of(groupId));
    }
    context.submit(_ -> Decision.of(events, ErrorCode.NONE), done, done);
  }
}
