package barnabas.coordinator;

import barnabas.coordinator.assignment.TopicCatalogue.TopicInfo;
import barnabas.coordinator.classic.ClassicGroups;
import barnabas.coordinator.classic.LiveGroup;
import barnabas.coordinator.membership.CoordinatorContext;
import barnabas.coordinator.schema.ShareProgress;
import barnabas.coordinator.share.ShareStates;
import barnabas.coordinator.state.ConsumerGroup;
import barnabas.coordinator.state.ShareGroup;
import barnabas.coordinator.state.StoredOffsets;
import barnabas.coordinator.state.StreamsGroup;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An immutable snapshot of a group, for metrics and lag checks.
///
/// @param state Kafka's name for it, such as `Stable`
/// @param rebalances the rebalances since it got its first member; with the consumer protocol, the
///   target assignment epoch
/// @param positions its committed offsets
/// @param omitted the number of further offsets, if it is [#condensed]
/// @param leftTopics the topics in which it has offsets, but to which its members no longer
///   subscribe
public record GroupSnapshot(
    String groupId,
    String state,
    int members,
    int rebalances,
    List<Position> positions,
    int omitted,
    Set<String> leftTopics) {

  public GroupSnapshot(
      String groupId, String state, int members, int rebalances, List<Position> positions) {
    this(groupId, state, members, rebalances, positions, 0, Set.of());
  }

  public boolean isQueue() {
    return !positions.isEmpty() && positions.getFirst().queue() != null;
  }

  /// The same with one position of each topic.
  public GroupSnapshot condensed() {
    Set<String> topics = new HashSet<>();
    List<Position> kept = new ArrayList<>(1);
    for (Position position : positions) {
      if (topics.add(position.topic())) {
        kept.add(position);
      }
    }
    return new GroupSnapshot(
        groupId,
        state,
        members,
        rebalances,
        kept,
        omitted + positions.size() - kept.size(),
        leftTopics);
  }

  /// A committed offset.
  ///
  /// @param topicId zero if unknown
  /// @param queue a share group's progress, whose start offset is the position; else null
  public record Position(
      String topic, Uuid topicId, int partition, long offset, @Nullable ShareProgress queue) {
    /// The records after the offset that a share group has finished.
    public long finished() {
      return queue == null ? 0 : queue.nextOffset() - offset - ShareStates.unfinished(queue);
    }
  }

  static List<GroupSnapshot> of(
      CoordinatorContext context, GroupDirectory groups, ClassicGroups classicGroups) {
    List<GroupSnapshot> surveys = new ArrayList<>();
    for (String groupId : groups.groupIds()) {
      if (context.stored().share(groupId) instanceof ShareGroup share) {
        surveys.add(of(context, groupId, share));
        continue;
      }
      ConsumerGroup consumer = context.stored().consumer(groupId);
      LiveGroup classic = classicGroups.group(groupId);
      int members = consumer.members().size();
      int rebalances = Math.max(0, consumer.targetEpoch());
      if (classic != null) {
        members += classic.members().size();
        rebalances += classic.rebalances();
      }
      if (context.stored().streams(groupId) instanceof StreamsGroup streams) {
        members += streams.members().size();
        rebalances += streams.value().targetEpoch();
      }
      StoredOffsets offsets = context.stored().offsets(groupId);
      Set<String> left = new HashSet<>();
      if (members > 0 && groups.hasKnownSubscriptions(groupId)) {
        offsets.topics().stream()
            .filter(groups.subscribedTopics(groupId).negate())
            .forEach(left::add);
      }
      surveys.add(
          new GroupSnapshot(
              groupId,
              groups.state(groupId).kafkaName,
              members,
              rebalances,
              positions(offsets),
              0,
              Set.copyOf(left)));
    }
    return surveys;
  }

  private static GroupSnapshot of(CoordinatorContext context, String groupId, ShareGroup group) {
    List<Position> positions = new ArrayList<>();
    group
        .progress()
        .forEach(
            (partition, progress) -> {
              if (context.topics().withId(partition.topicId()) instanceof TopicInfo topic
                  && progress.startOffset() >= 0) {
                positions.add(
                    new Position(
                        topic.name(),
                        topic.id(),
                        partition.index(),
                        progress.startOffset(),
                        progress));
              }
            });
    return new GroupSnapshot(
        groupId, group.state().kafkaName, group.members().size(), group.epoch(), positions);
  }

  private static List<Position> positions(StoredOffsets offsets) {
    return offsets.topics().stream().flatMap(topic -> positions(offsets, topic)).toList();
  }

  private static Stream<Position> positions(StoredOffsets offsets, String topic) {
    return offsets.partitions(topic).entrySet().stream()
        .map(
            each ->
                new Position(
                    topic,
                    each.getValue().topicId(),
                    each.getKey(),
                    each.getValue().offset(),
                    null));
  }
}
