package barnabas.coordinator.classic;

import barnabas.coordinator.membership.ConsumerProtocol;
import barnabas.coordinator.membership.CoordinatorContext;
import barnabas.coordinator.membership.GroupSettings;
import barnabas.coordinator.state.ClassicGroup;
import barnabas.coordinator.state.ClassicGroupMember;
import barnabas.coordinator.state.GroupIds;
import barnabas.coordinator.state.StoredSize;
import barnabas.wire.ErrorCode;
import barnabas.wire.JoinGroupRequest;
import barnabas.wire.JoinGroupResponse;
import barnabas.world.Randomness;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Handles JoinGroup: issues member ids (KIP-394), adds new members, and lets known members rejoin,
/// static ones under a new id (KIP-345). Owned by the coordinator's loop.
public final class JoinGroup {
  public static final int FIRST_WITH_ID_REQUIRED = 4;
  private static final int FIRST_WITH_SKIP_ASSIGNMENT = 9;
  private static final int PROTOCOLS_MAX = 100;
  private static final int CLIENT_ID_CHARS_MAX = 255;

  private final CoordinatorContext context;
  private final ClassicGroups groups;
  private final PendingMembers pending;
  private final Rebalances rebalances;
  private final Randomness randomness;

  public JoinGroup(
      CoordinatorContext context,
      ClassicGroups groups,
      PendingMembers pending,
      Rebalances rebalances,
      Randomness randomness) {
    this.context = context;
    this.groups = groups;
    this.pending = pending;
    this.rebalances = rebalances;
    this.randomness = randomness;
  }

  public void join(JoinAttempt applicant) {
    JoinGroupRequest request = applicant.request();
    ErrorCode malformed = malformed(request);
    if (malformed != ErrorCode.NONE) {
      refuse(applicant, malformed);
      return;
    }
    boolean ofOtherType =
        !context.stored().consumer(request.groupId()).isNothing()
            || context.stored().streams(request.groupId()) != null;
    if (ofOtherType && !takeOver(request)) {
      refuse(applicant, ErrorCode.COORDINATOR_NOT_AVAILABLE);
      return;
    }
    LiveGroup group = groups.group(request.groupId());
    if (!request.memberId().isEmpty()) {
      joinAgain(group, applicant);
    } else if (request.groupInstanceId() != null) {
      joinStatic(group, applicant, request.groupInstanceId());
    } else {
      joinFirst(group, applicant);
    }
  }

  /// Converts an empty consumer-protocol or streams group to a classic group.
  ///
  /// @return whether that succeeded
  private boolean takeOver(JoinGroupRequest request) {
    return context.submit(
            new GenerationCommand.TakeOver(
                request.groupId(), request.protocolType(), context.loop().wallMs()),
            _ -> {},
            _ -> {})
        != null;
  }

  /// Why a request is invalid, whatever the group is; NONE if it is valid.
  public ErrorCode malformed(JoinGroupRequest request) {
    GroupSettings settings = context.settings();
    if (!GroupIds.isValid(request.groupId())) {
      return ErrorCode.INVALID_GROUP_ID;
    }
    if (request.sessionTimeoutMs() < settings.sessionTimeoutMinMs()
        || request.sessionTimeoutMs() > settings.sessionTimeoutMaxMs()) {
      return ErrorCode.INVALID_SESSION_TIMEOUT;
    }
    boolean speaks = !request.protocolType().isEmpty() && !request.protocols().isEmpty();
    return speaks && request.protocols().size() <= PROTOCOLS_MAX
        ? ErrorCode.NONE
        : ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
  }

  /// Handles a dynamic member without an id. From version 4 on it is given one and must rejoin with
  /// it, so that a client which times out and retries does not become two members.
  private void joinFirst(@Nullable LiveGroup group, JoinAttempt applicant) {
    ErrorCode unfit = unfit(group, applicant, null);
    if (unfit != ErrorCode.NONE) {
      refuse(applicant, unfit);
      return;
    }
    String id = newId(applicant.client().id());
    if (applicant.join().version() < FIRST_WITH_ID_REQUIRED) {
      add(group, applicant, id);
      return;
    }
    pending.add(applicant.request().groupId(), id);
    if (group != null) {
      rebalances.arrived(group);
    }
    answer(applicant, ErrorCode.MEMBER_ID_REQUIRED, id);
  }

