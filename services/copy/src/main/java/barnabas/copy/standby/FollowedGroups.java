package barnabas.copy.standby;

import static java.util.Objects.requireNonNull;

import barnabas.client.TopicPartition;
import barnabas.coordinator.state.CommittedOffset;
import barnabas.coordinator.state.GroupEvent;
import barnabas.coordinator.state.ShareEvent;
import barnabas.copy.standby.PartitionFollower.Policy;
import barnabas.copy.state.OffsetEvents;
import barnabas.copy.state.QueueState;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.schema.StagedGroup;
import barnabas.record.RecordBatches;
import barnabas.wire.TakeStandbyPointResponse.PointCommit;
import barnabas.wire.TakeStandbyPointResponse.PointTopic;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The source's groups and queues, replayed from its `__consumer_offsets`, and which of their
/// offsets the standby still lacks. Owned by the copier's thread.
///
/// So an offset that was committed in a transaction is in a point exactly if its records are.
final class FollowedGroups {

  static final String TOPIC = InternalTopic.CONSUMER_OFFSETS.topicName();

  private static final int REFRESH_TURNS = 50;

  private final List<PartitionFollower> followers = new ArrayList<>();
  private final List<OffsetEvents> logs = new ArrayList<>();
  private final Map<String, Group> groups = new HashMap<>();
  private final SortedSet<String> changed = new TreeSet<>();
  private Uuid topicId = Uuid.ZERO;
  private int turn;

  /// The last event of an offset.
  ///
  /// @param offset null if it was deleted
  private record Commit(long position, @Nullable CommittedOffset offset) {}

  private static final class Group {
    final OffsetEvents log;
    final SortedMap<TopicPartition, Commit> offsets = new TreeMap<>();
    final Map<PartitionId, QueueState> queues = new LinkedHashMap<>();
    final Set<TopicPartition> changedOffsets = new HashSet<>();
    final Set<PartitionId> changedQueues = new HashSet<>();

    /// Until then, the standby may have offsets of this group that the source lacks.
    boolean wasApplied;

    Group(OffsetEvents log) {
      this.log = log;
    }
  }

  /// The followers of the partitions of `__consumer_offsets`.
  List<PartitionFollower> followers(PointTopic topic) {
    if (!topic.topicId().equals(topicId)) {
      topicId = topic.topicId();
      followers.clear();
      logs.clear();
      groups.clear();
      changed.clear();
    }
    while (followers.size() < topic.partitions().size()) {
      var log = new OffsetEvents();
      logs.add(log);
      followers.add(
          new PartitionFollower(
              new TopicPartition(TOPIC, followers.size()),
              topicId,
              Policy.IN_MEMORY,
              PartitionFollower.Copy.empty(Uuid.ZERO),
              (_, batches, _) ->
                  RecordBatches.in(batches.records()).forEach(each -> apply(log, log.add(each)))));
    }
    return followers;
  }

  /// Counts the transactions whose markers lie beyond the point.
  void commit(List<PointCommit> commits) {
    for (PointCommit each : commits) {
      if (each.topic().equals(TOPIC) && each.partition() < logs.size()) {
        OffsetEvents log = logs.get(each.partition());
        apply(log, log.commit(each.producerId()));
      }
    }
  }

  /// Has all offsets in some topics staged again.
  void refresh(Predicate<String> names, Predicate<Uuid> sourceIds) {
    groups.forEach(
        (id, group) -> {
          group.offsets.keySet().stream()
              .filter(each -> names.test(each.topic()))
              .forEach(group.changedOffsets::add);
          group.queues.keySet().stream()
              .filter(each -> sourceIds.test(each.topicId()))
              .forEach(group.changedQueues::add);
          if (!group.changedOffsets.isEmpty() || !group.changedQueues.isEmpty()) {
            changed.add(id);
          }
        });
  }

