package barnabas.metadata.command;

import static barnabas.wire.ErrorCode.INVALID_CONFIG;
import static barnabas.wire.ErrorCode.INVALID_REQUEST;

import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.config.ConfigKey;
import barnabas.metadata.config.ConfigRange;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.ConfigType;
import barnabas.metadata.config.GroupBounds;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.config.NameSuggestion;
import barnabas.metadata.config.ShareConfigs;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.Cordons;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.Holds;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.image.TierConfigs;
import barnabas.metadata.image.TopicRules;
import barnabas.wire.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Validates the complete set of a resource's configs, including the rules that span several keys.
final class ConfigRules {
  private static final String KEY_MEMORY = "log.cleaner.dedupe.buffer.size";

  /// With no more than this a compaction pass gets through few keys.
  private static final long KEY_MEMORY_LEAST = 1 << 20;

  private static final int BROKER_KEYS_MAX = 1_000;
  private static final int BROKER_CHARACTERS_MAX = 256 << 10;

  private ConfigRules() {}

  /// Whether a topic may have these configs.
  static Verdict topic(
      Configs configs, ClusterImage image, String topic, SortedMap<String, String> set) {
    for (Map.Entry<String, String> each : set.entrySet()) {
      ConfigKey key = configs.catalogue().topic(each.getKey());
      if (key == null) {
        return unknown(
            INVALID_CONFIG, "topic", configs.catalogue().topicKeys().keySet(), each.getKey());
      }
      String fault = key.fault(each.getValue());
      if (fault != null) {
        return Verdict.of(INVALID_CONFIG, "%s", fault);
      }
      if (ConfigKey.isOfTable(key.name()) && !Features.reached(image, tableLevel(key))) {
        return Features.check(image, tableLevel(key), key.name());
      }
      if (isOfRegistry(key) && !Features.reached(image, Features.SCHEMAS_LEVEL)) {
        return Features.check(image, Features.SCHEMAS_LEVEL, key.name());
      }
    }
    if (set.containsKey(TopicSettings.FORMER_IDS)
        && !Features.reached(image, Features.FORMER_IDS_LEVEL)) {
      return Features.check(image, Features.FORMER_IDS_LEVEL, TopicSettings.FORMER_IDS);
    }
    if (set.containsKey(TopicSettings.IMPORT_SOURCE)) {
      Verdict importing = importing(image, topic, set);
      if (importing.refused()) {
        return importing;
      }
    }
    Verdict standby = standby(image, topic, set);
    if (standby.refused()) {
      return standby;
    }
    Verdict tiering = new TierConfigs(configs, image, set).check(topic);
    if (tiering.refused()) {
      return tiering;
    }
    Verdict holds = Holds.check(image, topic, set);
    if (holds.refused()) {
      return holds;
    }
    Verdict internal = InternalTopicRules.configs(topic, set);
    if (internal.refused()) {
      return internal;
    }
    if (!set.containsKey("min.compaction.lag.ms") && !set.containsKey("max.compaction.lag.ms")) {
      return Verdict.NONE;
    }
    long min = Long.parseLong(configs.topic(image, set, "min.compaction.lag.ms"));
    long max = Long.parseLong(configs.topic(image, set, "max.compaction.lag.ms"));
    return min <= max
        ? Verdict.NONE
        : Verdict.of(
            INVALID_CONFIG,
            "min.compaction.lag.ms (%d) can't be larger than max.compaction.lag.ms (%d).",
            min,
            max);
  }

  /// An importing partition drops markers, so it must never have had a transaction of its own.
  private static Verdict importing(ClusterImage image, String topic, Map<String, String> set) {
    String key = TopicSettings.IMPORT_SOURCE;
    boolean begins =
        !set.getOrDefault(key, "").isBlank()
            && image.configs(ConfigResource.topic(topic)).getOrDefault(key, "").isBlank();
    return begins && (image.topic(topic) != null || InternalTopic.named(topic) != null)
        ? Verdict.of(INVALID_CONFIG, "%s can be set only when an ordinary topic is created.", key)
        : Features.check(image, Features.IMPORT_LEVEL, key);
  }

  /// A topic of a standby's own would take a name that its source may need.
  private static Verdict standby(ClusterImage image, String topic, Map<String, String> set) {
    if (set.get(StandbyState.PENDING_PARTITIONS) instanceof String list) {
      return pending(image, topic, ConfigRange.elements(list));
    }
    if (set.containsKey(StandbyState.SOURCE_TOPIC_ID) || set.containsKey(StandbyState.DIVERGENCE)) {
      return Features.check(image, Features.STANDBY_LEVEL, "A standby's topic");
    }
    boolean isOwn = InternalTopic.named(topic) == null && !topic.equals(StandbyState.STAGING_TOPIC);
    return isOwn && image.topic(topic) == null && !StandbyState.of(image).isPrimary()
        ? Verdict.of(ErrorCode.POLICY_VIOLATION, "%s", StandbyState.refusal("new topics"))
        : Verdict.NONE;
  }

