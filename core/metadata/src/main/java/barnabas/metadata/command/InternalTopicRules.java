package barnabas.metadata.command;

import static barnabas.wire.ErrorCode.INVALID_CONFIG;

import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.Cordons;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Enforces the settings of each [InternalTopic], whether a client's Metadata request, an
/// administrator or the broker creates it, and adds replicas to it as brokers join.
public final class InternalTopicRules {

  private InternalTopicRules() {}

  /// A topic's own configs. Those of an internal topic always include its required configs.
  public static Map<String, String> configs(ClusterImage image, String topic) {
    Map<String, String> set = image.configs(ConfigResource.topic(topic));
    InternalTopic internal = InternalTopic.named(topic);
    if (internal == null || set.entrySet().containsAll(internal.requiredConfigs().entrySet())) {
      return set;
    }
    SortedMap<String, String> kept = new TreeMap<>(set);
    kept.putAll(internal.requiredConfigs());
    return Collections.unmodifiableSortedMap(kept);
  }

  /// Whether a topic may have these configs, as far as it is an internal one.
  static Verdict configs(String topic, Map<String, String> set) {
    InternalTopic internal = InternalTopic.named(topic);
    if (internal != null) {
      for (Map.Entry<String, String> each : internal.requiredConfigs().entrySet()) {
        String value = set.get(each.getKey());
        if (value != null && !value.trim().equals(each.getValue())) {
          return Verdict.of(
              INVALID_CONFIG,
              "%s of %s must be %s: the broker's own records would be lost otherwise.",
              each.getKey(),
              topic,
              each.getValue());
        }
      }
    }
    return Verdict.NONE;
  }

  /// Fills in the settings that a request omits, if it asks for an internal topic.
  static CreateTopics.Wanted formed(
      Configs configs, ClusterImage image, CreateTopics.Wanted wanted) {
    InternalTopic internal = InternalTopic.named(wanted.name());
    if (internal == null) {
      return wanted;
    }
    SortedMap<String, String> missing = new TreeMap<>(internal.requiredConfigs());
    missing.put("segment.bytes", configs.broker(image, internal.segmentBytesKey()));
    wanted.configs().forEach(config -> missing.remove(config.key()));
    List<CreateTopics.Config> all = new ArrayList<>(wanted.configs());
    missing.forEach((key, value) -> all.add(new CreateTopics.Config(key, value)));
    boolean assigned = !wanted.assignments().isEmpty();
    return new CreateTopics.Wanted(
        wanted.name(),
        assigned || wanted.partitions() != -1
            ? wanted.partitions()
            : (int) configs.brokerNumber(image, internal.partitionsKey()),
        assigned || wanted.replicationFactor() != -1
            ? wanted.replicationFactor()
            : Math.clamp(
                Cordons.uncordoned(image).size(), 1, replicasWanted(configs, image, internal)),
        wanted.assignments(),
        all);
  }

  /// Gives a broker, unless it is cordoned, a replica of each internal partition that has too few,
  /// both before and after its move if it has one. It becomes the preferred leader of its share.
  /// The topics of the services get as many replicas as the groups' offsets.
  static void growOnto(int brokerId, Configs configs, Elections elections) {
    ClusterImage image = elections.after();
    if (Cordons.covers(image, Objects.requireNonNull(image.brokers().get(brokerId)))) {
      return;
    }
    for (Topic topic : image.topics().values()) {
      if (!InternalTopic.isWrittenByBrokers(topic.name())
          && !InternalTopic.isOfService(topic.name())) {
        continue;
      }
      InternalTopic like =
          Objects.requireNonNullElse(
              InternalTopic.named(topic.name()), InternalTopic.CONSUMER_OFFSETS);
      int wanted = replicasWanted(configs, image, like);
      for (int index = 0; index < topic.partitions().size(); index++) {
        PartitionId id = new PartitionId(topic.id(), index);
        PartitionState partition = Objects.requireNonNull(elections.partition(id));
        List<Integer> has = partition.replicas();
        int most = Math.max(partition.original().size(), partition.target().size());
        if (most < wanted && !has.contains(brokerId)) {
          int position = index % (has.size() + 1);
          elections.change(id, replicas -> replicas.add(brokerId, position));
        }
      }
    }
  }

  /// The replication factor that an internal topic grows to as brokers join.
  private static int replicasWanted(Configs configs, ClusterImage image, InternalTopic topic) {
    return (int) configs.brokerNumber(image, topic.replicationFactorKey());
  }

  /// Stores the configs that internal topics were created without.
  ///
  /// @return null when none lacks any
  public static @Nullable AlterConfigs repair(ClusterImage image) {
    List<AlterConfigs.Change> changes = new ArrayList<>();
    for (Topic topic : image.topics().values()) {
      ConfigResource resource = ConfigResource.topic(topic.name());
      Map<String, String> stored = image.configs(resource);
      List<AlterConfigs.Operation> operations = new ArrayList<>();
      configs(image, topic.name())
          .forEach(
              (key, value) -> {
                if (!value.equals(stored.get(key))) {
                  operations.add(
                      new AlterConfigs.Operation(key, AlterConfigs.ChangeKind.SET, value));
                }
              });
      if (!operations.isEmpty()) {
        changes.add(new AlterConfigs.Change(resource, operations));
      }
    }
    return changes.isEmpty() ? null : new AlterConfigs(changes, false, false);
  }
}
