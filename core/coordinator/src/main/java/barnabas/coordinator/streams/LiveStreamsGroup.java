package barnabas.coordinator.streams;

import barnabas.coordinator.assignment.TopicCatalogue;
import barnabas.coordinator.membership.MemberSession;
import barnabas.coordinator.schema.StreamsMemberValue.Task;
import barnabas.wire.StreamsGroupHeartbeatRequest.TaskOffset;
import barnabas.wire.StreamsGroupHeartbeatRequest.Topology;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The state of a streams group with members that is not stored. Owned by the coordinator's loop.
/// Times are those of the loop's monotonic clock.
final class LiveStreamsGroup {
  final SortedMap<String, Member> members = new TreeMap<>();

  /// The end of the initial rebalance delay.
  long delayEndsNanos;

  long changedNanos;

  /// The earliest time for the next assignment.
  long assignableNanos;

  /// The earliest time to ask a member for the topology's description.
  long describableNanos;

  private @Nullable Cached cached;

  LiveStreamsGroup(long nowNanos) {
    delayEndsNanos = nowNanos;
    changedNanos = nowNanos;
    assignableNanos = nowNanos;
    describableNanos = nowNanos;
  }

  /// The layout of a topology, which is derived again only when it or the topics have changed.
  TaskLayout layout(Topology topology, TopicCatalogue topics) {
    if (cached == null || cached.version != topics.version() || !cached.topology.equals(topology)) {
      cached = new Cached(topology, topics.version(), new TaskLayout(topology, topics));
    }
    return cached.layout;
  }

  private record Cached(Topology topology, long version, TaskLayout layout) {}

  /// A member's session and last reports.
  static final class Member {
    final MemberSession session;

    /// The held tasks that it last reported; null if it has not reported to this coordinator.
    @Nullable Set<Task> owned;

    /// When it was last told to revoke tasks.
    long revokingSinceNanos;

    List<TaskOffset> offsets = List.of();
    List<TaskOffset> endOffsets = List.of();

    Member(MemberSession session, long nowNanos) {
      this.session = session;
      this.revokingSinceNanos = nowNanos;
    }
  }
}
