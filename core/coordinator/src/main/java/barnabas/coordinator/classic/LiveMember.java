package barnabas.coordinator.classic;

import barnabas.coordinator.membership.ClientIdentity;
import barnabas.coordinator.membership.MemberSession;
import barnabas.coordinator.membership.MembershipChanges;
import barnabas.coordinator.state.ClassicGroup;
import barnabas.coordinator.state.ClassicGroupMember;
import barnabas.coordinator.state.ClassicProtocol;
import barnabas.wire.SyncGroupResponse;
import barnabas.world.Invariant;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The in-memory state of a classic member: its session and its delayed JoinGroup or SyncGroup.
/// Owned by its [LiveGroup].
public final class LiveMember {
  /// An upper estimate of a member's bytes in a stored group, without strings and buffers.
  private static final int FIXED_BYTES = 64;

  public final String id;
  public final @Nullable String instanceId;
  public final ClientIdentity client;
  public final int sessionTimeoutMs;
  public final int rebalanceTimeoutMs;

  /// In the member's order of preference.
  public final List<ClassicProtocol> protocols;

  private @Nullable DelayedJoin parkedJoin;
  private @Nullable Consumer<SyncGroupResponse> parkedSync;
  private boolean settled;
  private boolean synced = true;
  private @Nullable MemberSession session;

  /// @param settled whether it was in a generation already
  public LiveMember(
      String id,
      @Nullable String instanceId,
      ClientIdentity client,
      int sessionTimeoutMs,
      int rebalanceTimeoutMs,
      List<ClassicProtocol> protocols,
      boolean settled) {
    this.id = id;
    this.instanceId = instanceId;
    this.client = client;
    this.sessionTimeoutMs = sessionTimeoutMs;
    this.rebalanceTimeoutMs = rebalanceTimeoutMs;
    this.protocols = protocols;
    this.settled = settled;
  }

  /// A stored member when its group is loaded. Of its protocols only the chosen one is known.
  public static LiveMember of(ClassicGroupMember member, @Nullable String protocol) {
    return new LiveMember(
        member.id(),
        member.instanceId(),
        new ClientIdentity(member.clientId(), member.clientHost()),
        member.sessionTimeoutMs(),
        member.rebalanceTimeoutMs(),
        protocol == null
            ? List.of()
            : List.of(new ClassicProtocol(protocol, member.subscription())),
        true);
  }

  /// Its name in the log.
  public String name() {
    return MembershipChanges.name(id, instanceId);
  }

  boolean isStatic() {
    return instanceId != null;
  }

  /// Sets its session, which it has while it is in a group.
  void begin(MemberSession begun) {
    session = begun;
  }

  /// Extends its session.
  public void touch() {
    session().touch();
  }

  public MemberSession session() {
    return Objects.requireNonNull(session, "the member is in no group");
  }

  /// Keeps a JoinGroup until the others have joined too.
  void park(DelayedJoin join) {
    Invariant.check(parkedJoin == null, "an earlier JoinGroup must be answered", "a member");
    parkedJoin = join;
  }

  /// Whether it has asked to be in the next generation.
  boolean hasJoined() {
    return parkedJoin != null;
  }

  /// Removes the delayed JoinGroup, which the caller must answer; null if there is none.
  @Nullable DelayedJoin takeJoin() {
    DelayedJoin join = parkedJoin;
    parkedJoin = null;
    return join;
  }

  /// Keeps a SyncGroup until the leader has assigned.
  void park(Consumer<SyncGroupResponse> sync) {
    Invariant.check(parkedSync == null, "an earlier SyncGroup must be answered", "a member");
    parkedSync = sync;
  }

  /// Removes the delayed SyncGroup, which the caller must answer; null if there is none.
  @Nullable Consumer<SyncGroupResponse> takeSync() {
    Consumer<SyncGroupResponse> sync = parkedSync;
    parkedSync = null;
    return sync;
  }

  /// Whether one of its requests is parked, so that it can't send heartbeats.
  boolean isWaiting() {
    return parkedJoin != null || parkedSync != null;
  }

  /// Notes that it is in a generation that was stored.
  void settle() {
    settled = true;
    synced = false;
  }

  /// Whether it was ever in a stored generation. If not, its client may be gone.
  boolean isSettled() {
    return settled;
  }

  /// Notes whether it has asked for its assignment in this generation, or needn't.
  public void sync(boolean asked) {
    synced = asked;
  }

  boolean isSynced() {
    return synced;
  }

  boolean supports(String protocol) {
    return protocols.stream().anyMatch(each -> each.name().equals(protocol));
  }

  /// Its metadata for a protocol; empty if it does not support it.
  ByteBuffer metadata(String protocol) {
    for (ClassicProtocol each : protocols) {
      if (each.name().equals(protocol)) {
        return each.metadata();
      }
    }
    return ClassicGroup.NOTHING;
  }

  /// An upper bound of its size in a stored group, without its assignment.
  public int bytes() {
    int widest = 0;
    for (ClassicProtocol protocol : protocols) {
      widest = Math.max(widest, protocol.metadata().remaining());
    }
    String instance = instanceId == null ? "" : instanceId;
    int chars = id.length() + instance.length() + client.id().length() + client.host().length();
    return FIXED_BYTES + Character.BYTES * chars + widest;
  }

  /// The memory that it takes, without its assignment.
  public int memoryBytes() {
    int all = bytes();
    for (ClassicProtocol protocol : protocols) {
      all +=
          FIXED_BYTES
              + Character.BYTES * protocol.name().length()
              + protocol.metadata().remaining();
    }
    return all;
  }

  /// The member as it is stored in a new generation that uses `protocol`.
  public ClassicGroupMember stored(String protocol) {
    return new ClassicGroupMember(
        id,
        instanceId,
        client.id(),
        client.host(),
        rebalanceTimeoutMs,
        sessionTimeoutMs,
        metadata(protocol),
        ClassicGroup.NOTHING);
  }
}
