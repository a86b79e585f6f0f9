package barnabas.broker.api.share;

import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.group.GroupCalls;
import barnabas.broker.peer.DescribeSharePartitions;
import barnabas.broker.peer.DescribeSharePartitions.WantedPartition;
import barnabas.broker.peer.SharePartitionsDescribed.PartitionActivity;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.ResultCollector;
import barnabas.broker.share.ShareLink;
import barnabas.coordinator.schema.ShareProgress;
import barnabas.coordinator.share.ShareStates;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.Topic;
import barnabas.wire.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Gathers a share group's state from its coordinator on this broker, and from its partitions'
/// leaders. Owned by the handlers' loop.
record ShareInspection(ApiContext apis, GroupCalls groups) {
  /// A group's state in one partition.
  ///
  /// @param leader null if it did not answer
  record Found(
      PartitionId id, Topic topic, ShareProgress progress, @Nullable PartitionActivity leader) {
    /// The offsets that the group has not looked at; -1 if that is unknown.
    long unread() {
      return leader == null
          ? -1
          : Math.max(0, leader.endOffset() - Math.max(progress.nextOffset(), leader.startOffset()));
    }

    /// The records that are not finished; -1 if that is unknown.
    long lag() {
      return leader == null || progress.nextOffset() < 0
          ? -1
          : unread() + ShareStates.unfinished(progress);
    }
  }

  /// @param answer gets the refusal or null, and the partitions of the topics that the client may
  ///   describe
  void inspect(
      RequestContext context,
      String groupId,
      int recordsMax,
      BiConsumer<@Nullable Refusal, List<Found>> answer) {
    groups.<ShareStates.Described>ask(
        context,
        groupId,
        (coordinator, done) -> coordinator.shareStates().describe(groupId, done),
        ShareStates.Described::refused,
        stored -> {
          SortedMap<PartitionId, Found> found = new TreeMap<>();
          stored
              .partitions()
              .forEach(
                  (id, progress) -> {
                    Topic topic = apis.shard().image().topic(id.topicId());
                    if (topic != null
                        && id.index() < topic.partitions().size()
                        && context.may(Operation.DESCRIBE, Resource.topic(topic.name()))) {
                      found.put(id, new Found(id, topic, progress, null));
                    }
                  });
          askLeaders(
              groupId,
              recordsMax,
              found,
              () ->
                  context.step(() -> answer.accept(stored.refusal(), List.copyOf(found.values()))));
        });
  }

  private void askLeaders(
      String groupId, int recordsMax, Map<PartitionId, Found> found, Runnable done) {
    SortedMap<Integer, List<WantedPartition>> byLeader = new TreeMap<>();
    for (Found each : found.values()) {
      // Only a loaded partition can list its records.
      boolean loads = recordsMax > 0 && ShareStates.unfinished(each.progress) > 0;
      byLeader
          .computeIfAbsent(
              each.topic.partitions().get(each.id.index()).leader(), _ -> new ArrayList<>())
          .add(new WantedPartition(each.id.topicId(), each.id.index(), loads));
    }
    ResultCollector.<Map.Entry<Integer, List<WantedPartition>>, List<PartitionActivity>>all(
        List.copyOf(byLeader.entrySet()),
        (leader, answer) ->
            apis.shares()
                .link()
                .describe(
                    leader.getKey(),
                    new DescribeSharePartitions(groupId, leader.getValue(), recordsMax),
                    answer),
        answers -> {
          for (PartitionActivity each : answers.stream().flatMap(List::stream).toList()) {
            found.computeIfPresent(
                new PartitionId(each.topicId(), each.partition()),
                (_, stored) -> merged(stored, each));
          }
          done.run();
        });
  }

  /// The leader's progress is newer, unless the state was reset since it has loaded it.
  private static Found merged(Found stored, PartitionActivity leader) {
    ShareProgress live =
        leader.progress().hasRemaining() ? ShareLink.progressOf(leader.progress()) : null;
    return live != null && live.stateEpoch() >= stored.progress.stateEpoch()
        ? new Found(stored.id, stored.topic, live, leader)
        : new Found(
            stored.id,
            stored.topic,
            stored.progress,
            leader.withHolders(List.of()).withRecords(List.of()).withDeliverable(true));
  }
}
