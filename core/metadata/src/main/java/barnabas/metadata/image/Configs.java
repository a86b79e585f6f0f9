package barnabas.metadata.image;

import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.config.ConfigEntry;
import barnabas.metadata.config.ConfigEntry.Source;
import barnabas.metadata.config.ConfigEntry.Synonym;
import barnabas.metadata.config.ConfigKey;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.GroupBounds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Resolves effective config values. In order of precedence: a topic's or group's own configs, a
/// broker's dynamic configs, the dynamic defaults of all brokers, this broker's static
/// configuration, and the built-in defaults. Immutable.
///
/// @param nodeId this broker
/// @param fixed this broker's static configuration, by key; keys that are not in the catalogue have
///   no effect
public record Configs(ConfigCatalogue catalogue, int nodeId, SortedMap<String, String> fixed) {
  /// The hidden config of all brokers with the marks of points and backups.
  public static final String BACKUP_MARKS = "backup.marks";

  /// The hidden config of all brokers with the time of the last backup.
  public static final String BACKUP_LAST_MS = "backup.last.ms";

  public static final String BACKUP_AGE_MS_MAX = "backup.max.age.ms";

  /// The age of a standby's last point from which the health reports a problem.
  public static final String STANDBY_AGE_MS_MAX = "standby.max.point.age.ms";

  /// The key that limits the replicas on one broker.
  public static final String REPLICA_LIMIT_KEY = "max.broker.partitions";

  /// The default replication factor, if there are enough brokers.
  public static final int DEFAULT_REPLICAS = 3;

  /// Release 0.2 ran out of heap before that.
  private static final int RAISE_FACTOR_MAX = 3;

  public Configs {
    fixed = Collections.unmodifiableSortedMap(new TreeMap<>(fixed));
  }

  /// The value of one of this broker's keys.
  ///
  /// @throws IllegalStateException when it has none at all, or is not in the catalogue
  public String broker(ClusterImage image, String name) {
    String value = find(image, name);
    if (value == null) {
      throw new IllegalStateException("the config " + name + " has no value and no default");
    }
    return value;
  }

  /// The value of one of this broker's keys, or null if it has none.
  public @Nullable String find(ClusterImage image, String name) {
    List<Synonym> set = brokerSynonyms(image, nodeId, name);
    String value = set.isEmpty() ? null : set.getFirst().value();
    return value == null ? null : value.trim();
  }

  /// All values set for this broker, by key: its static configuration, overridden by its dynamic
  /// configs.
  public SortedMap<String, String> inForce(ClusterImage image) {
    return inForce(image, _ -> {});
  }

  /// As [#inForce(ClusterImage)].
  ///
  /// @param ignored gets each stored key that the catalogue [ignores][ConfigCatalogue#ignores]
  public SortedMap<String, String> inForce(ClusterImage image, Consumer<String> ignored) {
    SortedMap<String, String> values = new TreeMap<>(fixed);
    Dynamic dynamic = dynamic(image);
    for (Map<String, String> stored : List.of(dynamic.all(), dynamic.one())) {
      stored.forEach(
          (name, value) -> {
            if (catalogue.ignores(name, value)) {
              ignored.accept(name);
            } else {
              values.put(name, value);
            }
          });
    }
    return values;
  }

  private @Nullable String valueIn(Map<String, String> stored, String name) {
    return stored.get(name) instanceof String value && !catalogue.ignores(name, value)
        ? value
        : null;
  }

  /// The value of one of this broker's keys that is a whole number.
  public long brokerNumber(ClusterImage image, String name) {
    return Long.parseLong(broker(image, name));
  }

  /// A broker's limit on replicas where only `max.partitions` was set, which in release 0.2 was the
  /// way to allow more replicas.
  public static long raisedReplicaLimit(long limit, String maxPartitions) {
    return Math.clamp(Long.parseLong(maxPartitions.strip()), limit, RAISE_FACTOR_MAX * limit);
  }

  /// The value of a topic's key.
  ///
  /// @param own the topic's own configs
  /// @throws NullPointerException when it is not in the catalogue
  public String topic(ClusterImage image, Map<String, String> own, String name) {
    return topic(dynamic(image), own, name);
  }

