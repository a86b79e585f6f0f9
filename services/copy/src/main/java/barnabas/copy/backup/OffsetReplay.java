package barnabas.copy.backup;

import barnabas.client.CommittedOffset;
import barnabas.client.TopicPartition;
import barnabas.coordinator.schema.ShareProgress;
import barnabas.coordinator.state.GroupEvent;
import barnabas.coordinator.state.ShareEvent;
import barnabas.copy.state.GroupOffsets;
import barnabas.copy.state.OffsetEvents;
import barnabas.copy.state.QueueState;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.PartitionId;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds the groups' offsets at a [RestorePoint], in the stored records of `__consumer_offsets`. So
/// an offset that was committed in a transaction is restored exactly if its records are. Owned by
/// one thread.
public final class OffsetReplay {

  private final RestorePoint point;
  private final Map<Uuid, String> topicNames = new HashMap<>();
  private final Map<Key, Commit> commits = new HashMap<>();
  private final Map<String, List<Manifest.StoredPartition>> partitions = new HashMap<>();
  private final Map<Key, QueueState> queues = new HashMap<>();
  private final Set<Key> later = new HashSet<>();

  private record Key(String group, boolean isQueue, TopicPartition partition) {}

  /// @param position that of its record; the last in the log wins, whichever marker comes first
  /// @param offset null if it was deleted
  private record Commit(Key key, long position, @Nullable CommittedOffset offset) {}

  /// From batches without transactions, which all count.
  public OffsetReplay(List<Manifest.StoredTopic> topics, List<RecordBatch> batches) {
    this(topics, new RestorePoint(Long.MAX_VALUE, false));
    var events = new OffsetEvents();
    batches.forEach(batch -> apply(read(events.add(batch), true), true));
  }

  private OffsetReplay(List<Manifest.StoredTopic> topics, RestorePoint point) {
    this.point = point;
    for (Manifest.StoredTopic topic : topics) {
      topicNames.put(topic.definition().topicId(), topic.definition().name());
      partitions.put(topic.definition().name(), topic.partitions());
    }
  }

  OffsetReplay(Manifest manifest, Repository repository, RestorePoint point) {
    this(manifest.topics(), point);
    for (Manifest.StoredTopic topic : manifest.topics()) {
      if (InternalTopic.named(topic.definition().name()) == InternalTopic.CONSUMER_OFFSETS) {
        topic.partitions().forEach(partition -> replay(partition, repository));
      }
    }
  }

  public List<GroupOffsets> groups() {
    Map<String, GroupOffsets> groups = new TreeMap<>();
    for (Commit commit : commits.values()) {
      Key key = commit.key;
      if (commit.offset != null) {
        groups
            .computeIfAbsent(
                key.group, _ -> new GroupOffsets(key.group, key.isQueue, new TreeMap<>()))
            .offsets()
            .put(key.partition, commit.offset);
      }
    }
    return List.copyOf(groups.values());
  }

  /// The state of a queue in a partition in which it has an offset.
  QueueState queue(String group, TopicPartition partition) {
    return queue(new Key(group, true, partition));
  }

  /// The groups that have only later offsets in one of these partitions. They may have begun later,
  /// or compaction has removed their earlier offsets.
  SortedSet<String> groupsWithoutOffsets(Set<TopicPartition> partitions) {
    return later.stream()
        .filter(key -> partitions.contains(key.partition) && !commits.containsKey(key))
        .map(Key::group)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private void replay(Manifest.StoredPartition partition, Repository repository) {
    var events = new OffsetEvents();
    for (Manifest.Piece piece : partition.pieces()) {
      for (RecordBatch batch : RecordBatches.in(repository.batches(piece))) {
        boolean isIncluded = point.includes(batch, partition);
        apply(read(events.add(batch), isIncluded), isIncluded);
      }
    }
  }

  private void apply(List<Commit> found, boolean isIncluded) {
    for (Commit commit : found) {
      if (isIncluded) {
        commits.merge(commit.key, commit, (old, next) -> next.position > old.position ? next : old);
      } else if (commit.offset != null) {
        later.add(commit.key);
      }
    }
  }

  /// @param updatesQueues whether the changes of queues count
  private List<Commit> read(List<OffsetEvents.Stored> events, boolean updatesQueues) {
    List<Commit> found = new ArrayList<>();
    for (OffsetEvents.Stored each : events) {
      GroupEvent event = each.event();
      if (event instanceof GroupEvent.OffsetStored stored) {
        var partition = new TopicPartition(stored.topic(), stored.partition());
        long valid =
            storedOf(partition)
                .validOffset(stored.offset().offset(), stored.offset().leaderEpoch());
        var offset = new CommittedOffset(valid, -1, stored.offset().metadata());
        Uuid id = stored.offset().topicId();
        boolean isOfDeletedTopic = !id.isZero() && !topicNames.containsKey(id);
        var key = new Key(stored.groupId(), false, partition);
        found.add(new Commit(key, each.position(), isOfDeletedTopic ? null : offset));
      } else if (event instanceof GroupEvent.OffsetRemoved removed) {
        var partition = new TopicPartition(removed.topic(), removed.partition());
        found.add(new Commit(new Key(removed.groupId(), false, partition), each.position(), null));
      } else if (event
              instanceof GroupEvent.ShareChanged(String group, ShareEvent.Progress progress)
          && queueKey(group, progress.partition()) instanceof Key key) {
        ShareProgress value = Objects.requireNonNullElse(progress.value(), ShareProgress.DEFAULT);
        long next = storedOf(key.partition).validOffset(value);
        long start = Math.min(value.startOffset(), next);
        found.add(new Commit(key, each.position(), start < 0 ? null : CommittedOffset.of(start)));
        if (updatesQueues) {
          queue(key).apply(value.withNextOffset(next));
        }
      } else if (updatesQueues
          && event instanceof GroupEvent.ShareChanged(String group, ShareEvent.Page page)
          && queueKey(group, page.partition()) instanceof Key key) {
        queue(key).apply(page);
      }
    }
    return found;
  }

  private QueueState queue(Key key) {
    return queues.computeIfAbsent(key, _ -> new QueueState());
  }

  /// Null if the backup lacks the topic.
  private @Nullable Key queueKey(String group, PartitionId partition) {
    return topicNames.get(partition.topicId()) instanceof String topic
        ? new Key(group, true, new TopicPartition(topic, partition.index()))
        : null;
  }

  private Manifest.StoredPartition storedOf(TopicPartition partition) {
    List<Manifest.StoredPartition> stored = partitions.getOrDefault(partition.topic(), List.of());
    return partition.partition() < stored.size()
        ? stored.get(partition.partition())
        : Manifest.StoredPartition.EMPTY;
  }
}
