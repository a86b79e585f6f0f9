package barnabas.coordinator.consumer;

import barnabas.coordinator.assignment.PartitionsByTopic;
import barnabas.coordinator.classic.ClassicGroups;
import barnabas.coordinator.classic.LiveGroup;
import barnabas.coordinator.classic.Rebalances;
import barnabas.coordinator.engine.Decision;
import barnabas.coordinator.membership.ClientIdentity;
import barnabas.coordinator.membership.CoordinatorContext;
import barnabas.coordinator.membership.MembershipChanges;
import barnabas.coordinator.state.ConsumerGroup;
import barnabas.coordinator.state.ConsumerGroupMember;
import barnabas.coordinator.state.CurrentAssignment;
import barnabas.coordinator.state.GroupDraft;
import barnabas.coordinator.state.GroupEvent;
import barnabas.coordinator.state.StoredGroups;
import barnabas.coordinator.state.StoredSize;
import barnabas.metadata.image.PartitionId;
import barnabas.wire.ConsumerGroupHeartbeatRequest;
import barnabas.wire.ConsumerGroupHeartbeatResponse;
import barnabas.wire.ConsumerGroupHeartbeatResponse.Assignment;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.wire.Uuid;
import barnabas.world.Randomness;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles ConsumerGroupHeartbeat, with which members join, stay in and leave a consumer-protocol
/// group (KIP-848). Owned by the coordinator's loop.
public final class ConsumerHeartbeats {
  private static final Logger LOG = LoggerFactory.getLogger(ConsumerHeartbeats.class);

  private static final int JOINS = 0;
  private static final int LEAVES = -1;

  /// The heartbeat interval while a group changes, so that members that revoke partitions or wait
  /// for them learn of it soon.
  private static final int BUSY_INTERVAL_MS = 200;

  /// The time after the last change during which that interval applies.
  private static final long BUSY_NANOS = 3_000 * CoordinatorContext.NANOS_PER_MS;

  private final CoordinatorContext context;
  private final ConsumerGroups groups;
  private final ClassicGroups classicGroups;
  private final Upgrade upgrade;
  private final Randomness randomness;

  public ConsumerHeartbeats(
      CoordinatorContext context,
      ConsumerGroups groups,
      ClassicGroups classicGroups,
      Rebalances rebalances,
      Randomness randomness) {
    this.context = context;
    this.groups = groups;
    this.classicGroups = classicGroups;
    this.upgrade = new Upgrade(context, classicGroups, rebalances);
    this.randomness = randomness;
  }

  public void heartbeat(
      ConsumerGroupHeartbeatRequest request,
      short version,
      ClientIdentity client,
      Consumer<ConsumerGroupHeartbeatResponse> answer) {
    Refusal malformed = ConsumerRequests.malformed(request, version);
    if (malformed != null) {
      context.answer(answer, refused(malformed), ConsumerHeartbeats::refused);
    } else if (request.memberEpoch() < JOINS) {
      leave(request, answer);
    } else {
      stay(request, client, answer);
    }
  }

  public static ConsumerGroupHeartbeatResponse refused(ErrorCode code) {
    return ConsumerGroupHeartbeatResponse.DEFAULT.withErrorCode(code.code());
  }

  private ConsumerGroupHeartbeatResponse refused(Refusal refusal) {
    LOG.debug("{}: heartbeat refused: {}, {}", context.name(), refusal.code(), refusal.reason());
    return refused(refusal.code()).withErrorMessage(refusal.reason());
  }

  private void stay(
      ConsumerGroupHeartbeatRequest request,
      ClientIdentity client,
      Consumer<ConsumerGroupHeartbeatResponse> answer) {
    MemberHeartbeat heartbeat = ConsumerRequests.heartbeat(request, client, memberId(request));
    LiveGroup classic = heartbeat.epoch() == JOINS ? classicGroups.group(request.groupId()) : null;
    LiveConsumerGroup group = groups.group(request.groupId());
    GroupChange<ConsumerGroupHeartbeatResponse> change =
        groups.submit(
            group,
            stored -> decide(stored, group, classic, heartbeat),
            group.owed.<ConsumerGroupHeartbeatResponse>owe(answer),
            ConsumerHeartbeats::refused,
            changed -> note(group, changed, heartbeat));
    if (change == null || change.answer().errorCode() != ErrorCode.NONE.code()) {
      return;
    }
    LiveConsumer member = group.members.get(heartbeat.memberId());
    if (member != null) {
      group.topicsVersion = context.topics().version();
      SortedSet<PartitionId> owned = heartbeat.owned();
      member.owned = owned == null ? member.owned : owned;
      member.session.touch();
    }
    if (classic != null) {
      upgrade.follow(classic);
    }
  }

  private String memberId(ConsumerGroupHeartbeatRequest request) {
    return request.memberId().isEmpty()
        ? new Uuid(randomness.nextLong(), randomness.nextLong()).toString()
        : request.memberId();
  }

