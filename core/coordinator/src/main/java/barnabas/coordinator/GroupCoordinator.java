package barnabas.coordinator;

import barnabas.coordinator.assignment.TopicCatalogue;
import barnabas.coordinator.classic.ClassicGroups;
import barnabas.coordinator.classic.DelayedJoin;
import barnabas.coordinator.classic.Heartbeat;
import barnabas.coordinator.classic.JoinAttempt;
import barnabas.coordinator.classic.JoinGroup;
import barnabas.coordinator.classic.LeaveGroup;
import barnabas.coordinator.classic.LiveGroup;
import barnabas.coordinator.classic.LiveMember;
import barnabas.coordinator.classic.PendingMembers;
import barnabas.coordinator.classic.RebalanceLog;
import barnabas.coordinator.classic.Rebalances;
import barnabas.coordinator.classic.SyncGroup;
import barnabas.coordinator.consumer.ClassicJoinGroup;
import barnabas.coordinator.consumer.ClassicMembers;
import barnabas.coordinator.consumer.ConsumerGroups;
import barnabas.coordinator.consumer.ConsumerHeartbeats;
import barnabas.coordinator.consumer.Downgrade;
import barnabas.coordinator.consumer.TargetAssignments;
import barnabas.coordinator.engine.Coordinator;
import barnabas.coordinator.engine.Decision;
import barnabas.coordinator.engine.Engine;
import barnabas.coordinator.engine.EventLog;
import barnabas.coordinator.engine.ProducerIdentity;
import barnabas.coordinator.hold.FirstOffsets;
import barnabas.coordinator.hold.HeldOffsets;
import barnabas.coordinator.hold.HoldLink;
import barnabas.coordinator.hold.SkipUnreadable;
import barnabas.coordinator.membership.ClientIdentity;
import barnabas.coordinator.membership.CoordinatorContext;
import barnabas.coordinator.membership.GroupSettings;
import barnabas.coordinator.membership.LostEpochs;
import barnabas.coordinator.membership.RebalanceHistory;
import barnabas.coordinator.share.ShareMembers;
import barnabas.coordinator.share.ShareStates;
import barnabas.coordinator.state.ClassicGroup;
import barnabas.coordinator.state.ClassicGroupMember;
import barnabas.coordinator.state.GroupEvent;
import barnabas.coordinator.state.GroupMemory;
import barnabas.coordinator.state.StoredGroups;
import barnabas.coordinator.streams.StreamsDescriptions;
import barnabas.coordinator.streams.StreamsHeartbeats;
import barnabas.coordinator.streams.StreamsSessions;
import barnabas.log.retention.TrustedClock;
import barnabas.wire.ConsumerGroupDescribeResponse;
import barnabas.wire.ConsumerGroupHeartbeatRequest;
import barnabas.wire.ConsumerGroupHeartbeatResponse;
import barnabas.wire.DescribeGroupsResponse.DescribedGroup;
import barnabas.wire.ErrorCode;
import barnabas.wire.GroupRebalances;
import barnabas.wire.HeartbeatRequest;
import barnabas.wire.HeartbeatResponse;
import barnabas.wire.JoinGroupRequest;
import barnabas.wire.JoinGroupResponse;
import barnabas.wire.LeaveGroupRequest;
import barnabas.wire.LeaveGroupResponse;
import barnabas.wire.ListGroupsRequest;
import barnabas.wire.ListGroupsResponse;
import barnabas.wire.OffsetCommitRequest;
import barnabas.wire.OffsetCommitResponse;
import barnabas.wire.OffsetDeleteRequest;
import barnabas.wire.OffsetDeleteResponse;
import barnabas.wire.OffsetFetchRequest.OffsetFetchRequestGroup;
import barnabas.wire.OffsetFetchResponse.OffsetFetchResponseGroup;
import barnabas.wire.Refusal;
import barnabas.wire.SyncGroupRequest;
import barnabas.wire.SyncGroupResponse;
import barnabas.world.Loop;
import barnabas.world.Randomness;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The group coordinator of one `__consumer_offsets` partition: manages the members of all group
/// types, and committed offsets. Owned by that partition's loop; every method is called there.
///
/// It returns COORDINATOR_LOAD_IN_PROGRESS until [#load] has completed. The partition's owner
/// reports the high watermark ([#committed]) and the loss of leadership or of appended records
/// ([#lost]).
///
/// Every response is delivered once, on the loop, possibly before the call returns. A request's
/// buffers may be reused as soon as the call returns. The caller checks authorization and that
/// topics exist.
public final class GroupCoordinator implements Coordinator {
  private static final Logger LOG = LoggerFactory.getLogger(GroupCoordinator.class);

