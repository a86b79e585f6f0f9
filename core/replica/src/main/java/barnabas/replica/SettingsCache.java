package barnabas.replica;

import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.ClusterDelta;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Holds;
import barnabas.metadata.image.ImageEvents;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.image.Topic;
import barnabas.replica.model.PartitionSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;

/// Caches each topic's settings until its configs change, so that a fail-over parses none. Owned by
/// the partitions' loop.
final class SettingsCache {
  /// The shared key of all topics that are not internal and have no configs or holds of their own.
  private static final String PLAIN = "";

  private final String brokerName;
  private final BiFunction<ClusterImage, String, PartitionSettings> reader;
  private final Map<String, PartitionSettings> kept = new HashMap<>();
  private final Map<String, Pending> pending = new HashMap<>();

  SettingsCache(int brokerId, BiFunction<ClusterImage, String, PartitionSettings> reader) {
    this.brokerName = ConfigResource.broker(brokerId).name();
    this.reader = reader;
  }

  /// @param image the image after the last change that was applied
  PartitionSettings of(ClusterImage image, Topic topic, int index) {
    Map<String, String> own = image.configs(ConfigResource.topic(topic.name()));
    if (own.containsKey(StandbyState.PENDING_PARTITIONS)) {
      Pending found = pending.computeIfAbsent(topic.name(), name -> readPending(image, name));
      if (found.indexes.contains(index)) {
        return found.settings;
      }
    }
    boolean plain =
        !topic.internal() && own.isEmpty() && image.implicitHolds().of(topic.id()).isEmpty();
    return kept.computeIfAbsent(
        plain ? PLAIN : topic.name(), _ -> reader.apply(image, topic.name()));
  }

  /// Evicts the entries that a change invalidates, and returns the affected topics.
  Collection<String> follow(ClusterDelta delta) {
    pending.clear();
    for (Topic deleted : delta.deletedTopics()) {
      kept.remove(deleted.name());
    }
    List<String> topics = new ArrayList<>();
    for (ConfigResource resource : delta.changedConfigs()) {
      if (bearsOnThisBroker(resource)) {
        kept.clear();
        return delta.before().topics().keySet();
      }
      if (resource.kind() == ConfigResource.Kind.TOPIC) {
        kept.remove(resource.name());
        topics.add(resource.name());
      }
    }
    if (!delta.before().features().equals(delta.after().features())) {
      Holds.candidates(delta.after()).forEach(topics::add);
      topics.forEach(kept::remove);
    }
    return topics;
  }

  /// A partition that a promotion has yet to finish keeps the settings that it had during it.
  private Pending readPending(ClusterImage image, String topic) {
    String state = StandbyState.of(image).stillPromoting().text();
    var promoting = ImageEvents.config(ConfigResource.ALL_BROKERS, StandbyState.KEY, state);
    return new Pending(
        StandbyState.pendingPartitions(image, topic),
        reader.apply(image.with(List.of(promoting)), topic));
  }

  private boolean bearsOnThisBroker(ConfigResource resource) {
    return resource.kind() == ConfigResource.Kind.BROKER
        && (resource.name().equals(brokerName)
            || resource.name().equals(ConfigResource.ALL_BROKERS.name()));
  }

  private record Pending(Set<Integer> indexes, PartitionSettings settings) {}
}
