package barnabas.copy.cluster;


import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.wire.ErrorCode;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The topics of a running backup or restore, without those that are found to be deleted. The
/// client would retry their requests for minutes. Thread-safe.
public final class LiveTopics {
  private final SortedMap<String, TopicDefinition> topics;
  private final Consumer<String> deleted;

  /// @param deleted gets the name of each topic that is dropped
  public LiveTopics(SortedMap<String, TopicDefinition> topics, Consumer<String> deleted) {
    this.topics = new ConcurrentSkipListMap<>(topics);
    this.deleted = deleted;
  }

  public Collection<TopicDefinition> all() {
    return topics.values();
  }

  boolean has(String name) {
    return topics.containsKey(name);
  }

  public List<TopicPartition> partitions() {
    return TopicDefinition.partitionsOf(all());
  }

  /// Looks up offsets in those partitions whose topics exist. ListOffsets has no topic ids, so they
  /// are compared afterwards.
  public Map<TopicPartition, Long> offsets(
      Endpoint cluster,
      Collection<TopicPartition> partitions,
      BiFunction<Endpoint, List<TopicPartition>, Map<TopicPartition, Long>> lookup) {
    Map<TopicPartition, Long> found = new HashMap<>();
    while (true) {
      List<TopicPartition> left = partitions.stream().filter(each -> has(each.topic())).toList();
      List<String> names = left.stream().map(TopicPartition::topic).distinct().toList();
      if (run(cluster, names, watched -> found.putAll(lookup.apply(watched, left)))) {
        dropDeleted(cluster, names);
        found.keySet().removeIf(each -> !has(each.topic()));
        return found;
      }
    }
  }

  /// Runs calls that need some topics.
  ///
  /// @return false if one of those is deleted
  public boolean run(Endpoint cluster, List<String> names, Consumer<Endpoint> calls) {
    if (!names.stream().allMatch(this::has)) {
      return false;
    }
    try {
      calls.accept(cluster.abandoningIf(names, topology -> dropDeleted(topology, names)));
      return true;
    } catch (ToolFailure failure) {
      if (dropDeleted(cluster, names)) {
        return false;
      }
      throw failure;
    }
  }

  private boolean dropDeleted(Endpoint cluster, List<String> names) {
    return dropDeleted(cluster.<Topology>ask((one, reply) -> one.describe(names, reply)), names);
  }

  /// @return whether any of these topics is deleted
  private boolean dropDeleted(Topology topology, List<String> names) {
    for (String name : names) {
      if (topics.get(name) instanceof TopicDefinition known
          && isDeleted(known, topology.topic(name))) {
        topics.remove(name);
        deleted.accept(name);
      }
    }
    return !names.stream().allMatch(this::has);
  }

  private static boolean isDeleted(TopicDefinition known, Topology.@Nullable Topic now) {
    return now == null
        || now.error() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
        || !(now.id().isZero() || now.id().equals(known.topicId()));
  }
}
