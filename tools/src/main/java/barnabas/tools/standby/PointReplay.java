package barnabas.tools.standby;

import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.metadata.schema.StagedBatches;
import barnabas.metadata.schema.StagedGroup;
import barnabas.metadata.schema.StagedPoint;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.tools.transfer.Endpoint;
import barnabas.tools.transfer.TopicDefinition;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Applies a stored point to the standby. It needs no source, and may be repeated: the copier, a
/// restarted copier and a promotion all use it.
///
/// @param topics the standby's, by their ids. Entries of deleted topics are skipped
record PointReplay(
    Endpoint standby, Staging staging, Staging.Stored stored, Map<Uuid, TopicDefinition> topics) {

  /// What the point's entries would do.
  ///
  /// @param incomplete the partitions that would end before the point, as after an unclean election
  ///   in the standby itself
  /// @param groups those whose offsets would be set
  record Preview(SortedSet<TopicPartition> incomplete, SortedSet<String> groups) {}

  static Map<Uuid, TopicDefinition> byId(Collection<TopicDefinition> topics) {
    return topics.stream().collect(Collectors.toMap(TopicDefinition::topicId, each -> each));
  }

  /// @param skipped partitions whose entries are left out
  /// @return the reason for each group that has refused its offsets
  SortedMap<String, String> apply(Set<TopicPartition> skipped) {
    var appends = new Appends(standby);
    List<StagedGroup> groups = new ArrayList<>();
    staging.readEntries(
        stored,
        entry -> {
          if (entry instanceof StagedGroup group) {
            groups.add(group);
          } else if (entry instanceof StagedBatches staged
              && partition(staged.topicId(), staged.partition()) instanceof TopicPartition to
              && !skipped.contains(to)) {
            appends.add(
                to,
                new CopyAdmin.Batches(
                    staged.topicId(), staged.offset(), staged.logStartOffset(), staged.batches()));
          }
        });
    appends.flush();
    return new GroupUpdates(standby, this::partition).apply(groups);
  }

  /// Reads all entries, and changes nothing.
  Preview preview() {
    Map<TopicPartition, Long> ends =
        standby.endOffsets(TopicDefinition.partitionsOf(topics.values()));
    var preview = new Preview(new TreeSet<>(), new TreeSet<>());
    staging.readEntries(
        stored,
        entry -> {
          if (entry instanceof StagedGroup group) {
            preview.groups.add(group.groupId());
          } else if (entry instanceof StagedBatches staged
              && partition(staged.topicId(), staged.partition()) instanceof TopicPartition to) {
            ends.computeIfPresent(to, (_, end) -> endAfter(staged, end));
          }
        });
    for (StagedPoint.CoveredTopic topic : stored.point().topics()) {
      for (int index = 0; index < topic.endOffsets().size(); index++) {
        if (partition(topic.topicId(), index) instanceof TopicPartition partition
            && ends.getOrDefault(partition, 0L) < topic.endOffsets().get(index)) {
          preview.incomplete.add(partition);
        }
      }
    }
    return preview;
  }

  private static long endAfter(StagedBatches staged, long end) {
    if (staged.offset() > end) {
      return end;
    }
    long next = Math.max(end, staged.logStartOffset());
    for (RecordBatch batch : RecordBatches.in(staged.batches())) {
      next = Math.max(next, batch.nextOffset());
    }
    return next;
  }

  private @Nullable TopicPartition partition(Uuid topicId, int index) {
    return topics.get(topicId) instanceof TopicDefinition topic
        ? new TopicPartition(topic.name(), index)
        : null;
  }
}