  /// A static member that has just started.
  private void joinStatic(@Nullable LiveGroup group, JoinAttempt applicant, String instanceId) {
    String old = group == null ? null : group.memberIdOf(instanceId);
    LiveMember before = group == null || old == null ? null : group.member(old);
    ErrorCode unfit = unfit(group, applicant, before);
    if (unfit != ErrorCode.NONE) {
      refuse(applicant, unfit);
    } else if (group == null || before == null) {
      add(group, applicant, newId(instanceId));
    } else {
      replace(group, before, applicant, newId(instanceId));
    }
  }

  /// A member that has an id already.
  private void joinAgain(@Nullable LiveGroup group, JoinAttempt applicant) {
    String groupId = applicant.request().groupId();
    String id = applicant.request().memberId();
    String instanceId = applicant.request().groupInstanceId();
    boolean isPending = instanceId == null && pending.contains(groupId, id);
    LiveMember member = group == null ? null : group.member(id);
    ErrorCode refusal = isPending ? ErrorCode.NONE : membership(group, id, instanceId);
    if (refusal == ErrorCode.NONE) {
      refusal = unfit(group, applicant, member);
    }
    if (refusal != ErrorCode.NONE) {
      refuse(applicant, refusal);
    } else if (isPending) {
      pending.remove(groupId, id);
      add(group, applicant, id);
    } else if (group != null && member != null) {
      rejoin(group, member, applicant);
    }
  }

  private static ErrorCode membership(
      @Nullable LiveGroup group, String id, @Nullable String instanceId) {
    return group == null ? ErrorCode.UNKNOWN_MEMBER_ID : group.membership(id, instanceId);
  }

  /// Checks whether the group can accept the member: NONE, or the error.
  ///
  /// @param before the existing member that it replaces; null if it is new
  private ErrorCode unfit(
      @Nullable LiveGroup group, JoinAttempt applicant, @Nullable LiveMember before) {
    LiveMember candidate = applicant.member("", applicant.protocols(), false);
    int bytes = candidate.bytes();
    if (group != null) {
      if (!group.protocolType.equals(applicant.request().protocolType())
          || !group.supportsOneOf(candidate.protocols, before)) {
        return ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
      }
      if (before == null && group.members().size() >= context.settings().membersMax()) {
        return ErrorCode.GROUP_MAX_SIZE_REACHED;
      }
      bytes += group.bytes() - (before == null ? 0 : before.bytes());
    }
    if (bytes > context.settings().batchBytesMax()) {
      return ErrorCode.MESSAGE_TOO_LARGE;
    }
    int more = candidate.memoryBytes() - (before == null ? 0 : before.memoryBytes());
    boolean fits = context.memory().fitsMembers(more) && hasSpaceFor(applicant.request().groupId());
    return fits ? ErrorCode.NONE : ErrorCode.COORDINATOR_NOT_AVAILABLE;
  }

  private boolean hasSpaceFor(String groupId) {
    return context.stored().knows(groupId)
        || context.memory().fitsStored(StoredSize.ofGroup(groupId));
  }

  /// Adds a new member.
  private void add(@Nullable LiveGroup existing, JoinAttempt applicant, String id) {
    JoinGroupRequest request = applicant.request();
    LiveGroup group =
        existing == null ? groups.create(request.groupId(), request.protocolType()) : existing;
    LiveMember member = applicant.member(id, applicant.keptProtocols(), false);
    rebalances.add(group, member, applicant.join());
    group.changes.joined(member.name());
    if (group.rebalance == null) {
      rebalances.begin(group, applicant.reason("a member joined"));
    } else {
      rebalances.arrived(group);
      rebalances.proceed(group);
    }
  }