  /// Has a share of the groups staged again, in turn. That repairs offsets which a client has
  /// changed on the standby, or shows that a group has members there.
  void refreshNext() {
    turn = (turn + 1) % REFRESH_TURNS;
    groups.forEach(
        (id, group) -> {
          if (Math.floorMod(id.hashCode(), REFRESH_TURNS) == turn) {
            group.changedOffsets.addAll(group.offsets.keySet());
            group.changedQueues.addAll(group.queues.keySet());
            changed.add(id);
          }
        });
  }

  /// The changes since the last [#applied].
  List<StagedGroup> changes(GroupPositions positions) {
    List<StagedGroup> all = new ArrayList<>();
    for (String id : changed) {
      Group group = requireNonNull(groups.get(id));
      boolean replaces = hasDeletion(group, positions);
      List<StagedGroup.StagedOffset> offsets = new ArrayList<>();
      group.offsets.forEach(
          (partition, commit) -> {
            if (commit.offset != null && (replaces || group.changedOffsets.contains(partition))) {
              positions.ofGroup(partition, commit.offset).ifPresent(offsets::add);
            }
          });
      group.queues.forEach(
          (partition, state) -> {
            if (replaces || group.changedQueues.contains(partition)) {
              positions.ofQueue(partition, state).ifPresent(offsets::add);
            }
          });
      if (replaces || !offsets.isEmpty()) {
        all.add(new StagedGroup(id, replaces || !group.wasApplied, offsets));
      }
    }
    return all;
  }

  /// Notes that the standby has all changes, except those of some groups.
  void applied(Set<String> refused) {
    for (String id : List.copyOf(changed)) {
      if (!refused.contains(id)) {
        changed.remove(id);
        Group group = requireNonNull(groups.get(id));
        group.wasApplied = true;
        group.changedOffsets.clear();
        group.changedQueues.clear();
        long settled = group.log.firstOpenPosition();
        group.offsets.values().removeIf(each -> each.offset == null && each.position < settled);
        group.queues.values().removeIf(QueueState::isDeleted);
        if (group.offsets.isEmpty() && group.queues.isEmpty()) {
          groups.remove(id);
        }
      }
    }
  }

  private static boolean hasDeletion(Group group, GroupPositions positions) {
    return group.changedOffsets.stream()
            .filter(positions::isFollowed)
            .anyMatch(each -> requireNonNull(group.offsets.get(each)).offset == null)
        || group.changedQueues.stream()
            .filter(positions::isFollowed)
            .anyMatch(each -> !requireNonNull(group.queues.get(each)).hasBegun());
  }

  private void apply(OffsetEvents log, List<OffsetEvents.Stored> events) {
    for (OffsetEvents.Stored each : events) {
      if (each.event() instanceof GroupEvent.OffsetStored stored) {
        var partition = new TopicPartition(stored.topic(), stored.partition());
        put(change(stored.groupId(), log), partition, new Commit(each.position(), stored.offset()));
      } else if (each.event() instanceof GroupEvent.OffsetRemoved removed) {
        var partition = new TopicPartition(removed.topic(), removed.partition());
        put(change(removed.groupId(), log), partition, new Commit(each.position(), null));
      } else if (each.event()
          instanceof GroupEvent.ShareChanged(String id, ShareEvent.Progress progress)) {
        queue(change(id, log), progress.partition()).apply(progress.value());
      } else if (each.event() instanceof GroupEvent.ShareChanged(String id, ShareEvent.Page page)) {
        queue(change(id, log), page.partition()).apply(page);
      }
    }
  }

  private Group change(String id, OffsetEvents log) {
    changed.add(id);
    return groups.computeIfAbsent(id, _ -> new Group(log));
  }

  private static void put(Group group, TopicPartition partition, Commit commit) {
    group.changedOffsets.add(partition);
    group.offsets.merge(
        partition, commit, (old, next) -> next.position > old.position ? next : old);
  }

  private static QueueState queue(Group group, PartitionId partition) {
    group.changedQueues.add(partition);
    return group.queues.computeIfAbsent(partition, _ -> new QueueState());
  }
}