  /// A pending partition drops markers, so one that has been open must never become pending.
  private static Verdict pending(ClusterImage image, String topic, List<String> indexes) {
    String key = StandbyState.PENDING_PARTITIONS;
    if (InternalTopic.named(topic) != null
        || !indexes.stream().allMatch(each -> each.matches("[0-9]{1,9}"))) {
      return Verdict.of(INVALID_CONFIG, "%s must list partitions of an ordinary topic.", key);
    }
    Set<Integer> before = StandbyState.pendingPartitions(image, topic);
    return StandbyState.of(image).role() == StandbyState.Role.PROMOTING
            || (!before.isEmpty()
                && indexes.stream().map(Integer::valueOf).allMatch(before::contains))
        ? Features.check(image, Features.PENDING_PARTITIONS_LEVEL, key)
        : Verdict.of(INVALID_CONFIG, "Only a promotion adds partitions to %s.", key);
  }

  /// Release 0.2 does not know the schema registry's keys, and would not validate records.
  private static short tableLevel(ConfigKey key) {
    return key.name().matches("iceberg\\.(verify|rewrite|json\\.timestamp\\.unit)")
        ? Features.OWNERSHIP_LEVEL
        : Features.TABLES_LEVEL;
  }

  private static boolean isOfRegistry(ConfigKey key) {
    return key.name().startsWith("schema.") || key.name().startsWith("confluent.");
  }

  /// Validates a group's configs. The broker's configs define the range of each.
  static Verdict group(Configs configs, ClusterImage image, SortedMap<String, String> set) {
    for (Map.Entry<String, String> each : set.entrySet()) {
      String name = each.getKey();
      ConfigKey key = configs.catalogue().key(ConfigResource.Kind.GROUP, name);
      if (key == null) {
        return unknown(INVALID_CONFIG, "group", configs.catalogue().groupKeys().keySet(), name);
      }
      String fault = key.fault(each.getValue());
      if (fault != null) {
        return Verdict.of(INVALID_CONFIG, "%s", fault);
      }
      Verdict verdict =
          name.startsWith("consumer.")
              ? Verdict.NONE
              : Features.check(
                  image,
                  name.startsWith(ShareConfigs.RELEASE_BACKOFF)
                      ? Features.RELEASE_BACKOFF_LEVEL
                      : Features.GROUP_TYPES_LEVEL,
                  name);
      verdict = verdict.refused() ? verdict : groupRange(configs, image, name, each.getValue());
      if (verdict.refused()) {
        return verdict;
      }
    }
    return Verdict.NONE;
  }

  private static Verdict groupRange(
      Configs configs, ClusterImage image, String name, String value) {
    if (name.equals("streams.rack.aware.assignment.tags")) {
      List<String> tags = ConfigRange.elements(value);
      return tags.stream().distinct().count() == tags.size()
          ? Verdict.NONE
          : Verdict.of(INVALID_CONFIG, "%s must not name a tag twice.", name);
    }
    if (name.equals("streams.num.standby.replicas")) {
      long most = configs.brokerNumber(image, "group.streams.max.standby.replicas");
      return Long.parseLong(value.trim()) <= most
          ? Verdict.NONE
          : Verdict.of(INVALID_CONFIG, "%s must be at most %d.", name, most);
    }
    GroupBounds bounds = GroupBounds.of(name);
    if (bounds == null) {
      return Verdict.NONE;
    }
    long min = configs.brokerNumber(image, bounds.minKey());
    long max = configs.brokerNumber(image, bounds.maxKey());
    long number = Long.parseLong(value.trim());
    return number >= min && number <= max
        ? Verdict.NONE
        : Verdict.of(
            INVALID_CONFIG,
            "%s must be in the range %d to %d inclusive. The broker's %s sets this limit.",
            name,
            min,
            max,
            number < min ? bounds.minKey() : bounds.maxKey());
  }

  /// Whether a broker, or all of them, may be given these configs while running.
  ///
  /// @param changed those among `set` that are new
  static Verdict broker(
      Configs configs,
      ClusterImage image,
      ConfigResource broker,
      SortedMap<String, String> set,
      SortedMap<String, String> changed) {
    Verdict keys = brokerKeys(configs.catalogue(), image, broker, set, changed);
    if (keys.refused()) {
      return keys;
    }
    return isWithin(set.get(KEY_MEMORY), KEY_MEMORY_LEAST)
        ? Verdict.of(INVALID_REQUEST, "%s must be above %d.", KEY_MEMORY, KEY_MEMORY_LEAST)
        : connections(configs, set);
  }

