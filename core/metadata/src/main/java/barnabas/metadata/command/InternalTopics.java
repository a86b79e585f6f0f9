package barnabas.metadata.command;

import static barnabas.wire.ErrorCode.INVALID_CONFIG;

import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.TopicNames;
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

/// The topics in which brokers keep their own state. They have the form that the broker needs,
/// whoever creates them: a client's Metadata request, an administrator or the broker itself.
public final class InternalTopics {

  private static final Form OFFSETS =
      new Form("offsets.topic", Map.of("cleanup.policy", "compact"));
  private static final Form TRANSACTIONS =
      new Form("transaction.state.log", Map.of("cleanup.policy", "compact"));

  /// KIP-932: the share coordinator deletes by itself what it no longer needs.
  private static final Form SHARE_GROUPS =
      new Form(
          "share.coordinator.state.topic",
          Map.of("cleanup.policy", "delete", "retention.ms", "-1"));

  private InternalTopics() {}

  /// @param prefix of the broker's keys that say partitions, replicas and segment size
  /// @param kept configs that the topic always has, since its records would be lost without them
  private record Form(String prefix, Map<String, String> kept) {}

  private static @Nullable Form form(String topic) {
    return switch (topic) {
      case TopicNames.CONSUMER_OFFSETS -> OFFSETS;
      case TopicNames.TRANSACTION_STATE -> TRANSACTIONS;
      case TopicNames.SHARE_GROUP_STATE -> SHARE_GROUPS;
      default -> null;
    };
  }

  /// What is set on a topic. An internal topic always has the configs that keep its records.
  public static Map<String, String> configs(ClusterImage image, String topic) {
    Map<String, String> set = image.configs(ConfigResource.topic(topic));
    Form form = form(topic);
    if (form == null || set.entrySet().containsAll(form.kept.entrySet())) {
      return set;
    }
    SortedMap<String, String> kept = new TreeMap<>(set);
    kept.putAll(form.kept);
    return Collections.unmodifiableSortedMap(kept);
  }

  /// Whether a topic may have these configs, as far as it is an internal one.
  static Verdict configs(String topic, Map<String, String> set) {
    Form form = form(topic);
    if (form != null) {
      for (Map.Entry<String, String> each : form.kept.entrySet()) {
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

  /// Fills in what a request leaves open, if it asks for an internal topic.
  static CreateTopics.Wanted formed(
      Configs configs, ClusterImage image, CreateTopics.Wanted wanted) {
    Form form = form(wanted.name());
    if (form == null) {
      return wanted;
    }
    SortedMap<String, String> missing = new TreeMap<>(form.kept);
    missing.put("segment.bytes", configs.broker(image, form.prefix + ".segment.bytes"));
    wanted.configs().forEach(config -> missing.remove(config.key()));
    List<CreateTopics.Config> all = new ArrayList<>(wanted.configs());
    missing.forEach((key, value) -> all.add(new CreateTopics.Config(key, value)));
    boolean assigned = !wanted.assignments().isEmpty();
    return new CreateTopics.Wanted(
        wanted.name(),
        assigned || wanted.partitions() != -1
            ? wanted.partitions()
            : (int) configs.brokerNumber(image, form.prefix + ".num.partitions"),
        assigned || wanted.replicationFactor() != -1
            ? wanted.replicationFactor()
            : Math.clamp(
                Cordons.uncordoned(image).size(), 1, replicasWanted(configs, image, wanted.name())),
        wanted.assignments(),
        all);
  }

  /// Gives a broker, unless it is cordoned, a replica of each internal partition that has too few,
  /// both before and after its move if it has one. It becomes the preferred leader of its share.
  static void growOnto(int brokerId, Configs configs, Elections elections) {
    ClusterImage image = elections.after();
    if (Cordons.covers(image, Objects.requireNonNull(image.brokers().get(brokerId)))) {
      return;
    }
    for (String name : TopicNames.INTERNAL) {
      Topic topic = image.topic(name);
      int wanted = replicasWanted(configs, image, name);
      for (int index = 0; topic != null && index < topic.partitions().size(); index++) {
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

  /// The replicas that a topic grows to as brokers join; 0 unless it is an internal one.
  private static int replicasWanted(Configs configs, ClusterImage image, String topic) {
    Form form = form(topic);
    return form == null
        ? 0
        : (int) configs.brokerNumber(image, form.prefix + ".replication.factor");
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
                  operations.add(new AlterConfigs.Operation(key, AlterConfigs.Deed.SET, value));
                }
              });
      if (!operations.isEmpty()) {
        changes.add(new AlterConfigs.Change(resource, operations));
      }
    }
    return changes.isEmpty() ? null : new AlterConfigs(changes, false, false);
  }
}