  /// A member joins again: because it was asked to, because its first response was lost, or because
  /// it wants a rebalance.
  private void rejoin(LiveGroup group, LiveMember member, JoinAttempt applicant) {
    boolean changed = !applicant.says(member);
    ClassicGroup stored = context.stored().group(group.id);
    boolean leads = stored != null && member.id.equals(stored.leader());
    boolean calm = group.rebalance == null && !changed;
    if (stored != null && calm && (stored.unassigned() || !leads)) {
      member.touch();
      groups.answer(
          group,
          applicant.join().answer(),
          applicant.join().joined(stored, member.id),
          code -> applicant.join().refused(code, member.id));
      return;
    }
    again(group, member, applicant, member.id);
    rebalances.begin(
        group, applicant.reason(changed ? "a member changed its metadata" : "the leader rejoined"));
    rebalances.proceed(group);
  }

  /// Puts the applicant in the place of a member, with its JoinGroup parked.
  private LiveMember again(LiveGroup group, LiveMember before, JoinAttempt applicant, String id) {
    LiveMember member = applicant.member(id, applicant.keptProtocols(), before.isSettled());
    rebalances.remove(group, before);
    rebalances.add(group, member, applicant.join());
    boolean same = id.equals(before.id);
    rebalances.answer(
        before, same ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.FENCED_INSTANCE_ID);
    return member;
  }

  /// A static member is back under a new id, and the old id is fenced. If its subscription is
  /// unchanged, there is no rebalance.
  private void replace(LiveGroup group, LiveMember before, JoinAttempt applicant, String id) {
    ClassicGroup stored = context.stored().group(group.id);
    LiveMember member = again(group, before, applicant, id);
    ClassicGroupMember was = stored == null ? null : stored.member(before.id);
    String protocol = stored == null ? null : stored.protocol();
    if (stored != null
        && was != null
        && protocol != null
        && isUnchanged(group, member, stored, was)) {
      ClassicGroupMember renamed = member.stored(protocol).withAssignment(was.assignment());
      resume(group, member, applicant, before.id, renamed);
    } else {
      group.changes.joined(member.name());
      rebalances.begin(group, applicant.reason("a static member rejoined"));
      rebalances.proceed(group);
    }
  }

  /// Whether a static member can rejoin without a rebalance: the same protocol is selected, and it
  /// subscribes to the same topics. Other metadata, such as its owned partitions, may differ.
  private static boolean isUnchanged(
      LiveGroup group, LiveMember member, ClassicGroup stored, ClassicGroupMember was) {
    String leader = stored.leader();
    LiveMember led = leader == null ? null : group.member(leader);
    String vote = group.vote(led == null ? member : led);
    return group.rebalance == null
        && !stored.unassigned()
        && vote.equals(stored.protocol())
        && ConsumerProtocol.sameTopics(member.metadata(vote), was.subscription());
  }

  private void resume(
      LiveGroup group,
      LiveMember member,
      JoinAttempt applicant,
      String oldId,
      ClassicGroupMember renamed) {
    DelayedJoin join = applicant.join();
    member.takeJoin();
    ClassicGroup before = context.stored().group(group.id);
    String leader = before == null || before.leader() == null ? "" : before.leader();
    boolean canSkip = join.version() >= FIRST_WITH_SKIP_ASSIGNMENT;
    Consumer<JoinGroupResponse> answer = group.owed.owe(join.answer());
    ClassicGroup next =
        context.submit(
            new GenerationCommand.Replace(group.id, oldId, renamed),
            generation -> answer.accept(join.rejoined(generation, member.id, leader, canSkip)),
            refusal -> answer.accept(join.refused(refusal, member.id)));
    if (!groups.isCurrent(group)) {
      return;
    }
    member.touch();
    if (next == null) {
      rebalances.begin(group, "a static member rejoined and its new id could not be stored");
    }
  }

  public void refuse(JoinAttempt applicant, ErrorCode code) {
    answer(applicant, code, applicant.request().memberId());
  }

  public void answer(JoinAttempt applicant, ErrorCode code, String memberId) {
    DelayedJoin join = applicant.join();
    context.answer(
        join.answer(), join.refused(code, memberId), other -> join.refused(other, memberId));
  }

  /// A new member id that begins with the client's or instance's name.
  public String newId(String of) {
    String prefix = of.length() <= CLIENT_ID_CHARS_MAX ? of : of.substring(0, CLIENT_ID_CHARS_MAX);
    return prefix + "-" + new UUID(randomness.nextLong(), randomness.nextLong());
  }
}
