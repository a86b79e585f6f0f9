package barnabas.metadata.image;

import static barnabas.metadata.config.ConfigRange.isTrue;

import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.config.Verdict;
import barnabas.wire.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Resolves and validates a topic's configs for tiered storage (KIP-405, KIP-950, KIP-1241).
///
/// @param own the topic's own configs
public record TierConfigs(Configs configs, ClusterImage image, Map<String, String> own) {
  public static final String URL = "remote.log.storage.url";

  public static final String ENABLE = "remote.storage.enable";

  /// The hidden config with the id of the cluster's store.
  public static final String STORE_ID = "remote.log.store.id";

  /// The value of a local retention that equals the total one.
  private static final long AS_TOTAL = -2;

  private static final long KAFKA_DELETE_DELAY_MS = 60_000;

  /// Whether an existing topic is tiered.
  public static boolean isEnabled(ClusterImage image, String topic) {
    return isTrue(image.configs(ConfigResource.topic(topic)), ENABLE);
  }

  public boolean isEnabled() {
    return isTrue(own, ENABLE);
  }

  public boolean isCopying() {
    return isEnabled() && !isTrue(own, "remote.log.copy.disable");
  }

  /// The local retention, which is at most the total one if that applies; -1 without a limit.
  ///
  /// @param unit `ms` or `bytes`
  public long localRetention(String unit) {
    long local = number("local.retention." + unit);
    long total = number("retention." + unit);
    return local == AS_TOTAL || !isCopying() || (hasPolicy("delete") && exceeds(local, total))
        ? total
        : local;
  }

  /// The delay of uploads; -1 if this unit never ends it.
  public long copyLag(String unit) {
    long lag = number("remote.copy.lag." + unit);
    return lag < 0 || exceeds(lag, localRetention(unit)) ? localRetention(unit) : lag;
  }

  /// The time for which obsolete objects stay. Kafka's keys count unless they have their default,
  /// which copied configurations often spell out: a minute is too short to notice a mistake.
  public long deleteDelayMs() {
    long ofKafka = number("file.delete.delay.ms");
    return ofKafka == KAFKA_DELETE_DELAY_MS
        ? configs.brokerNumber(image, "remote.log.delete.delay.ms")
        : ofKafka;
  }

  /// The changes that make the limits valid again, with the same effect. A lowered default of the
  /// brokers is not checked against the topics' configs.
  public Map<String, String> correctedLimits() {
    Map<String, String> changes = new TreeMap<>();
    for (String unit : List.of("ms", "bytes")) {
      long local = number("local.retention." + unit);
      if (local != AS_TOTAL && local != localRetention(unit)) {
        changes.put("local.retention." + unit, Long.toString(AS_TOTAL));
      }
      long lag = number("remote.copy.lag." + unit);
      if (lag > 0 && lag != copyLag(unit)) {
        changes.put("remote.copy.lag." + unit, Long.toString(copyLag(unit)));
      }
    }
    return changes;
  }

  public long number(String key) {
    return Long.parseLong(configs.topic(image, own, key));
  }

  /// Whether a new or an existing topic may get these configs.
  public Verdict check(String topic) {
    if (!isEnabled()) {
      return checkDisabled(topic);
    }
    Verdict verdict = isEnabled(image, topic) ? Verdict.NONE : checkEnabling(topic);
    if (!verdict.refused() && hasPolicy("compact") && !isCopying()) {
      return Verdict.of(
          ErrorCode.INVALID_CONFIG,
          "A compacted topic can't have remote.log.copy.disable=true: only its uploaded records are compacted.");
    }
    verdict = verdict.refused() ? verdict : checkLimits("ms");
    return verdict.refused() ? verdict : checkLimits("bytes");
  }

  private Verdict checkDisabled(String name) {
    if (image.topic(name) instanceof Topic topic
        && image.remoteLogs().of(topic.id()).values().stream().anyMatch(this::hasLiveKeys)) {
      return Verdict.of(
          ErrorCode.INVALID_CONFIG,
          "Disabling %s would lose the keys whose latest records are only in remote storage. Copy them to another topic, or set cleanup.policy=delete to give them up.",
          ENABLE);
    }
    return isEnabled(image, name) && !isTrue(own, "remote.log.delete.on.disable")
        ? Verdict.of(
            ErrorCode.INVALID_CONFIG,
            "Disabling %s deletes the topic's remote records, and needs remote.log.delete.on.disable=true. To keep them and stop uploading, set remote.log.copy.disable=true instead.",
            ENABLE)
        : Verdict.NONE;
  }

  /// The leader's default policy may differ from the controller's.
  private boolean hasLiveKeys(RemotePointer pointer) {
    return pointer.hasRecords()
        && (hasPolicy("compact")
            || (!own.containsKey("cleanup.policy") && !pointer.compaction().isNone()));
  }

  public boolean hasPolicy(String policy) {
    return configs.topic(image, own, "cleanup.policy").contains(policy);
  }

  private Verdict checkEnabling(String name) {
    String url = configs.find(image, URL);
    if (url == null || url.isBlank()) {
      return Verdict.of(
          ErrorCode.INVALID_CONFIG, "%s=true needs the setting %s on every broker.", ENABLE, URL);
    } else if (InternalTopic.isWrittenByBrokers(name)) {
      return Verdict.of(ErrorCode.INVALID_CONFIG, "The internal topic %s can't be tiered.", name);
    } else if (image.topic(name) instanceof Topic topic
        && image.remoteLogs().of(topic.id()).values().stream()
            .anyMatch(RemotePointer::hasRecords)) {
      return Verdict.of(
          ErrorCode.INVALID_CONFIG,
          "The earlier remote records of %s are still being deleted. Try again later.",
          name);
    }
    return Features.check(image, Features.TIERING_LEVEL, "Tiered storage");
  }

  private Verdict checkLimits(String unit) {
    long local = number("local.retention." + unit);
    long total = number("retention." + unit);
    long lag = number("remote.copy.lag." + unit);
    if (local != AS_TOTAL && hasPolicy("delete") && exceeds(local, total)) {
      return Verdict.of(
          ErrorCode.INVALID_CONFIG,
          "local.retention.%s=%d must not exceed retention.%s=%d.",
          unit,
          local,
          unit,
          total);
    } else if (!isCopying() && local != AS_TOTAL && local != total) {
      return Verdict.of(
          ErrorCode.INVALID_CONFIG,
          "With remote.log.copy.disable=true, local.retention.%s must be -2 or equal retention.%s.",
          unit,
          unit);
    }
    return lag > 0 && exceeds(lag, localRetention(unit))
        ? Verdict.of(
            ErrorCode.INVALID_CONFIG,
            "remote.copy.lag.%s=%d must not exceed the local retention, %d.",
            unit,
            lag,
            localRetention(unit))
        : Verdict.NONE;
  }

  private static boolean exceeds(long value, long limit) {
    return limit >= 0 && (value < 0 || value > limit);
  }
}
