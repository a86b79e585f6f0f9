package barnabas.coordinator.state;

import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The committed offsets of one group, by topic and partition. Owned by its [StoredGroups].
public final class StoredOffsets {
  /// Each list is sorted by partition. It takes half the heap of a map of [CommittedOffset]s.
  private final TreeMap<String, ArrayList<Entry>> topics = new TreeMap<>();

  void put(String topic, int partition, CommittedOffset offset) {
    List<Entry> entries = topics.computeIfAbsent(topic, _ -> new ArrayList<>(1));
    int index = indexOf(entries, partition);
    // Each record that is loaded has its own copies of the id and of the empty string.
    Uuid id =
        entries.isEmpty()
            ? Uuid.ZERO
            : entries.get(Math.max(0, (index < 0 ? ~index : index) - 1)).topicId;
    var entry =
        new Entry(
            partition,
            offset.offset(),
            offset.leaderEpoch(),
            offset.metadata().isEmpty() ? "" : offset.metadata(),
            offset.committedMs(),
            offset.expiresMs(),
            id.equals(offset.topicId()) ? id : offset.topicId(),
            offset.skipped());
    if (index < 0) {
      entries.add(~index, entry);
    } else {
      entries.set(index, entry);
    }
  }

  void remove(String topic, int partition) {
    ArrayList<Entry> entries = topics.get(topic);
    int index = entries == null ? -1 : indexOf(entries, partition);
    if (entries == null || index < 0) {
      return;
    }
    entries.remove(index);
    if (entries.isEmpty()) {
      topics.remove(topic);
    } else if (Integer.bitCount(entries.size()) == 1) {
      entries.trimToSize();
    }
  }

  public @Nullable CommittedOffset offset(String topic, int partition) {
    List<Entry> entries = topics.get(topic);
    int index = entries == null ? -1 : indexOf(entries, partition);
    return entries == null || index < 0 ? null : entries.get(index).committed();
  }

  boolean has(String topic) {
    return topics.containsKey(topic);
  }

  boolean isEmpty() {
    return topics.isEmpty();
  }

  public List<String> topics() {
    return List.copyOf(topics.keySet());
  }

  /// A copy of one topic's offsets.
  public SortedMap<Integer, CommittedOffset> partitions(String topic) {
    SortedMap<Integer, CommittedOffset> partitions = new TreeMap<>();
    for (Entry entry : topics.getOrDefault(topic, new ArrayList<>())) {
      partitions.put(entry.partition, entry.committed());
    }
    return partitions;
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

  /// For an absent partition, the complement of the index where it belongs.
  private static int indexOf(List<Entry> entries, int partition) {
    var wanted = new Entry(partition, 0, 0, "", 0, 0, Uuid.ZERO, 0);
    return Collections.binarySearch(
        entries, wanted, (one, other) -> Integer.compare(one.partition, other.partition));
  }

  private record Entry(
      int partition,
      long offset,
      int leaderEpoch,
      String metadata,
      long committedMs,
      long expiresMs,
      Uuid topicId,
      int skipped) {
    CommittedOffset committed() {
      return new CommittedOffset(
          offset, leaderEpoch, metadata, committedMs, expiresMs, topicId, skipped);
    }
  }
}