  /// For this long after its leadership was confirmed, a coordinator answers heartbeats without
  /// confirming it again. Its successor extends the members' sessions by the same time.
  public static final int LEASE_MS = 3_000;

  /// The limit on responses that wait for a commit; further requests are rejected.
  private static final int HELD_MAX = 100_000;

  private final Engine<StoredGroups, GroupEvent> engine;
  private final EventLog<GroupEvent> log;
  private final CoordinatorContext context;
  private final ClassicGroups classicGroups;
  private final PendingMembers pending;
  private final Rebalances rebalances;
  private final JoinGroup joinGroup;
  private final SyncGroup syncGroup;
  private final Heartbeat heartbeat;
  private final LeaveGroup leaveGroup;
  private final ConsumerGroups consumerGroups;
  private final ConsumerHeartbeats consumerHeartbeats;
  private final ClassicJoinGroup classicJoinGroup;
  private final ClassicMembers classicMembers;
  private final ShareMembers shareMembers;
  private final ShareStates shareStates;
  private final StreamsSessions streamsSessions;
  private final StreamsHeartbeats streams;
  private final GroupDirectory groups;
  private final GroupDescriptions descriptions;
  private final ConsumerDescriptions consumerDescriptions;
  private final OffsetCommit offsetCommit;
  private final OffsetFetch offsetFetch;
  private final GroupDeletion deletion;
  private final OffsetExpiry expiry;
  private final HeldOffsets held;
  private final FirstOffsets firstOffsets;

  /// The error for all requests; null while the coordinator is open.
  private @Nullable ErrorCode closed = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;

  /// @param memory shared by all coordinators of the loop
  /// @param clock also shared
  /// @param topics also shared
  public GroupCoordinator(
      int partition,
      Loop loop,
      Randomness randomness,
      GroupSettings settings,
      GroupMemory memory,
      TrustedClock clock,
      TopicCatalogue topics,
      HoldLink holdLink,
      EventLog<GroupEvent> log) {
    this.log = log;
    engine = new Engine<>(new StoredGroups(memory), log, HELD_MAX);
    context =
        new CoordinatorContext(
            "__consumer_offsets-" + partition,
            loop,
            settings,
            memory,
            topics,
            new RebalanceHistory(),
            new LostEpochs(),
            engine);
    classicGroups = new ClassicGroups(context);
    pending = new PendingMembers(context);
    RebalanceLog rebalanceLog = new RebalanceLog(context);
    rebalances = new Rebalances(context, classicGroups, pending, rebalanceLog);
    joinGroup = new JoinGroup(context, classicGroups, pending, rebalances, randomness);
    syncGroup = new SyncGroup(context, classicGroups, rebalances, rebalanceLog);
    heartbeat = new Heartbeat(context, classicGroups);
    leaveGroup = new LeaveGroup(context, classicGroups, pending, rebalances);

    TargetAssignments targets = new TargetAssignments(topics, settings.consumer().assignors());
    Downgrade downgrade = new Downgrade(context, classicGroups, rebalances);
    consumerGroups = new ConsumerGroups(context, targets, downgrade);
    consumerHeartbeats =
        new ConsumerHeartbeats(context, consumerGroups, classicGroups, rebalances, randomness);
    classicJoinGroup = new ClassicJoinGroup(context, consumerGroups, pending, joinGroup);
    classicMembers = new ClassicMembers(context, consumerGroups, pending);

    shareMembers = new ShareMembers(context, classicGroups::exists);
    held = new HeldOffsets(context, holdLink);
    firstOffsets = new FirstOffsets(topics, held);
    shareStates = new ShareStates(context, shareMembers, held);
    streamsSessions = new StreamsSessions(context);
    streams = new StreamsHeartbeats(context, streamsSessions, classicGroups);
    groups = new GroupDirectory(context, classicGroups, targets);
    descriptions = new GroupDescriptions(context, groups, classicGroups);
    consumerDescriptions = new ConsumerDescriptions(context, classicGroups, targets);
    offsetCommit = new OffsetCommit(context, classicGroups);
    offsetFetch = new OffsetFetch(context);
    deletion = new GroupDeletion(context, groups);
    expiry = new OffsetExpiry(context, groups, clock);
  }

