package barnabas.coordinator.state;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The committed offsets of one group, by topic and partition. Owned by its [StoredGroups].
public final class StoredOffsets {
  private final TreeMap<String, TreeMap<Integer, CommittedOffset>> topics = new TreeMap<>();

  void put(String topic, int partition, CommittedOffset offset) {
    topics.computeIfAbsent(topic, t -> new TreeMap<>()).put(partition, offset);
  }

  void remove(String topic, int partition) {
    TreeMap<Integer, CommittedOffset> partitions = topics.get(topic);
    if (partitions != null && partitions.remove(partition) != null && partitions.isEmpty()) {
      topics.remove(topic);
    }
  }

  public @Nullable CommittedOffset offset(String topic, int partition) {
    return partitions(topic).get(partition);
  }

  boolean isEmpty() {
    return topics.isEmpty();
  }

  public List<String> topics() {
    return List.copyOf(topics.keySet());
  }

  public SortedMap<Integer, CommittedOffset> partitions(String topic) {
    TreeMap<Integer, CommittedOffset> partitions = topics.get(topic);
    return partitions == null
        ? Collections.emptySortedMap()
        : Collections.unmodifiableSortedMap(partitions);
  }

  /// The keys for removing the offsets of some topics.
  public List<RemoveStored.Key> removals(String groupId, List<String> of) {
    List<RemoveStored.Key> removals = new ArrayList<>();
    for (String topic : of) {
      for (int partition : partitions(topic).keySet()) {
        removals.add(new RemoveStored.Offset(groupId, topic, partition));
      }
    }
    return removals;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof StoredOffsets offsets && topics.equals(offsets.topics);
  }

  @Override
  public int hashCode() {
    return topics.hashCode();
  }

  @Override
  public String toString() {
    return topics.toString();
  }
}