  /// The in-sync replicas that a partition needs for its high watermark to advance:
  /// `min.insync.replicas`, but at most its replicas. The same on every node.
  public int inSyncReplicasMin(ClusterImage image, String topic, PartitionState partition) {
    return MinIsr.effective(MinIsr.of(image, topic), partition.settledReplicas());
  }

  /// The effective configs of another broker, as far as it has registered its static configuration.
  public Configs of(Broker broker) {
    return new Configs(catalogue, broker.id(), broker.settings());
  }

  /// The effective configs for a node's request: its static configuration takes precedence over
  /// this one.
  public Configs askedBy(Requester requester) {
    SortedMap<String, String> both = new TreeMap<>(fixed);
    both.putAll(requester.settings());
    return new Configs(catalogue, requester.nodeId(), both);
  }

  /// The value of a group's key.
  ///
  /// @throws NullPointerException when it is not in the catalogue
  public String group(ClusterImage image, String groupId, String name) {
    String value = image.configs(ConfigResource.group(groupId)).get(name);
    return value != null
        ? value.trim()
        : inherited(dynamic(image), Objects.requireNonNull(catalogue.groupKeys().get(name), name));
  }

  /// A group's number within the broker's bounds, which may be newer than the group's own value.
  public int groupNumber(ClusterImage image, String groupId, String name) {
    GroupBounds bounds = Objects.requireNonNull(GroupBounds.of(name), name);
    long most = brokerNumber(image, bounds.maxKey());
    long least = brokerNumber(image, bounds.minKey());
    return (int) Math.max(least, Math.min(most, Long.parseLong(group(image, groupId, name))));
  }

  /// The stored configs of this broker and of all brokers, looked up once for many keys. They
  /// include those that the catalogue [ignores][ConfigCatalogue#ignores].
  public record Dynamic(Map<String, String> one, Map<String, String> all) {}

  public Dynamic dynamic(ClusterImage image) {
    return new Dynamic(
        image.configs(ConfigResource.broker(nodeId)), image.configs(ConfigResource.ALL_BROKERS));
  }

  /// A default of the broker's table is the topic's own default too, so that only explicitly set
  /// values need to be looked up.
  public String topic(Dynamic dynamic, Map<String, String> own, String name) {
    String value = own.get(name);
    if (value != null) {
      return value.trim();
    }
    return inherited(dynamic, Objects.requireNonNull(catalogue.topic(name), name));
  }

  private String inherited(Dynamic dynamic, ConfigKey key) {
    for (ConfigKey.Fallback fallback : key.fallbacks()) {
      String set = set(dynamic, fallback.name());
      if (set != null) {
        return Objects.requireNonNull(fallback.convert(set.trim()));
      }
    }
    return Objects.requireNonNull(key.defaultValue(), key.name());
  }

  private @Nullable String set(Dynamic dynamic, String name) {
    String one = valueIn(dynamic.one(), name);
    if (one != null) {
      return one;
    }
    String all = valueIn(dynamic.all(), name);
    return all != null ? all : fixed.get(name);
  }

  /// A topic's configs as they are shown.
  ///
  /// @param replicas its [Topic#settledReplicas]; it need not be in the image
  public List<ConfigEntry> describeTopic(
      ClusterImage image, String topic, int replicas, Map<String, String> own) {
    List<ConfigEntry> entries = describe(image, catalogue.topicKeys().values(), own, Source.TOPIC);
    entries.removeIf(each -> !each.key().shown() && !own.containsKey(each.key().name()));
    entries.replaceAll(
        each ->
            each.key().name().equals(MinIsr.KEY)
                ? entry(each.key(), MinIsr.synonyms(image, topic, replicas, own), false)
                : each);
    return entries;
  }

  /// A group's configs as they are shown.
  public List<ConfigEntry> describeGroup(ClusterImage image, Map<String, String> own) {
    return describe(image, catalogue.groupKeys().values(), own, Source.GROUP);
  }

  /// The configs of a subscription to client metrics as they are shown.
  public List<ConfigEntry> describeSubscription(ClusterImage image, Map<String, String> own) {
    return describe(image, catalogue.subscriptionKeys().values(), own, Source.CLIENT_METRICS);
  }