  @Override
  public void load(Consumer<@Nullable Refusal> loaded) {
    context.loop().requireCurrent();
    closed = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
    long began = context.loop().nanos();
    engine.load(
        refusal -> {
          if (refusal == null) {
            open(began);
          } else {
            closed = Coordinator.errorOf(refusal);
            LOG.warn("{}: failed to load groups: {}", context.name(), refusal.reason());
          }
          loaded.accept(refusal);
        });
  }

  private void open(long beganNanos) {
    closed = null;
    context.lostEpochs().loaded(context.stored(), log.mayHaveLostEvents(), log.leaderEpoch());
    expiry.begin();
    int graceMs = log.isReplicated() ? LEASE_MS : 0;
    for (String groupId : context.stored().groupIds()) {
      ClassicGroup stored = context.stored().group(groupId);
      if (stored != null && !stored.members().isEmpty()) {
        revive(groupId, stored, graceMs);
      }
    }
    consumerGroups.revive(graceMs);
    shareMembers.revive(graceMs);
    streamsSessions.revive(graceMs);
    shareStates.removeDeletedTopics();
    held.implicitHoldsChanged();
    int count = context.stored().groupIds().size();
    if (count > 0) {
      LOG.info(
          "{}: groups loaded: {} ({} with members), in {} ms",
          context.name(),
          count,
          classicGroups.all().size()
              + consumerGroups.count()
              + shareMembers.groupCount()
              + streamsSessions.groupCount(),
          (context.loop().nanos() - beganNanos) / CoordinatorContext.NANOS_PER_MS);
    }
  }

  /// Gives every member of a stored group a session.
  private void revive(String groupId, ClassicGroup stored, int graceMs) {
    LiveGroup group = classicGroups.create(groupId, stored.protocolType());
    group.assignedBytes(stored.assignedBytes());
    for (ClassicGroupMember member : stored.members()) {
      LiveMember live = LiveMember.of(member, stored.protocol());
      live.sync(!stored.unassigned());
      rebalances.add(group, live);
      live.session().resume(graceMs);
    }
    if (stored.unassigned()) {
      rebalances.armSync(group);
    } else if (stored.leader() == null) {
      rebalances.begin(group, "the group was downgraded to the classic protocol");
    }
  }

  @Override
  public boolean isOpen() {
    return refusal() == null;
  }

  /// The error for a request; null if the coordinator is open.
  private @Nullable ErrorCode refusal() {
    context.loop().requireCurrent();
    return closed;
  }

  /// Whether requests are served now. If not, `answer` gets the refusal.
  private <A> boolean admits(Consumer<A> answer, Function<ErrorCode, A> refused) {
    ErrorCode refusal = refusal();
    if (refusal != null) {
      answer.accept(refused.apply(refusal));
    }
    return refusal == null;
  }

  @Override
  public void committed(long offset) {
    context.loop().requireCurrent();
    engine.committed(offset);
  }

  @Override
  public void marked(long producerId, boolean committed, long endOffset) {
    context.loop().requireCurrent();
    engine.marked(producerId, committed, endOffset);
  }

  @Override
  public void lost(Refusal refusal) {
    context.loop().requireCurrent();
    ErrorCode code = Coordinator.errorOf(refusal);
    int count = context.stored().groupIds().size();
    closed = code;
    expiry.end();
    List<LiveGroup> dropped = classicGroups.drop();
    consumerGroups.drop();
    shareMembers.drop();
    streamsSessions.drop();
    pending.clear();
    held.drop();
    engine.lost(refusal);
    for (LiveGroup group : dropped) {
      List.copyOf(group.members()).forEach(member -> rebalances.answer(member, code));
    }
    if (count > 0) {
      LOG.info("{}: groups unloaded: {} ({})", context.name(), count, refusal.reason());
    }
  }