  /// @param classic the classic group with members that the member joins; null if there is none
  private Decision<GroupEvent, GroupChange<ConsumerGroupHeartbeatResponse>> decide(
      StoredGroups stored,
      LiveConsumerGroup group,
      @Nullable LiveGroup classic,
      MemberHeartbeat heartbeat) {
    ConsumerGroup before = stored.consumer(group.id);
    boolean joins = heartbeat.epoch() == JOINS;
    GroupDraft draft =
        classic == null ? upgrade.begun(stored, group.id) : upgrade.converted(stored, classic);
    if (draft == null
        || stored.share(group.id) != null
        || stored.hasStreamsMembers(group.id)
        || (!joins && before.isNothing())) {
      return GroupChange.none(before, refused(notFound(group.id, heartbeat.epoch())));
    }
    int membersMax = context.settings().consumer().membersMax();
    Refusal refusal = groups.rules().refusal(group.id, draft.group(), heartbeat, membersMax);
    if (refusal == null && joins && !hasSpaceFor(group.id, heartbeat)) {
      refusal =
          new Refusal(
              ErrorCode.COORDINATOR_NOT_AVAILABLE,
              "The coordinator's memory limit for groups has been reached.");
    }
    if (refusal != null) {
      return GroupChange.none(before, refused(refusal));
    }
    groups
        .rules()
        .applyHeartbeat(draft, heartbeat, owned(group, heartbeat), groups.circumstances(group));
    List<GroupEvent> classicEnds = before.isNothing() ? stored.removals(group.id) : List.of();
    return GroupChange.of(classicEnds, group.id, draft, response(group, draft, heartbeat));
  }

  private Refusal notFound(String groupId, int epoch) {
    return new Refusal(
        context.groupNotFound(epoch),
        classicGroups.exists(groupId)
            ? "Group " + groupId + " is not a consumer group."
            : "Group " + groupId + " not found.");
  }

  private boolean hasSpaceFor(String groupId, MemberHeartbeat heartbeat) {
    return context.memory().fitsMembers(ConsumerRequests.bytes(heartbeat))
        && (context.stored().knows(groupId)
            || context.memory().fitsStored(StoredSize.ofGroup(groupId)));
  }

  /// The partitions that the member is known to own. Its last report is trusted only after a
  /// heartbeat interval: it may have started on a new partition and not reported that yet.
  private @Nullable SortedSet<PartitionId> owned(
      LiveConsumerGroup group, MemberHeartbeat heartbeat) {
    LiveConsumer member = group.members.get(heartbeat.memberId());
    if (heartbeat.owned() != null || member == null) {
      return heartbeat.owned();
    }
    long waitedNanos = context.loop().nanos() - member.revokingSinceNanos;
    long longNanos = groups.timeouts(group).heartbeatMs() * CoordinatorContext.NANOS_PER_MS;
    return waitedNanos >= longNanos ? member.owned : null;
  }

  /// Notes why the group changes, for the log.
  private static void note(
      LiveConsumerGroup group, GroupChange<?> change, MemberHeartbeat heartbeat) {
    if (change.before().epoch() == change.after().epoch()) {
      return;
    }
    ConsumerGroupMember was = change.before().members().get(heartbeat.memberId());
    ConsumerGroupMember is = change.after().members().get(heartbeat.memberId());
    if (was == null) {
      group.changes.joined(MembershipChanges.name(heartbeat.memberId(), heartbeat.instanceId()));
      group.changes.began("a member joined");
    } else if (is != null && !is.equals(was)) {
      group.changes.began("a member changed its subscription or settings");
    } else {
      group.changes.began("topics changed");
    }
  }

  private ConsumerGroupHeartbeatResponse response(
      LiveConsumerGroup group, GroupDraft draft, MemberHeartbeat heartbeat) {
    String id = heartbeat.memberId();
    CurrentAssignment was = draft.before().currentAssignment(id);
    CurrentAssignment is = draft.group().currentAssignment(id);
    boolean isReported =
        heartbeat.isWhole()
            || heartbeat.epoch() != was.epoch()
            || !was.assigned().keySet().equals(is.assigned().keySet());
    boolean busy =
        !draft.events().isEmpty() || context.loop().nanos() - group.changedNanos < BUSY_NANOS;
    int intervalMs = groups.timeouts(group).heartbeatMs();
    return ConsumerGroupHeartbeatResponse.DEFAULT
        .withMemberId(id)
        .withMemberEpoch(is.epoch())
        .withHeartbeatIntervalMs(busy ? Math.min(BUSY_INTERVAL_MS, intervalMs) : intervalMs)
        .withAssignment(isReported ? assignment(is.assigned().keySet()) : null);
  }

  private static Assignment assignment(Collection<PartitionId> partitions) {
    return new Assignment(
        PartitionsByTopic.of(partitions, ConsumerGroupHeartbeatResponse.TopicPartitions::new));
  }

  private void leave(
      ConsumerGroupHeartbeatRequest request, Consumer<ConsumerGroupHeartbeatResponse> answer) {
    String id = request.memberId();
    ConsumerGroup stored = context.stored().consumer(request.groupId());
    Refusal refusal =
        stored.isNothing()
            ? notFound(request.groupId(), request.memberEpoch())
            : ConsumerGroupRules.membership(request.groupId(), stored, id, request.instanceId());
    if (refusal != null) {
      context.answer(answer, refused(refusal), ConsumerHeartbeats::refused);
      return;
    }
    ConsumerGroupHeartbeatResponse response =
        ConsumerGroupHeartbeatResponse.DEFAULT
            .withMemberId(id)
            .withMemberEpoch(request.memberEpoch());
    LiveConsumerGroup group = groups.group(request.groupId());
    if (request.memberEpoch() == LEAVES) {
      groups.remove(
          group,
          List.of(id),
          response,
          answer,
          ConsumerHeartbeats::refused,
          _ -> {
            group.changes.began("a member left");
            group.changes.left(MembershipChanges.name(id, request.instanceId()), "");
          });
    } else {
      groups.submit(
          group,
          newest -> {
            GroupDraft draft = new GroupDraft(newest.consumer(group.id));
            ConsumerGroupRules.leaveTemporarily(draft, id);
            return GroupChange.of(group.id, draft, response);
          },
          answer,
          ConsumerHeartbeats::refused,
          _ -> {});
    }
  }
}
