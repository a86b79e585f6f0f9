package barnabas.coordinator.streams;

import static java.util.Objects.requireNonNull;

import barnabas.coordinator.engine.Decision;
import barnabas.coordinator.membership.CoordinatorContext;
import barnabas.coordinator.membership.MemberSession;
import barnabas.coordinator.schema.StreamsGroupValue;
import barnabas.coordinator.schema.StreamsMemberValue;
import barnabas.coordinator.state.GroupEvent;
import barnabas.coordinator.state.StreamsEvent;
import barnabas.coordinator.state.StreamsGroup;
import barnabas.wire.ErrorCode;
import barnabas.wire.StreamsGroupHeartbeatRequest;
import barnabas.wire.StreamsGroupHeartbeatRequest.TaskOffset;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the in-memory state of the streams groups that have members, and removes members that
/// leave or time out. Owned by the coordinator's loop.
public final class StreamsSessions {
  private static final Logger LOG = LoggerFactory.getLogger(StreamsSessions.class);

  /// The memory of a reported task offset, with the longest subtopology id.
  private static final int OFFSET_BYTES = 200;

  private final CoordinatorContext context;
  private final SortedMap<String, LiveStreamsGroup> groups = new TreeMap<>();

  public StreamsSessions(CoordinatorContext context) {
    this.context = context;
  }

  /// Gives every stored member a session.
  public void revive(int graceMs) {
    for (var group : context.stored().streamsGroups().entrySet()) {
      for (String memberId : group.getValue().members().keySet()) {
        member(group.getKey(), group(group.getKey()), memberId).session.resume(graceMs);
      }
    }
  }

  /// The groups that have members.
  public int groupCount() {
    return groups.size();
  }

  /// Ends all sessions.
  public void drop() {
    groups.values().forEach(group -> group.members.values().forEach(this::end));
    groups.clear();
  }

  /// The state of a group. For one without members it is new, and kept only by [#member].
  LiveStreamsGroup group(String groupId) {
    LiveStreamsGroup group = groups.get(groupId);
    return group == null ? new LiveStreamsGroup(context.loop().nanos()) : group;
  }

  /// The state of a stored member, which is created if necessary.
  LiveStreamsGroup.Member member(String groupId, LiveStreamsGroup group, String memberId) {
    groups.put(groupId, group);
    return group.members.computeIfAbsent(
        memberId,
        _ ->
            new LiveStreamsGroup.Member(
                new MemberSession(context.loop(), new Expiry(groupId, memberId)),
                context.loop().nanos()));
  }

  /// Keeps a heartbeat's task offsets. They are only hints, and are dropped if memory is short.
  void keepOffsets(
      LiveStreamsGroup.Member member, StreamsGroupHeartbeatRequest request, TaskLayout layout) {
    member.offsets = replaced(member.offsets, request.taskOffsets(), layout);
    member.endOffsets = replaced(member.endOffsets, request.taskEndOffsets(), layout);
  }

  private List<TaskOffset> replaced(
      List<TaskOffset> before, @Nullable List<TaskOffset> reported, TaskLayout layout) {
    if (reported == null) {
      return before;
    }
    List<TaskOffset> known =
        reported.stream()
            .filter(each -> layout.hasSubtopology(each.subtopologyId()))
            .limit(TaskLayout.TASKS_MAX)
            .map(each -> new TaskOffset(each.subtopologyId(), each.partition(), each.offset()))
            .toList();
    boolean fits =
        context.memory().fitsMembers((long) OFFSET_BYTES * (known.size() - before.size()));
    List<TaskOffset> kept = fits ? known : List.of();
    context.memory().take((long) OFFSET_BYTES * (kept.size() - before.size()));
    return kept;
  }

  /// Removes a stored member. The next heartbeat of another one reassigns its tasks.
  ///
  /// @param shutdown whether the member asks the others to shut down
  /// @return whether the removal was appended
  boolean remove(
      String groupId,
      String memberId,
      boolean shutdown,
      String reason,
      Consumer<ErrorCode> answer) {
    List<GroupEvent> events = removal(groupId, memberId, shutdown);
    if (context.submit(_ -> Decision.of(events, ErrorCode.NONE), answer, answer) == null) {
      return false;
    }
    group(groupId).changedNanos = context.loop().nanos();
    forget(groupId, memberId);
    LOG.info(
        "{}: streams group {}: member {} was removed: {}",
        context.name(),
        groupId,
        memberId,
        reason);
    return true;
  }

  private List<GroupEvent> removal(String groupId, String memberId, boolean shutdown) {
    StreamsGroup group = requireNonNull(context.stored().streams(groupId));
    StreamsMemberValue member = requireNonNull(group.members().get(memberId));
    StreamsGroupValue value = group.value().withEpoch(group.value().epoch() + 1);
    if (member.endpointHost() != null) {
      value = value.withEndpointEpoch(value.endpointEpoch() + 1);
    }
    if (group.members().size() == 1) {
      value =
          value
              .withTargetEpoch(value.epoch())
              .withShutdownMemberId(null)
              .withEmptySinceMs(context.loop().wallMs());
    } else if (shutdown && value.shutdownMemberId() == null) {
      value = value.withShutdownMemberId(memberId);
    }
    return List.of(
        new StreamsEvent.Member(memberId, null).of(groupId),
        new StreamsEvent.Group(value).of(groupId));
  }

  /// Ends the session of a member that is no longer stored.
  void forget(String groupId, String memberId) {
    LiveStreamsGroup group = group(groupId);
    if (group.members.remove(memberId) instanceof LiveStreamsGroup.Member member) {
      end(member);
    }
    if (group.members.isEmpty()) {
      groups.remove(groupId);
    }
  }

  private void end(LiveStreamsGroup.Member member) {
    member.session.end();
    context
        .memory()
        .take((long) -OFFSET_BYTES * (member.offsets.size() + member.endOffsets.size()));
  }

  private final class Expiry implements MemberSession.Owner {
    private final String groupId;
    private final String memberId;

    Expiry(String groupId, String memberId) {
      this.groupId = groupId;
      this.memberId = memberId;
    }

    @Override
    public int timeoutMs() {
      return context.settings().streams().apply(groupId).timeouts().sessionMs();
    }

    @Override
    public void stays(String why) {
      LOG.debug("{}: streams group {}: member {} {}", context.name(), groupId, memberId, why);
    }

    @Override
    public boolean expired() {
      return remove(groupId, memberId, false, "its session has timed out", _ -> {})
          || !group(groupId).members.containsKey(memberId);
    }
  }
}
