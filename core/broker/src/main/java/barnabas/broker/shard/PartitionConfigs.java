package barnabas.broker.shard;

import barnabas.log.CompactionConfig;
import barnabas.log.LogSettings;
import barnabas.log.retention.Hold;
import barnabas.metadata.command.TopicSettings;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.Holds;
import barnabas.metadata.image.TierConfigs;
import barnabas.record.Compression;
import barnabas.record.CompressionChoice;
import barnabas.replica.model.HoldSettings;
import barnabas.replica.model.LeaderSettings;
import barnabas.replica.model.PartitionSettings;
import barnabas.replica.model.SchemaValidator;
import barnabas.replica.model.ThrottleSettings;
import barnabas.replica.model.TierSettings;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Converts a topic's configs into the settings of its partitions.
public final class PartitionConfigs {
  private PartitionConfigs() {}

  public static PartitionSettings of(
      Configs configs, ClusterImage image, String topic, SchemaValidator validator) {
    TopicSettings settings = TopicSettings.of(configs, image, topic);
    long flushMessages =
        InternalTopic.protectionOf(topic).alwaysSynced() ? 1 : settings.flushMessages();
    var tier = new TierConfigs(configs, image, image.configs(ConfigResource.topic(topic)));
    LogSettings log =
        log(
            settings,
            flushMessages,
            configs.brokerNumber(image, "producer.id.expiration.ms"),
            tier.isEnabled());
    return new PartitionSettings(
        leader(settings, validator),
        tier.isCopying()
            ? log.withRetention(tier.localRetention("ms"), tier.localRetention("bytes"))
            : log,
        configs.brokerNumber(image, "replica.lag.time.max.ms"),
        (int) configs.brokerNumber(image, "replica.fetch.max.bytes"),
        throttle(
            configs,
            image,
            topic,
            "leader.replication.throttled.rate",
            "leader.replication.throttled.replicas"),
        throttle(
            configs,
            image,
            topic,
            "follower.replication.throttled.rate",
            "follower.replication.throttled.replicas"),
        ReplicaSelector.isRackAware(configs),
        tier.own().containsKey(TierConfigs.ENABLE) ? tier(tier, log) : TierSettings.OFF,
        holds(configs, image, topic, log));
  }

  /// The age at which a hold on a topic's records gives way; negative if there is none.
  public static long heldAgeMaxMs(Configs configs, ClusterImage image, String topic) {
    var own = image.configs(ConfigResource.topic(topic));
    return Hold.extend(
        Long.parseLong(configs.topic(image, own, "retention.ms")),
        Long.parseLong(configs.topic(image, own, Holds.EXTRA_MS)));
  }

  /// @param total has the retention of both tiers together
  private static HoldSettings holds(
      Configs configs, ClusterImage image, String topic, LogSettings total) {
    List<String> groups = Holds.of(image, topic);
    if (groups.isEmpty()) {
      return HoldSettings.NONE;
    }
    Map<String, String> own = image.configs(ConfigResource.topic(topic));
    return new HoldSettings(
        groups,
        Hold.extending(
            total.retentionMs(),
            total.retentionBytes(),
            Long.parseLong(configs.topic(image, own, Holds.EXTRA_MS)),
            Long.parseLong(configs.topic(image, own, Holds.EXTRA_BYTES))));
  }

  /// @param total has the retention of both tiers together
  private static TierSettings tier(TierConfigs tier, LogSettings total) {
    return new TierSettings(
        tier.isEnabled(),
        tier.isCopying(),
        total.retentionMs(),
        total.retentionBytes(),
        tier.copyLag("ms"),
        tier.copyLag("bytes"),
        Math.min(TierSettings.OBJECT_BYTES_MAX, total.segmentBytes()),
        tier.deleteDelayMs(),
        tier.image().remoteLogs().tiers().isRefused(),
        Boolean.parseBoolean(
            tier.configs().broker(tier.image(), "follower.fetch.last.tiered.offset.enable")));
  }

  private static ThrottleSettings throttle(
      Configs configs, ClusterImage image, String topic, String rateKey, String replicasKey) {
    String replicas = image.configs(ConfigResource.topic(topic)).get(replicasKey);
    if (replicas == null || replicas.isBlank()) {
      return ThrottleSettings.NONE;
    }
    long rate = configs.brokerNumber(image, rateKey);
    if (replicas.contains("*")) {
      return new ThrottleSettings(rate, _ -> true);
    }
    Set<Integer> partitions = new HashSet<>();
    for (String replica : replicas.split(",", -1)) {
      String[] pair = replica.trim().split(":", -1);
      if (pair.length == 2 && Integer.parseInt(pair[1]) == configs.nodeId()) {
        partitions.add(Integer.parseInt(pair[0]));
      }
    }
    return new ThrottleSettings(rate, partitions::contains);
  }

  private static LeaderSettings leader(TopicSettings settings, SchemaValidator validator) {
    return new LeaderSettings(
        settings.maxMessageBytes(),
        settings.maxDecompressedMessageBytes(),
        settings.logAppendTime(),
        settings.timestampBeforeMaxMs(),
        settings.timestampAfterMaxMs(),
        compression(settings),
        settings.minInsyncReplicas(),
        settings.compacted(),
        settings.deleted(),
        schemaCheck(settings, validator),
        settings.importing(),
        settings.standbyEpoch());
  }

  private static SchemaValidator.@Nullable Check schemaCheck(
      TopicSettings settings, SchemaValidator validator) {
    var rules =
        new SchemaValidator.Rules(
            settings.keySubjectStrategy(),
            settings.valueSubjectStrategy(),
            settings.validatesPayloads(),
            settings.rejectsInvalidRecords());
    return rules.keyStrategy() == null && rules.valueStrategy() == null
        ? null
        : new SchemaValidator.Check(validator, rules);
  }

  private static LogSettings log(
      TopicSettings settings, long flushMessages, long producerExpirationMs, boolean tiered) {
    // A copy follows the start of its source.
    boolean deletes = settings.deleted() && !settings.importing();
    return new LogSettings(
        settings.segmentBytes(),
        settings.segmentMs(),
        settings.segmentJitterMs(),
        settings.segmentIndexBytes(),
        deletes ? settings.retentionMs() : -1,
        deletes ? settings.retentionBytes() : -1,
        flushMessages,
        settings.flushMs(),
        producerExpirationMs,
        new CompactionConfig(
            settings.compacted(),
            settings.minCompactionLagMs(),
            settings.maxCompactionLagMs(),
            settings.minCleanableDirtyRatio(),
            settings.deleteRetentionMs(),
            tiered));
  }

  private static @Nullable CompressionChoice compression(TopicSettings settings) {
    return switch (settings.compressionType()) {
      case "producer" -> null;
      case "gzip" -> new CompressionChoice(Compression.GZIP, settings.gzipLevel());
      case "snappy" -> CompressionChoice.of(Compression.SNAPPY);
      case "lz4" -> new CompressionChoice(Compression.LZ4, settings.lz4Level());
      case "zstd" -> new CompressionChoice(Compression.ZSTD, settings.zstdLevel());
      default -> CompressionChoice.NONE;
    };
  }
}