  private List<ConfigEntry> describe(
      ClusterImage image, Collection<ConfigKey> keys, Map<String, String> own, Source ownSource) {
    List<ConfigEntry> entries = new ArrayList<>();
    for (ConfigKey key : keys) {
      List<Synonym> synonyms = new ArrayList<>();
      String set = own.get(key.name());
      String value = set == null ? null : key.normalized(set);
      if (value != null) {
        synonyms.add(new Synonym(key.name(), value, ownSource));
      }
      List<Synonym> fromBroker = inherited(image, key);
      synonyms.addAll(fromBroker);
      String inherited = key.normalized(inherited(dynamic(image), key));
      if (ownSource == Source.GROUP && fromBroker.isEmpty()) {
        synonyms.add(new Synonym(key.name(), inherited, Source.DEFAULT));
      }
      Source source =
          value != null
              ? ownSource
              : synonyms.isEmpty() ? Source.DEFAULT : synonyms.getFirst().source();
      entries.add(
          new ConfigEntry(
              key, value == null ? inherited : value, source, false, List.copyOf(synonyms)));
    }
    return entries;
  }

  /// A broker's configs as they are shown. Another broker's static configuration is known only to
  /// that broker.
  public List<ConfigEntry> describeBroker(ClusterImage image, int brokerId) {
    List<ConfigEntry> entries = new ArrayList<>();
    Map<String, ConfigKey> coarse = coarse();
    for (ConfigKey key : brokerKeys(image)) {
      if (key.shown()) {
        List<Synonym> synonyms = brokerSynonyms(image, brokerId, key.name());
        ConfigKey topics = coarse.get(key.name());
        if (topics != null && !synonyms.isEmpty()) {
          synonyms = inherited(image, topics);
        }
        entries.add(entry(key, synonyms, key.scope() == ConfigKey.Scope.FIXED));
      }
    }
    return entries;
  }

  /// The keys of the catalogue, listener-specific keys that are set, and unknown dynamic keys.
  private List<ConfigKey> brokerKeys(ClusterImage image) {
    List<ConfigKey> keys = new ArrayList<>(catalogue.brokerKeys());
    Dynamic dynamic = dynamic(image);
    for (String name : inForce(image).keySet()) {
      boolean isDynamic = dynamic.one().containsKey(name) || dynamic.all().containsKey(name);
      if (!catalogue.brokerNames().contains(name)
          && (isDynamic || catalogue.broker(name) != null)) {
        keys.add(brokerKey(name));
      }
    }
    return keys;
  }

  private ConfigKey brokerKey(String name) {
    return Objects.requireNonNullElseGet(catalogue.broker(name), () -> ConfigKey.unknown(name));
  }

  /// The topic keys, by the broker keys that supply their defaults, where a coarser key is the
  /// fallback, such as log.retention.hours for log.retention.ms.
  private Map<String, ConfigKey> coarse() {
    Map<String, ConfigKey> coarse = new TreeMap<>();
    for (ConfigKey key : catalogue.topicKeys().values()) {
      if (key.fallbacks().size() > 1) {
        coarse.put(key.fallbacks().getFirst().name(), key);
      }
    }
    return coarse;
  }

  /// The dynamic defaults of all brokers, as DescribeConfigs returns them.
  public List<ConfigEntry> describeAllBrokers(ClusterImage image) {
    List<ConfigEntry> entries = new ArrayList<>();
    for (String name : image.configs(ConfigResource.ALL_BROKERS).keySet()) {
      List<Synonym> synonyms =
          brokerSynonyms(image, nodeId, name).stream()
              .filter(synonym -> synonym.source() == Source.ALL_BROKERS)
              .toList();
      entries.add(entry(brokerKey(name), synonyms, false));
    }
    entries.removeIf(each -> each.synonyms().isEmpty() || isHiddenState(each.key().name()));
    return entries;
  }

  /// Whether a topic's config names replicas to throttle, and so means nothing in another cluster.
  public static boolean namesThrottledReplicas(String key) {
    return key.endsWith(".throttled.replicas");
  }

  /// Whether a config of all brokers is the cluster's own state. It is not copied to another
  /// cluster, and stays when a client replaces all configs.
  public static boolean isClusterState(String key) {
    return isHiddenState(key) || key.startsWith(Predecessors.KEY);
  }

