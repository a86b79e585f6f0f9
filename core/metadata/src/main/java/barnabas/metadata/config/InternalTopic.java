package barnabas.metadata.config;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The table of internal topics, in which brokers keep their own state. Creation, growth, config
/// checks, deletion and FindCoordinator all follow from a topic's row.
public enum InternalTopic {
  CONSUMER_OFFSETS(
      "__consumer_offsets",
      "offsets.topic",
      Map.of("cleanup.policy", "compact"),
      CoordinatorKind.GROUP,
      Protection.NONE),

  /// Always synced: a marker must not outlive the record of the transaction's outcome.
  TRANSACTION_STATE(
      "__transaction_state",
      "transaction.state.log",
      Map.of("cleanup.policy", "compact"),
      CoordinatorKind.TRANSACTION,
      new Protection(
          true,
          "transaction.state.log.min.isr",
          "Without this topic, open transactions would never end.")),

  /// KIP-932: the share coordinator itself deletes the records that it no longer needs.
  SHARE_GROUP_STATE(
      "__share_group_state",
      "share.coordinator.state.topic",
      Map.of("cleanup.policy", "delete", "retention.ms", "-1"),
      null,
      Protection.NONE);

  /// The safeguards of a topic beyond its required configs.
  ///
  /// @param alwaysSynced whether every append is synced, whatever `flush.messages` says
  /// @param minIsrKey the broker config that replaces the brokers' `min.insync.replicas`, or null
  /// @param whyUndeletable the error message for a request to delete the topic; null if it may be
  ///   deleted
  public record Protection(
      boolean alwaysSynced, @Nullable String minIsrKey, @Nullable String whyUndeletable) {
    static final Protection NONE = new Protection(false, null, null);
  }

  /// The schema registry's topic, which clients see as an ordinary one.
  public static final String SCHEMAS = "_schemas";

  private static final InternalTopic[] ALL = values();

  private final String topicName;
  private final String keyPrefix;

  @SuppressWarnings("ImmutableEnumChecker") // Made by Map.of.
  private final Map<String, String> requiredConfigs;

  private final @Nullable CoordinatorKind coordinator;

  @SuppressWarnings("ImmutableEnumChecker") // A record of immutable values.
  private final Protection protection;

  InternalTopic(
      String topicName,
      String keyPrefix,
      Map<String, String> requiredConfigs,
      @Nullable CoordinatorKind coordinator,
      Protection protection) {
    this.topicName = topicName;
    this.keyPrefix = keyPrefix;
    this.requiredConfigs = requiredConfigs;
    this.coordinator = coordinator;
    this.protection = protection;
  }

  /// Whether a topic or group is one of those in which SQL and Connect keep their state.
  public static boolean isOfService(String name) {
    return name.startsWith("_barnabas_") || name.startsWith("barnabas-connect-");
  }

  /// Whether brokers append to a topic themselves: an internal topic, or the schema registry's.
  public static boolean isWrittenByBrokers(String topic) {
    return named(topic) != null || topic.equals(SCHEMAS);
  }

  /// The row of a topic; null if it is an ordinary topic.
  public static @Nullable InternalTopic named(String topic) {
    for (InternalTopic each : ALL) {
      if (each.topicName.equals(topic)) {
        return each;
      }
    }
    return null;
  }

  /// The safeguards of any topic. An ordinary topic has none.
  public static Protection protectionOf(String topic) {
    InternalTopic internal = named(topic);
    return internal == null ? Protection.NONE : internal.protection;
  }

  public String topicName() {
    return topicName;
  }

  /// The broker config for the number of partitions.
  public String partitionsKey() {
    return keyPrefix + ".num.partitions";
  }

  /// The broker config for the replication factor.
  public String replicationFactorKey() {
    return keyPrefix + ".replication.factor";
  }

  /// The broker config for the segment size.
  public String segmentBytesKey() {
    return keyPrefix + ".segment.bytes";
  }

  /// The configs that the topic always has, since its records would be lost without them.
  public Map<String, String> requiredConfigs() {
    return requiredConfigs;
  }

  /// The kind of coordinator that runs on each partition's leader; null if there is none.
  public @Nullable CoordinatorKind coordinator() {
    return coordinator;
  }
}