  /// The rules of [#broker] for single keys, which need no broker's static configuration.
  static Verdict brokerKeys(
      ConfigCatalogue catalogue,
      ClusterImage image,
      ConfigResource broker,
      SortedMap<String, String> set,
      SortedMap<String, String> changed) {
    for (Map.Entry<String, String> each : changed.entrySet()) {
      ConfigKey key = catalogue.broker(each.getKey());
      String fault = key == null ? unknownFault(set) : brokerFault(key, each.getValue(), broker);
      if (fault != null) {
        return Verdict.of(INVALID_REQUEST, "%s", fault);
      }
      short level = levelOf(each.getKey(), key);
      if (level > 0 && !Features.reached(image, level)) {
        return Features.check(image, level, ConfigRange.shortened(each.getKey()));
      }
    }
    return Verdict.NONE;
  }

  /// The level from which a key can be changed at run time, or 0. Nodes of a lower level would
  /// ignore a stored value.
  private static short levelOf(String name, @Nullable ConfigKey key) {
    if (key != null && (name.startsWith("balance.") || name.equals(ReplicaLimits.KEY))) {
      return Features.BALANCE_LEVEL;
    }
    if (name.equals(Configs.STANDBY_AGE_MS_MAX)) {
      return Features.STANDBY_LEVEL;
    }
    if (name.equals(Configs.BACKUP_AGE_MS_MAX) || name.equals(Configs.BACKUP_LAST_MS)) {
      return Features.BACKUP_AGE_LEVEL;
    }
    if (key != null && Holds.isKey(name)) {
      return Features.HOLDS_LEVEL;
    }
    if (key != null && name.startsWith(TopicRules.PREFIX)) {
      return Features.TOPIC_RULES_LEVEL;
    }
    boolean fixedInRelease02 =
        key == null
            || key.scope() == ConfigKey.Scope.BROKER
            || name.startsWith(ConfigCatalogue.LISTENER_PREFIX)
            || name.equals("metric.reporters");
    return fixedInRelease02 ? Features.DYNAMIC_CONFIGS_LEVEL : 0;
  }

  private static @Nullable String brokerFault(ConfigKey key, String value, ConfigResource broker) {
    String name = key.name();
    if (key.scope() == ConfigKey.Scope.FIXED) {
      return name + " can't be changed while the broker runs.";
    }
    if (key.scope() == ConfigKey.Scope.BROKER && broker.name().isEmpty()) {
      return name + " can be set for one broker, not for all.";
    }
    if (name.matches("ssl\\.(key|keystore|truststore)\\..*")) {
      return "%s can be changed for one listener only, as listener.name.NAME.%s."
          .formatted(name, name);
    }
    if ((key.type() == ConfigType.CLASS || name.equals("metric.reporters"))
        && !ConfigRange.elements(value).stream()
            .allMatch(each -> each.startsWith("org.apache.kafka."))) {
      return name + " accepts only Kafka's own classes, since no plug-ins are loaded.";
    }
    return key.fault(value);
  }

  /// Kafka stores unknown keys for its plug-ins, and tools rely on that.
  private static @Nullable String unknownFault(SortedMap<String, String> set) {
    return set.size() > BROKER_KEYS_MAX
            || set.entrySet().stream()
                    .mapToLong(each -> each.getKey().length() + each.getValue().length())
                    .sum()
                > BROKER_CHARACTERS_MAX
        ? "Unknown keys are stored only while a broker has at most %d configs with %d characters."
            .formatted(BROKER_KEYS_MAX, BROKER_CHARACTERS_MAX)
        : null;
  }

  /// Whether a cordon among these configs may be set. An earlier release would pay no heed to it.
  static Verdict cordon(ClusterImage image, ConfigResource broker, Map<String, String> changed) {
    if (!changed.containsKey(Cordons.KEY)) {
      return Verdict.NONE;
    }
    return broker.name().isEmpty()
        ? Verdict.of(INVALID_REQUEST, "%s can be set for one broker, not for all.", Cordons.KEY)
        : Features.check(image, Features.MOVES_LEVEL, Cordons.KEY);
  }

  private static Verdict unknown(ErrorCode code, String kind, Set<String> known, String name) {
    return Verdict.of(
        code,
        "Unknown %s config name: %s%s",
        kind,
        ConfigRange.shortened(name),
        NameSuggestion.question(known, name));
  }

  /// A limit that admits no connection could never be changed again.
  private static Verdict connections(Configs configs, SortedMap<String, String> set) {
    if (set.keySet().stream()
        .anyMatch(
            name ->
                name.endsWith("max.connections")
                    && configs.catalogue().broker(name) != null
                    && isWithin(set.get(name), 0))) {
      return Verdict.of(
          INVALID_REQUEST,
          "max.connections can't be 0: no client could connect to change it again.");
    }
    String key = "max.connections.per.ip.overrides";
    boolean excepted = !set.getOrDefault(key, configs.fixed().getOrDefault(key, "")).isBlank();
    return isWithin(set.get("max.connections.per.ip"), 0) && !excepted
        ? Verdict.of(
            INVALID_REQUEST, "max.connections.per.ip can be 0 only if %s lists an exception.", key)
        : Verdict.NONE;
  }

  private static boolean isWithin(@Nullable String number, long most) {
    return number != null && Long.parseLong(number.trim()) <= most;
  }
}