  /// Handles JoinGroup. The response is sent when the join phase is complete.
  public void joinGroup(
      JoinGroupRequest request,
      short version,
      ClientIdentity client,
      Consumer<JoinGroupResponse> answer) {
    ErrorCode refusal = refusal();
    DelayedJoin join = new DelayedJoin(version, answer);
    if (refusal == null && groups.excludesConsumers(request.groupId())) {
      answer.accept(join.refused(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, request.memberId()));
    } else if (refusal == null && isOfConsumers(request.groupId())) {
      classicJoinGroup.join(new JoinAttempt(request, client, join));
    } else if (refusal == null) {
      joinGroup.join(new JoinAttempt(request, client, join));
    } else {
      answer.accept(join.refused(refusal, request.memberId()));
    }
  }

  /// Whether the group uses the consumer protocol and has members.
  private boolean isOfConsumers(String groupId) {
    return !context.stored().consumer(groupId).members().isEmpty();
  }

  /// Gives a member its assignment, once the leader has sent it.
  public void syncGroup(SyncGroupRequest request, Consumer<SyncGroupResponse> answer) {
    ErrorCode refusal = refusal();
    if (refusal == null && isOfConsumers(request.groupId())) {
      classicMembers.sync(request, answer);
    } else if (refusal == null) {
      syncGroup.sync(request, answer);
    } else {
      answer.accept(SyncGroup.refused(refusal));
    }
  }

  /// Extends a member's session, and notifies it of a rebalance.
  public void heartbeat(HeartbeatRequest request, Consumer<HeartbeatResponse> answer) {
    ErrorCode refusal = refusal();
    if (refusal == null && isOfConsumers(request.groupId())) {
      classicMembers.heartbeat(request, answer);
    } else if (refusal == null) {
      heartbeat.heartbeat(request, answer);
    } else {
      answer.accept(Heartbeat.response(refusal));
    }
  }

  /// Removes members from a group.
  public void leaveGroup(
      LeaveGroupRequest request, short version, Consumer<LeaveGroupResponse> answer) {
    ErrorCode refusal = refusal();
    if (refusal == null && isOfConsumers(request.groupId())) {
      classicMembers.leave(request, version, answer);
    } else if (refusal == null) {
      leaveGroup.leave(request, version, answer);
    } else {
      answer.accept(LeaveGroup.refused(refusal));
    }
  }

  /// Commits offsets, of topics and partitions that exist. The request has both names and ids of
  /// the topics, whatever its version, and so has the answer.
  public void commitOffsets(
      OffsetCommitRequest request, short version, Consumer<OffsetCommitResponse> answer) {
    commitOffsets(request, version, null, answer);
  }

  /// Commits offsets inside a producer's transaction, which the caller has just verified.
  public void commitOffsets(
      OffsetCommitRequest request,
      short version,
      @Nullable ProducerIdentity producer,
      Consumer<OffsetCommitResponse> answer) {
    if (admits(answer, code -> OffsetCommit.refused(request, code))) {
      offsetCommit.commit(
          request,
          version,
          producer,
          held.afterCommit(request, answer, code -> OffsetCommit.refused(request, code)));
    }
  }

  /// Returns the committed offsets of one group. The request has the names of its topics, whatever
  /// its version, and their ids if the caller knows them. An offset that was never committed is −1.
  ///
  /// @param stable whether to reject an offset that an open transaction may change
  public void fetchOffsets(
      OffsetFetchRequestGroup request, boolean stable, Consumer<OffsetFetchResponseGroup> answer) {
    if (admits(answer, code -> OffsetFetch.refused(request, code))) {
      offsetFetch.fetch(request, stable, given -> firstOffsets.complete(given, answer));
    }
  }

  /// Confirms that this broker is still the coordinator, by committing a no-op record.
  public void confirm(Consumer<ErrorCode> answer) {
    context.loop().requireCurrent();
    GroupEvent nothing = new GroupEvent.OffsetRemoved("", "", 0);
    context.submit(_ -> Decision.of(List.of(nothing), ErrorCode.NONE), answer, answer);
  }

