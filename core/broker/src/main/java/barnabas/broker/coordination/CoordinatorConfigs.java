package barnabas.broker.coordination;

import barnabas.broker.shard.Shard;
import barnabas.coordinator.assignment.Assignor;
import barnabas.coordinator.membership.ConsumerGroupSettings;
import barnabas.coordinator.membership.GroupSettings;
import barnabas.coordinator.membership.ShareGroupSettings;
import barnabas.coordinator.membership.StreamsGroupSettings;
import barnabas.coordinator.transaction.TransactionSettings;
import barnabas.metadata.command.TopicSettings;
import barnabas.metadata.config.ConfigRange;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Converts the broker's configs into the settings of coordinators. Owned by one loop.
record CoordinatorConfigs(Shard shard, Configs configs) {
  private static final long MS_PER_MINUTE = 60_000;

  TransactionSettings transactions() {
    return new TransactionSettings(
        number("transaction.max.timeout.ms"),
        number("transactional.id.expiration.ms"),
        number("transaction.remove.expired.transaction.cleanup.interval.ms"));
  }

  GroupSettings groups() {
    ClusterImage image = shard.image();
    TopicSettings topic =
        TopicSettings.of(configs, image, InternalTopic.CONSUMER_OFFSETS.topicName());
    return new GroupSettings(
        number("group.min.session.timeout.ms"),
        number("group.max.session.timeout.ms"),
        number("group.max.size"),
        number("group.initial.rebalance.delay.ms"),
        number("offset.metadata.max.bytes"),
        topic.maxMessageBytes(),
        configs.brokerNumber(image, "offsets.retention.minutes") * MS_PER_MINUTE,
        configs.brokerNumber(image, "offsets.retention.check.interval.ms"),
        consumerSettings(image),
        new ShareGroupSettings(
            groupId -> bounded(groupId, "share.session.timeout.ms"),
            groupId -> bounded(groupId, "share.heartbeat.interval.ms"),
            number("group.share.max.size")),
        this::streamsSettings);
  }

  private StreamsGroupSettings streamsSettings(String groupId) {
    ClusterImage image = shard.image();
    return new StreamsGroupSettings(
        new ConsumerGroupSettings.Timeouts(
            bounded(groupId, "streams.session.timeout.ms"),
            bounded(groupId, "streams.heartbeat.interval.ms"),
            bounded(groupId, "streams.assignment.interval.ms")),
        Integer.parseInt(configs.group(image, groupId, "streams.initial.rebalance.delay.ms")),
        Math.min(
            Integer.parseInt(configs.group(image, groupId, "streams.num.standby.replicas")),
            number("group.streams.max.standby.replicas")),
        ConfigRange.elements(configs.group(image, groupId, "streams.rack.aware.assignment.tags")),
        number("group.streams.max.size"));
  }

  /// Invalid values are replaced by the nearest valid ones, since the broker is running already.
  private ConsumerGroupSettings consumerSettings(ClusterImage image) {
    List<Assignor> assignors = new ArrayList<>();
    for (String name : configs.broker(image, "group.consumer.assignors").split(",")) {
      Assignor assignor = Assignor.named(name.trim());
      if (assignor != null) {
        assignors.add(assignor);
      }
    }
    String policy = configs.broker(image, "group.consumer.migration.policy");
    return new ConsumerGroupSettings(
        groupId ->
            new ConsumerGroupSettings.Timeouts(
                bounded(groupId, "consumer.session.timeout.ms"),
                bounded(groupId, "consumer.heartbeat.interval.ms"),
                bounded(groupId, "consumer.assignment.interval.ms")),
        number("group.consumer.max.size"),
        assignors.isEmpty() ? Assignor.ALL : assignors,
        ConsumerGroupSettings.Migration.valueOf(policy.toUpperCase(Locale.ROOT)));
  }

  private int bounded(String groupId, String name) {
    return configs.groupNumber(shard.image(), groupId, name);
  }

  private int number(String key) {
    return (int) Math.min(configs.brokerNumber(shard.image(), key), Integer.MAX_VALUE);
  }
}
