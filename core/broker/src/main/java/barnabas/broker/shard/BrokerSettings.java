package barnabas.broker.shard;

import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.StandbyState;

/// The broker configs that request handlers use, parsed once after each change.
///
/// @param autoCreateTopics `auto.create.topics.enable`
/// @param fetchBytesMax `fetch.max.bytes`
/// @param fetchSessionsMax `max.incremental.fetch.session.cache.slots`
/// @param describedPartitionsMax `max.request.partition.size.limit`
/// @param partitionsOfTopic `num.partitions`
/// @param followersServe whether `replica.selector.class` sends consumers to their rack
/// @param directoryMoveBytesPerSecond `replica.alter.log.dirs.io.max.bytes.per.second`
public record BrokerSettings(
    boolean autoCreateTopics,
    int fetchBytesMax,
    int remoteWaitMs,
    int fetchSessionsMax,
    int describedPartitionsMax,
    int partitionsOfTopic,
    boolean followersServe,
    long directoryMoveBytesPerSecond,
    StandbyState standby) {

  static BrokerSettings of(Configs configs, ClusterImage image) {
    return new BrokerSettings(
        Boolean.parseBoolean(configs.broker(image, "auto.create.topics.enable")),
        number(configs, image, "fetch.max.bytes"),
        number(configs, image, "remote.fetch.max.wait.ms"),
        number(configs, image, "max.incremental.fetch.session.cache.slots"),
        number(configs, image, "max.request.partition.size.limit"),
        number(configs, image, "num.partitions"),
        ReplicaSelector.isRackAware(configs),
        configs.brokerNumber(image, "replica.alter.log.dirs.io.max.bytes.per.second"),
        StandbyState.of(image));
  }

  private static int number(Configs configs, ClusterImage image, String key) {
    return (int) Math.min(configs.brokerNumber(image, key), Integer.MAX_VALUE);
  }
}