  /// Whether a broker's stored config applies to all brokers, and is known not to be a secret.
  public boolean mayLeaveCluster(ConfigResource broker, String name, String value) {
    return broker.equals(ConfigResource.ALL_BROKERS)
        && catalogue.broker(name) instanceof ConfigKey key
        && !key.sensitive()
        && !catalogue.ignores(name, value);
  }

  private static boolean isHiddenState(String key) {
    return key.equals(BACKUP_MARKS)
        || key.equals(BACKUP_LAST_MS)
        || key.equals(StandbyState.KEY)
        || key.startsWith(TierConfigs.STORE_ID);
  }

  private static ConfigEntry entry(ConfigKey key, List<Synonym> synonyms, boolean readOnly) {
    boolean none = synonyms.isEmpty();
    return new ConfigEntry(
        key,
        none ? null : shown(key, synonyms.getFirst().value()),
        none ? Source.DEFAULT : synonyms.getFirst().source(),
        readOnly,
        synonyms.stream()
            .map(s -> new Synonym(s.name(), shown(key, s.value()), s.source()))
            .toList());
  }

  private static @Nullable String shown(ConfigKey key, @Nullable String value) {
    return key.sensitive() || value == null ? null : key.normalized(value);
  }

  /// The sources that set a broker key, in order of precedence.
  private List<Synonym> brokerSynonyms(ClusterImage image, int brokerId, String name) {
    List<Synonym> set = new ArrayList<>(2);
    String own = valueIn(image.configs(ConfigResource.broker(brokerId)), name);
    if (own != null) {
      set.add(new Synonym(name, own, Source.BROKER));
    }
    String all = valueIn(image.configs(ConfigResource.ALL_BROKERS), name);
    if (all != null) {
      set.add(new Synonym(name, all, Source.ALL_BROKERS));
    }
    String configured = brokerId == nodeId ? fixed.get(name) : null;
    if (configured != null) {
      set.add(new Synonym(name, configured, Source.FIXED));
    }
    ConfigKey key = catalogue.broker(name);
    if (key != null && key.defaultValue() != null) {
      set.add(new Synonym(name, defaultValue(image, key), Source.DEFAULT));
    }
    if (own == null && all == null && name.equals(REPLICA_LIMIT_KEY)) {
      raiseReplicaLimit(image, set);
    }
    return set;
  }

  /// A dynamic `max.partitions` precedes a broker's static or default limit, if it raises it.
  private void raiseReplicaLimit(ClusterImage image, List<Synonym> set) {
    if (valueIn(image.configs(ConfigResource.ALL_BROKERS), "max.partitions")
        instanceof String wanted) {
      long limit = Long.parseLong(Objects.requireNonNull(set.getFirst().value()).strip());
      long raised = raisedReplicaLimit(limit, wanted);
      if (raised > limit) {
        set.addFirst(new Synonym(set.getFirst().name(), Long.toString(raised), Source.ALL_BROKERS));
      }
    }
  }

  /// Two defaults grow with the cluster.
  private static @Nullable String defaultValue(ClusterImage image, ConfigKey key) {
    return switch (key.name()) {
      case "default.replication.factor" -> Integer.toString(defaultReplicas(image));
      case MinIsr.KEY -> Integer.toString(MinIsr.byDefault(defaultReplicas(image)));
      default -> key.defaultValue();
    };
  }

  private static int defaultReplicas(ClusterImage image) {
    return Math.clamp(Cordons.uncordoned(image).size(), 1, DEFAULT_REPLICAS);
  }

  /// The value that a topic key inherits, in the broker's units: any set value precedes any
  /// default, and a finer key precedes a coarser one.
  private List<Synonym> inherited(ClusterImage image, ConfigKey key) {
    List<Synonym> set = new ArrayList<>(2);
    List<Synonym> defaults = new ArrayList<>(2);
    for (ConfigKey.Fallback fallback : key.fallbacks()) {
      for (Synonym synonym : brokerSynonyms(image, nodeId, fallback.name())) {
        (synonym.source() == Source.DEFAULT ? defaults : set).add(synonym);
      }
    }
    set.addAll(defaults);
    return set;
  }
}
