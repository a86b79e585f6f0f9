package barnabas.host.config;

import java.util.List;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Refuses settings of Apache Kafka that are unsafe to ignore.
final class KafkaOnlySettings {
  private static final String ZOOKEEPER = "zookeeper.connect";
  private static final String TOPICS = "create.topics";
  private static final String OFFSETS_REPLICAS = "offsets.topic.replication.factor";

  /// Plug-ins that restrict what clients may do.
  private static final List<String> PLUG_IN_KEYS =
      List.of(
          "alter.config.policy.class.name",
          "client.quota.callback.class",
          "create.topic.policy.class.name",
          "principal.builder.class");

  private static final List<String> REPLICA_KEYS =
      List.of(
          "default.replication.factor",
          "min.insync.replicas",
          OFFSETS_REPLICAS,
          "transaction.state.log.min.isr",
          "transaction.state.log.replication.factor");

  /// The id that ZooKeeper gives to the first broker without one.
  private static final int FIRST_GENERATED_ID = 1001;

  /// A host such as `kafka-0` or `broker2`, with any number but 1.
  private static final Pattern NUMBERED_HOST =
      Pattern.compile("(?:^|//)([A-Za-z_-]+(?!0?1\\b)\\d{1,2})(?:[.:]|$)");

  private final SortedMap<String, String> given;

  KafkaOnlySettings(SortedMap<String, String> given) {
    this.given = given;
  }

  void checkPlugIns() throws StartRefused {
    for (String key : PLUG_IN_KEYS) {
      if (!text(key).isEmpty() && !text(key).startsWith("org.apache.kafka.common.security.")) {
        throw StartRefused.of(
            key,
            "%s is %s, but no plug-ins are loaded, so its rules are not enforced; remove the key, and restrict clients with ACLs and quotas, and topics with topic.rules.*"
                .formatted(key, text(key)));
      }
    }
  }

  /// The image wurstmeister/kafka creates these topics. Created at its first use instead, a
  /// compacted one would lose its records to retention.
  void checkTopics() throws StartRefused {
    if (text(TOPICS).contains(":compact")) {
      throw StartRefused.of(
          TOPICS,
          TOPICS
              + " creates no topics; remove it, and run 'barnabas topics create NAME --config cleanup.policy=compact' after the start");
    }
  }

  /// Without a quorum, each broker of a ZooKeeper cluster would become a cluster of its own.
  void checkZooKeeper(int nodeId) throws StartRefused {
    String sign =
        text(ZOOKEEPER).isEmpty() || QuorumKeys.areGiven(given) ? null : signOfCluster(nodeId);
    if (sign != null) {
      throw StartRefused.of(
          ZOOKEEPER,
          ("this broker seems to be one of several (%s), but %s does nothing, so each is a separate"
                  + " cluster with a part of the records. To form one cluster, start each with an"
                  + " empty data folder, its own node.id, controller.listener.names=CONTROLLER and"
                  + " %s=1@HOST1:9093,2@HOST2:9093,3@HOST3:9093 (your ids and hosts, and a free"
                  + " port), and add CONTROLLER://:9093 to listeners. For a single broker, remove"
                  + " %2$s")
              .formatted(sign, ZOOKEEPER, QuorumKeys.VOTERS));
    }
  }

  /// The settings of a cluster's first broker may equal those of a single broker, so the aim is
  /// that no second one starts.
  private @Nullable String signOfCluster(int nodeId) {
    for (String key : REPLICA_KEYS) {
      if (!text(key).isEmpty() && Integer.parseInt(text(key)) > 1) {
        return key + " is " + text(key);
      }
    }
    boolean hasId = given.containsKey("broker.id") || given.containsKey("node.id");
    if (hasId && (nodeId == 1 || nodeId == FIRST_GENERATED_ID)) {
      return null;
    }
    // Kafka's own server.properties has the id 0, and one replica for offsets.
    if (hasId && (nodeId > 0 || text(OFFSETS_REPLICAS).isEmpty())) {
      return "its id is " + nodeId;
    }
    for (String key : List.of("advertised.listeners", "advertised.host.name", "listeners")) {
      Matcher host = NUMBERED_HOST.matcher(text(key));
      if (host.find()) {
        return "its host is " + host.group(1);
      }
    }
    return null;
  }

  private String text(String key) {
    return given.getOrDefault(key, "").strip();
  }
}
