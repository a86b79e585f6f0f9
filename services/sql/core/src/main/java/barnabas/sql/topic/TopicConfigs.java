package barnabas.sql.topic;

import barnabas.application.Admin;
import barnabas.client.ConfigAdmin;
import barnabas.sql.type.SqlRefusal;
import barnabas.wire.DescribeConfigsResponse.DescribeConfigsResult;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sets those configs of SQL's topics that depend on the cluster's. A config that can't be set is
/// logged, since the topic still works.
public record TopicConfigs(Topics topics) {
  /// The retention of a replaced row in a join and in the topic of the joined table.
  public static final long HISTORY_MS = 86_400_000;

  private static final Logger LOG = LoggerFactory.getLogger(TopicConfigs.class);
  private static final String MIN_ISR = "min.insync.replicas";
  private static final String MIN_LAG = "min.compaction.lag.ms";

  /// The source of a topic's own config in DescribeConfigs.
  private static final byte TOPIC_SOURCE = 1;

  /// Creates an internal topic unless it exists, and lets it accept writes without one replica.
  public void ensureInternal(
      String name, int partitions, int replicas, Map<String, String> configs) {
    if (topics.find(name) == null) {
      var all = new TreeMap<>(configs);
      if (replicas > 2) {
        all.put(MIN_ISR, "2");
      }
      topics.create(name, partitions, replicas, all);
    }
    fitMinIsr(name);
  }

  /// Gives an internal topic the cluster's `min.insync.replicas`, but less than its replicas. Below
  /// three replicas, it inherits a value that fits, so that the value rises with added replicas.
  public void fitMinIsr(String name) {
    try (Admin admin = topics.cluster().admin()) {
      int replicas = Collections.min(topics.require(name).replicas());
      DescribeConfigsResult described = describe(admin, name);
      int inherited = Integer.parseInt(Objects.requireNonNullElse(minIsr(described, false), "2"));
      String wanted =
          replicas > 2 || (replicas == 2 && inherited > 1)
              ? Integer.toString(Math.min(inherited, replicas - 1))
              : null;
      if (!Objects.equals(wanted, minIsr(described, true))) {
        set(admin, name, MIN_ISR, wanted);
      }
    } catch (SqlRefusal e) {
      LOG.warn("cannot set {} of {}: {}", MIN_ISR, name, e.getMessage());
    }
  }

  /// Keeps a table's replaced rows for as long as a join does, unless the cluster keeps them longer
  /// or demands an earlier compaction.
  public void keepVersions(String name) {
    try (Admin admin = topics.cluster().admin()) {
      Map<String, @Nullable String> configs = Topics.await(admin.topicConfigs(name));
      if (Long.parseLong(String.valueOf(configs.get(MIN_LAG))) < HISTORY_MS
          && Long.parseLong(String.valueOf(configs.get("max.compaction.lag.ms"))) >= HISTORY_MS) {
        set(admin, name, MIN_LAG, Long.toString(HISTORY_MS));
      }
    } catch (SqlRefusal e) {
      LOG.warn("cannot set {} of {}: {}", MIN_LAG, name, e.getMessage());
    }
  }

  /// Whether compaction may remove a replaced row that a join still needs.
  public boolean losesVersions(String name) {
    try (Admin admin = topics.cluster().admin()) {
      Map<String, @Nullable String> configs = Topics.await(admin.topicConfigs(name));
      return String.valueOf(configs.get("cleanup.policy")).contains("compact")
          && Long.parseLong(String.valueOf(configs.get(MIN_LAG))) < HISTORY_MS;
    }
  }

  /// The age at which retention deletes a topic's records; -1 for no limit.
  public long ageMaxMs(String name) {
    Map<String, @Nullable String> configs = topics.configs(name);
    return String.valueOf(configs.get("cleanup.policy")).contains("delete")
        ? Long.parseLong(String.valueOf(configs.get("retention.ms")))
        : -1;
  }

  /// Whether a topic has a `retention.ms` of its own, and not the cluster's default.
  public boolean hasOwnRetention(String name) {
    try (Admin admin = topics.cluster().admin()) {
      return describe(admin, name).configs().stream()
          .anyMatch(
              each -> each.name().equals("retention.ms") && each.configSource() == TOPIC_SOURCE);
    }
  }

  /// Whether a topic replaces the timestamps of its records with the time of their arrival.
  public boolean setsTimestamps(String name) {
    return "LogAppendTime".equals(topics.configs(name).get("message.timestamp.type"));
  }

  /// As [#keepVersions], for a topic that a join needs.
  ///
  /// @throws SqlRefusal if the broker refuses the config
  public void setMinLag(String name) {
    try (Admin admin = topics.cluster().admin()) {
      set(admin, name, MIN_LAG, Long.toString(HISTORY_MS));
    }
  }

  private static DescribeConfigsResult describe(Admin admin, String name) {
    return Topics.await(
        admin.<DescribeConfigsResult>ask(
            (one, reply) -> one.configs().describe(ConfigAdmin.Resource.topic(name), reply)));
  }

  /// @param own whether the topic's own value is wanted, or else the one that it would inherit
  private static @Nullable String minIsr(DescribeConfigsResult described, boolean own) {
    return described.configs().stream()
        .filter(config -> config.name().equals(MIN_ISR))
        .flatMap(config -> config.synonyms().stream())
        .filter(synonym -> own == (synonym.source() == TOPIC_SOURCE))
        .findFirst()
        .map(synonym -> synonym.value())
        .orElse(null);
  }

  private static void set(Admin admin, String topic, String key, @Nullable String value) {
    Map<String, @Nullable String> change = new TreeMap<>();
    change.put(key, value);
    Topics.await(admin.alterTopic(topic, change));
    LOG.info("the topic {} now has {}={}", topic, key, value == null ? "the default" : value);
  }
}
