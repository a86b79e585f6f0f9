package barnabas.coordinator.assignment;

import barnabas.coordinator.hold.HoldLink;
import barnabas.metadata.image.PartitionId;
import barnabas.wire.Uuid;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Topics that a test creates and deletes. Patterns use the JDK's regular expressions.
public final class FakeTopics implements TopicCatalogue, HoldLink {
  private final TreeMap<String, TopicInfo> byName = new TreeMap<>();
  private long version;
  private long made;

  /// Makes a topic, or gives one more partitions.
  public void put(String name, int partitions) {
    TopicInfo before = byName.get(name);
    Uuid id = before == null ? new Uuid(77, ++made) : before.id();
    byName.put(name, new TopicInfo(name, id, partitions));
    version++;
  }

  @Override
  public boolean hasBeenStandby() {
    return false;
  }

  @Override
  public long offsetsKeptSinceMs(long nowMs) {
    return 0;
  }

  @Override
  public boolean isHeldBy(String topic, String groupId) {
    return false;
  }

  @Override
  public long heldAgeMaxMs(String topic) {
    return 0;
  }

  @Override
  public boolean namesHold(String topic, String groupId) {
    return false;
  }

  @Override
  public void revoke(
      Uuid topicId, SortedSet<Integer> partitions, Runnable revoked, Runnable failed) {
    throw new AssertionError("no topic has a hold");
  }

  @Override
  public void findStartOffsets(
      Uuid topicId,
      SortedSet<Integer> partitions,
      Consumer<Map<Integer, Long>> found,
      Runnable failed) {
    throw new AssertionError("no topic has a hold");
  }

  @Override
  public void implicitHoldsChanged() {}

  public void remove(String name) {
    byName.remove(name);
    version++;
  }

  public SortedSet<PartitionId> partitions(Iterable<String> names) {
    SortedSet<PartitionId> all = new TreeSet<>();
    for (String name : names) {
      TopicInfo topic = byName.get(name);
      for (int i = 0; topic != null && i < topic.partitions(); i++) {
        all.add(new PartitionId(topic.id(), i));
      }
    }
    return all;
  }

  @Override
  public boolean isVisible(String topic, String principal, String clientHost) {
    return true;
  }

  @Override
  public @Nullable TopicInfo named(String name) {
    return byName.get(name);
  }

  @Override
  public @Nullable TopicInfo withId(Uuid id) {
    return byName.values().stream().filter(topic -> topic.id().equals(id)).findFirst().orElse(null);
  }

  @Override
  public SortedSet<String> matching(String regex) {
    SortedSet<String> names = new TreeSet<>(byName.keySet());
    names.removeIf(name -> !name.matches(regex));
    return names;
  }

  @Override
  public @Nullable String faultOf(String regex) {
    return regex.startsWith("(") ? "unbalanced" : null;
  }

  @Override
  public long version() {
    return version;
  }
}
