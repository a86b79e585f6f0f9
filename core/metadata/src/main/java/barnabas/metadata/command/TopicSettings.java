package barnabas.metadata.command;

import barnabas.metadata.config.ConfigRange;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.Holds;
import barnabas.metadata.image.MinIsr;
import barnabas.metadata.image.StandbyState;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A topic's effective configs, parsed and with all defaults filled in. Immutable.
///
/// Sizes are in bytes, times in milliseconds. `Long.MAX_VALUE` means forever where the config
/// defines it so; -1 means no limit for `retentionMs` and `retentionBytes`.
///
/// @param minInsyncReplicas the setting for [MinIsr#inForce]
/// @param keySubjectStrategy null unless the schemas of keys are validated
/// @param valueSubjectStrategy null unless the schemas of values are validated
/// @param importing whether only copied batches are appended: during an import or a restore, and on
///   a standby
/// @param standbyEpoch -1 unless the cluster's role makes the topic refuse producers
public record TopicSettings(
    boolean compacted,
    boolean deleted,
    String compressionType,
    int gzipLevel,
    int lz4Level,
    int zstdLevel,
    long flushMessages,
    long flushMs,
    int maxMessageBytes,
    int maxDecompressedMessageBytes,
    boolean logAppendTime,
    long timestampBeforeMaxMs,
    long timestampAfterMaxMs,
    int minInsyncReplicas,
    long retentionBytes,
    long retentionMs,
    int segmentBytes,
    int segmentIndexBytes,
    long segmentJitterMs,
    long segmentMs,
    long deleteRetentionMs,
    long minCompactionLagMs,
    long maxCompactionLagMs,
    double minCleanableDirtyRatio,
    @Nullable String keySubjectStrategy,
    @Nullable String valueSubjectStrategy,
    boolean validatesPayloads,
    boolean rejectsInvalidRecords,
    boolean importing,
    int standbyEpoch) {

  /// The config of a topic that is being imported or restored.
  public static final String IMPORT_SOURCE = "import.source";

  public static final String FORMER_IDS = "import.former.ids";

  /// Whether the topic is written to an Iceberg table.
  public static final String TABLE = Holds.TABLE;

  /// Whether a record is acknowledged only once it is synced.
  public boolean synced() {
    return flushMessages == 1;
  }

  /// The settings of the topic of that name; those of a topic without configs if there is none.
  public static TopicSettings of(Configs configs, ClusterImage image, String topic) {
    Map<String, String> own = InternalTopicRules.configs(image, topic);
    StandbyState standby =
        InternalTopic.named(topic) == null ? StandbyState.of(image) : StandbyState.NONE;
    return of(new Source(configs, configs.dynamic(image), own), MinIsr.of(image, topic), standby);
  }

  private static TopicSettings of(Source from, int minInsyncReplicas, StandbyState standby) {
    var policies = ConfigRange.elements(from.text("cleanup.policy"));
    return new TopicSettings(
        policies.contains("compact"),
        policies.contains("delete"),
        from.text("compression.type"),
        from.integer("compression.gzip.level"),
        from.integer("compression.lz4.level"),
        from.integer("compression.zstd.level"),
        from.number("flush.messages"),
        from.number("flush.ms"),
        from.integer("max.message.bytes"),
        from.integer("max.decompressed.message.bytes"),
        from.text("message.timestamp.type").equals("LogAppendTime"),
        from.number("message.timestamp.before.max.ms"),
        from.number("message.timestamp.after.max.ms"),
        minInsyncReplicas,
        from.number("retention.bytes"),
        from.number("retention.ms"),
        from.integer("segment.bytes"),
        from.integer("segment.index.bytes"),
        from.number("segment.jitter.ms"),
        from.number("segment.ms"),
        from.number("delete.retention.ms"),
        from.number("min.compaction.lag.ms"),
        from.number("max.compaction.lag.ms"),
        Double.parseDouble(from.text("min.cleanable.dirty.ratio")),
        from.textIf("confluent.key.schema.validation", "confluent.key.subject.name.strategy"),
        from.textIf("confluent.value.schema.validation", "confluent.value.subject.name.strategy"),
        from.text("schema.validation.level").equals("payload"),
        from.text("schema.validation.action").equals("reject"),
        !from.text(IMPORT_SOURCE).isBlank() || standby.role().isCopy(),
        standby.isPrimary() ? -1 : standby.epoch());
  }

  /// One topic's configs, resolved.
  private record Source(Configs configs, Configs.Dynamic dynamic, Map<String, String> own) {
    String text(String key) {
      return configs.topic(dynamic, own, key);
    }

    @Nullable String textIf(String enablingKey, String key) {
      return Boolean.parseBoolean(text(enablingKey)) ? text(key) : null;
    }

    long number(String key) {
      return Long.parseLong(text(key));
    }

    int integer(String key) {
      return Integer.parseInt(text(key));
    }
  }
}
