package barnabas.coordinator.state;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The offsets committed in open transactions. Owned by its [StoredGroups].
///
/// Of several committed records for one partition, the last in the log wins, regardless of the
/// order of their markers. Compaction keeps the same record.
public final class PendingOffsets {
  private static final Comparator<RemoveStored.Offset> ORDER =
      Comparator.comparing(RemoveStored.Offset::groupId)
          .thenComparing(RemoveStored.Offset::topic)
          .thenComparingInt(RemoveStored.Offset::partition);

  /// For each partition of a group the offsets by producer, in the order of the log.
  private final NavigableMap<RemoveStored.Offset, SequencedMap<Long, CommittedOffset>> offsets =
      new TreeMap<>(ORDER);

  private final Map<Long, Set<RemoveStored.Offset>> byProducer = new HashMap<>();
  private final LongConsumer grown;

  /// @param grown receives each change in memory use, in bytes
  PendingOffsets(LongConsumer grown) {
    this.grown = grown;
  }

  /// Whether a transaction may still change this offset.
  public boolean contains(String groupId, String topic, int partition) {
    return offsets.containsKey(new RemoveStored.Offset(groupId, topic, partition));
  }

  /// The offsets that open transactions have for a partition.
  public List<CommittedOffset> offsets(String groupId, String topic, int partition) {
    var pending = offsets.get(new RemoveStored.Offset(groupId, topic, partition));
    return pending == null ? List.of() : List.copyOf(pending.values());
  }

  /// The partitions for which a group has pending offsets.
  public List<RemoveStored.Offset> of(String groupId) {
    RemoveStored.Offset first = new RemoveStored.Offset(groupId, "", 0);
    RemoveStored.Offset behind = new RemoveStored.Offset(groupId + '\0', "", 0);
    return List.copyOf(offsets.subMap(first, behind).keySet());
  }

  /// The partitions with pending offsets in all groups.
  public Set<RemoveStored.Offset> all() {
    return Collections.unmodifiableSet(offsets.keySet());
  }

  void add(long producerId, GroupEvent.OffsetStored stored) {
    RemoveStored.Offset key =
        new RemoveStored.Offset(stored.groupId(), stored.topic(), stored.partition());
    remove(key, producerId);
    offsets.computeIfAbsent(key, _ -> new LinkedHashMap<>()).put(producerId, stored.offset());
    byProducer.computeIfAbsent(producerId, _ -> new LinkedHashSet<>()).add(key);
    grown.accept(StoredSize.ofPending(key.groupId(), stored.offset()));
  }

  /// Drops a partition's pending offsets, because a later record overrides them.
  void supersede(String groupId, String topic, int partition) {
    RemoveStored.Offset key = new RemoveStored.Offset(groupId, topic, partition);
    producers(key).forEach(producerId -> remove(key, producerId));
  }

  /// Ends a producer's transaction.
  ///
  /// @return the offsets that now take effect
  List<GroupEvent.OffsetStored> end(long producerId, boolean committed) {
    List<GroupEvent.OffsetStored> counting = new ArrayList<>();
    for (RemoveStored.Offset key :
        List.copyOf(byProducer.getOrDefault(producerId, Collections.emptySet()))) {
      List<Long> producers = producers(key);
      CommittedOffset offset = Objects.requireNonNull(remove(key, producerId));
      if (committed) {
        producers
            .subList(0, producers.indexOf(producerId))
            .forEach(earlier -> remove(key, earlier));
        counting.add(
            new GroupEvent.OffsetStored(key.groupId(), key.topic(), key.partition(), offset));
      }
    }
    return counting;
  }

  /// Clears all offsets. The owner counts the memory as free.
  void clear() {
    offsets.clear();
    byProducer.clear();
  }

  private List<Long> producers(RemoveStored.Offset key) {
    SequencedMap<Long, CommittedOffset> pending = offsets.get(key);
    return pending == null ? List.of() : List.copyOf(pending.keySet());
  }

  private @Nullable CommittedOffset remove(RemoveStored.Offset key, long producerId) {
    Set<RemoveStored.Offset> keys = byProducer.get(producerId);
    if (keys == null || !keys.remove(key)) {
      return null;
    }
    if (keys.isEmpty()) {
      byProducer.remove(producerId);
    }
    SequencedMap<Long, CommittedOffset> pending = Objects.requireNonNull(offsets.get(key));
    CommittedOffset removed = Objects.requireNonNull(pending.remove(producerId));
    if (pending.isEmpty()) {
      offsets.remove(key);
    }
    grown.accept(-StoredSize.ofPending(key.groupId(), removed));
    return removed;
  }
}
