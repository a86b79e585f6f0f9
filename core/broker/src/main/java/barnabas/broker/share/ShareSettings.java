package barnabas.broker.share;

import barnabas.broker.shard.PartitionConfigs;
import barnabas.metadata.config.ConfigRange;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.ShareConfigs;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.Holds;
import java.util.List;
import java.util.function.Function;

/// The configs of a share group that its partitions' leaders need.
///
/// @param backoffMs the delay before each retry; the last one repeats
/// @param deadLetterTopic empty if there is none
/// @param retentionMs of the partition's topic, extended by the queue's hold; `Long.MAX_VALUE`
///   without a limit
public record ShareSettings(
    int lockMs,
    int locksMax,
    int deliveriesMax,
    boolean renews,
    boolean readsCommitted,
    boolean ordersKeys,
    String offsetReset,
    List<Long> backoffMs,
    String deadLetterTopic,
    boolean copiesDeadLetters,
    long retentionMs) {
  private static final int DEAD_LETTERS_LEVEL = 2;

  static ShareSettings of(Configs configs, ClusterImage image, String groupId, String topic) {
    var ofTopic = image.configs(ConfigResource.topic(topic));
    long retentionMs = Long.parseLong(configs.topic(image, ofTopic, "retention.ms"));
    long heldMs = PartitionConfigs.heldAgeMaxMs(configs, image, topic);
    boolean deletes = configs.topic(image, ofTopic, "cleanup.policy").contains("delete");
    Function<String, String> value = name -> configs.group(image, groupId, name);
    boolean hasDeadLetters = Features.level(image, Features.SHARE_VERSION) >= DEAD_LETTERS_LEVEL;
    return new ShareSettings(
        lockMs(configs, image, groupId),
        configs.groupNumber(image, groupId, "share.partition.max.record.locks"),
        configs.groupNumber(image, groupId, "share.delivery.count.limit"),
        Boolean.parseBoolean(value.apply("share.renew.acknowledge.enable")),
        value.apply("share.isolation.level").equals("read_committed"),
        Boolean.parseBoolean(value.apply("share.key.ordering.enable")),
        offsetReset(configs, image, groupId, topic),
        ConfigRange.elements(ShareConfigs.backoff(value::apply)).stream()
            .map(ShareConfigs::delayMs)
            .toList(),
        hasDeadLetters ? value.apply("errors.deadletterqueue.topic.name") : "",
        Boolean.parseBoolean(value.apply("errors.deadletterqueue.copy.record.enable")),
        deletes && retentionMs >= 0 && heldMs >= 0 ? heldMs : Long.MAX_VALUE);
  }

  /// A queue that a topic names as its hold begins with the records that were kept for it.
  private static String offsetReset(
      Configs configs, ClusterImage image, String groupId, String topic) {
    String key = "share.auto.offset.reset";
    return Holds.named(image, topic).contains(groupId)
            && !image.configs(ConfigResource.group(groupId)).containsKey(key)
        ? "earliest"
        : configs.group(image, groupId, key);
  }

  public static int lockMs(Configs configs, ClusterImage image, String groupId) {
    return configs.groupNumber(image, groupId, "share.record.lock.duration.ms");
  }

  /// The delay after this many failed deliveries. It does not depend on the limit of attempts,
  /// which may be raised while a record waits.
  long backoffMs(int deliveries) {
    return backoffMs.isEmpty() ? 0 : backoffMs.get(Math.clamp(deliveries, 1, backoffMs.size()) - 1);
  }
}