  /// Describes one group.
  public void describeGroup(String groupId, short version, Consumer<DescribedGroup> answer) {
    if (admits(answer, code -> GroupDescriptions.refused(groupId, code))) {
      descriptions.describe(groupId, version, answer);
    }
  }

  /// Handles ConsumerGroupHeartbeat, with which a member joins, stays or leaves.
  public void consumerHeartbeat(
      ConsumerGroupHeartbeatRequest request,
      short version,
      ClientIdentity client,
      Consumer<ConsumerGroupHeartbeatResponse> answer) {
    if (admits(answer, ConsumerHeartbeats::refused)) {
      consumerHeartbeats.heartbeat(request, version, client, answer);
    }
  }

  /// Describes one group of the consumer protocol.
  public void describeConsumerGroup(
      String groupId, Consumer<ConsumerGroupDescribeResponse.DescribedGroup> answer) {
    if (admits(answer, code -> ConsumerDescriptions.refused(groupId, code))) {
      consumerDescriptions.describe(groupId, answer);
    }
  }

  public ShareMembers shareMembers() {
    return shareMembers;
  }

  public ShareStates shareStates() {
    return shareStates;
  }

  public StreamsHeartbeats streams() {
    return streams;
  }

  public StreamsDescriptions streamsDescriptions() {
    return new StreamsDescriptions(context, streamsSessions, classicGroups);
  }

  /// The last rebalances of a group that this broker remembers, oldest first.
  public List<GroupRebalances.Rebalance> rebalances(String groupId) {
    return context.history().of(groupId);
  }

  /// Lists the groups of this partition.
  public void listGroups(ListGroupsRequest request, Consumer<ListGroupsResponse> answer) {
    if (admits(answer, GroupDescriptions::refused)) {
      descriptions.list(request, answer);
    }
  }

  /// A snapshot of all groups, including uncommitted changes; empty while they are not loaded.
  public List<GroupSnapshot> snapshot() {
    return isOpen() ? GroupSnapshot.of(context, groups, classicGroups) : List.of();
  }

  public HeldOffsets heldOffsets() {
    return held;
  }

  /// A failure is left to the next poll of the group's lag.
  public void skip(SkipUnreadable command, Consumer<Boolean> answer) {
    context.submit(command, answer, _ -> answer.accept(false));
  }

  public void storedIds(Consumer<List<String>> answer, Consumer<ErrorCode> refused) {
    context.submit(stored -> Decision.answer(List.copyOf(stored.groupIds())), answer, refused);
  }

  /// The events that rebuild these groups' offsets and queues, once they are committed.
  public void positions(
      List<String> ids, Consumer<List<GroupEvent>> answer, Consumer<ErrorCode> refused) {
    context.submit(stored -> Decision.answer(stored.positions(ids)), answer, refused);
  }

  /// Removes a group that has no members: NONE, or why not.
  public void deleteGroup(String groupId, Consumer<ErrorCode> answer) {
    if (admits(answer, code -> code)) {
      if (groups.isShare(groupId)) {
        shareStates.deleteGroup(groupId, held.afterChange(groupId, answer, code -> code));
      } else {
        deletion.group(groupId, held.afterChange(groupId, answer, code -> code));
      }
    }
  }

  /// Removes offsets of a group.
  public void deleteOffsets(OffsetDeleteRequest request, Consumer<OffsetDeleteResponse> answer) {
    if (admits(answer, GroupDeletion::refused)) {
      deletion.offsets(
          request, held.afterChange(request.groupId(), answer, GroupDeletion::refused));
    }
  }

  /// Removes the offsets of a topic that was deleted. Does nothing while groups are not loaded:
  /// offsets have the id of their topic, so those of a deleted one are never returned, and expire.
  public void topicDeleted(String topic) {
    if (isOpen()) {
      deletion.topic(topic);
      shareStates.removeDeletedTopics();
    }
  }

  /// The stored state, committed or not.
  StoredGroups stored() {
    return context.stored();
  }

  ClassicGroups classicGroups() {
    return classicGroups;
  }

  PendingMembers pending() {
    return pending;
  }
}
