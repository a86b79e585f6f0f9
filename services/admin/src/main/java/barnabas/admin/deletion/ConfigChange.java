package barnabas.admin.deletion;

import static java.util.Objects.requireNonNull;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Configs;
import barnabas.admin.connection.Lookups;
import barnabas.admin.records.Retention;
import barnabas.client.ConfigAdmin;
import barnabas.client.Topology;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.config.ConfigKey;
import barnabas.metadata.image.Holds;
import barnabas.metadata.image.TierConfigs;
import barnabas.wire.DescribeConfigsResponse.DescribeConfigsResourceResult;
import barnabas.wire.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Finds the topics whose retention a change of configs alters, and what they would lose.
///
/// @param changes null deletes a value
public record ConfigChange(
    BlockingAdmin admin,
    ConfigAdmin.Resource resource,
    SortedMap<String, @Nullable String> changes) {

  private static final List<String> TOPIC_KEYS =
      List.of(
          Retention.MS,
          Retention.BYTES,
          Retention.POLICY,
          Holds.GROUPS,
          Holds.OF_TABLE,
          Holds.TABLE,
          Holds.EXTRA_MS,
          Holds.EXTRA_BYTES,
          TierConfigs.ENABLE);

  // The sources of DescribeConfigs.
  private static final byte OF_TOPIC = 1;
  private static final byte OF_BROKER = 2;
  private static final byte OF_ALL_BROKERS = 3;

  /// A line for each topic that would lose existing records.
  ///
  /// @throws ToolFailure if the brokers would refuse the change
  public List<String> losses() {
    boolean isOfTopic = resource.kind() == ConfigAdmin.Kind.TOPIC;
    if (!isOfTopic && resource.kind() != ConfigAdmin.Kind.BROKER) {
      return List.of();
    }
    List<ConfigKey> keys =
        TOPIC_KEYS.stream()
            .map(ConfigCatalogue.load()::topic)
            .map(Objects::requireNonNull)
            .filter(
                key ->
                    isOfTopic
                        ? changes.containsKey(key.name())
                        : key.fallbacks().stream().anyMatch(one -> changes.containsKey(one.name())))
            .toList();
    if (keys.isEmpty()) {
      return List.of();
    }
    // A missing topic is reported with a suggestion.
    List<DescribeConfigsResourceResult> described =
        Configs.describe(admin, isOfTopic ? resource : oneBroker());
    admin.<AlterConfigsResourceResponse>validate(
        (one, reply) -> one.configs().alter(resource, changes, reply));
    Map<String, String> values = new HashMap<>();
    keys.forEach(key -> values.put(key.name(), newValue(key, described)));
    var groups = new GroupListing(admin);
    if (isOfTopic) {
      return lossOf(groups, Lookups.existingTopic(admin, resource.name()), described, values);
    }
    List<String> losses = new ArrayList<>();
    Topology all = admin.ask((one, reply) -> one.describe(null, reply));
    for (Topology.Topic topic : all.topics().values()) {
      List<DescribeConfigsResourceResult> configs =
          Configs.describe(admin, ConfigAdmin.Resource.topic(topic.name()));
      Map<String, String> inherited = new HashMap<>(values);
      configs.stream()
          .filter(each -> each.configSource() == OF_TOPIC)
          .forEach(each -> inherited.remove(each.name()));
      losses.addAll(lossOf(groups, topic, configs, inherited));
    }
    return losses;
  }

  private ConfigAdmin.Resource oneBroker() {
    if (!resource.name().isEmpty()) {
      return resource;
    }
    Topology cluster = admin.ask((one, reply) -> one.brokers().list(reply));
    return ConfigAdmin.Resource.broker(cluster.brokers().firstKey());
  }

  private List<String> lossOf(
      GroupListing groups,
      Topology.Topic topic,
      List<DescribeConfigsResourceResult> described,
      Map<String, String> values) {
    Retention before = Retention.of(topic.name(), described);
    Map<String, String> configs = new HashMap<>(before.configs());
    configs.putAll(values);
    var after = new Retention(topic.name(), configs);
    return after.equals(before)
        ? List.of()
        : new RetentionLoss(admin, groups, topic, before, after).lines();
  }

  /// The value of a topic's key after the change: the new value, or the next one in precedence.
  private String newValue(ConfigKey key, List<DescribeConfigsResourceResult> described) {
    byte changed =
        resource.kind() == ConfigAdmin.Kind.TOPIC
            ? OF_TOPIC
            : resource.name().isEmpty() ? OF_ALL_BROKERS : OF_BROKER;
    List<ConfigKey.Fallback> chain = new ArrayList<>(key.fallbacks());
    chain.addFirst(new ConfigKey.Fallback(key.name(), 1));
    for (ConfigKey.Fallback link : chain) {
      if (changes.get(link.name()) instanceof String value) {
        return requireNonNull(link.convert(value));
      }
      for (DescribeConfigsResourceResult config : described) {
        for (var synonym : config.synonyms()) {
          // One broker's own value says nothing about the other brokers.
          boolean applies =
              changes.containsKey(link.name())
                  ? synonym.source() > changed
                  : synonym.source() >= changed;
          if (applies && synonym.name().equals(link.name()) && synonym.value() != null) {
            return requireNonNull(link.convert(synonym.value()));
          }
        }
      }
    }
    return Objects.requireNonNullElse(key.defaultValue(), "");
  }
}
