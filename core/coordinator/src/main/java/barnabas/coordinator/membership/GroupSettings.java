package barnabas.coordinator.membership;

import java.util.function.Function;

/// The settings of a group coordinator, with Kafka's keys.
///
/// @param sessionTimeoutMinMs `group.min.session.timeout.ms`
/// @param sessionTimeoutMaxMs `group.max.session.timeout.ms`
/// @param membersMax `group.max.size`; Kafka has no bound by default
/// @param initialDelayMs `group.initial.rebalance.delay.ms`: how long a new group waits for more
///   members after the last arrival, see `InitialDelay`; 3,000 in Kafka
/// @param metadataCharsMax `offset.metadata.max.bytes`
/// @param batchBytesMax the largest batch that `__consumer_offsets` accepts, which limits a group's
///   total metadata and the size of one commit
/// @param offsetsRetentionMs `offsets.retention.minutes`: how long the offsets of a group without
///   members are kept, see [OffsetExpiry]
/// @param offsetsCheckMs `offsets.retention.check.interval.ms`: how often offsets are checked for
///   expiry
/// @param consumer the settings for consumer-protocol groups
/// @param share the settings for share groups
/// @param streams gives the current settings of a streams group
public record GroupSettings(
    int sessionTimeoutMinMs,
    int sessionTimeoutMaxMs,
    int membersMax,
    int initialDelayMs,
    int metadataCharsMax,
    int batchBytesMax,
    long offsetsRetentionMs,
    long offsetsCheckMs,
    ConsumerGroupSettings consumer,
    ShareGroupSettings share,
    Function<String, StreamsGroupSettings> streams) {

  public GroupSettings {
    require(sessionTimeoutMinMs >= 0, "group.min.session.timeout.ms must be 0 or more");
    require(
        sessionTimeoutMaxMs >= sessionTimeoutMinMs,
        "group.max.session.timeout.ms must be at least group.min.session.timeout.ms");
    require(membersMax >= 1, "group.max.size must be 1 or more");
    require(initialDelayMs >= 0, "group.initial.rebalance.delay.ms must be 0 or more");
    require(metadataCharsMax >= 0, "offset.metadata.max.bytes must be 0 or more");
    require(batchBytesMax >= 1_024, "a batch of __consumer_offsets must hold 1,024 bytes or more");
    require(offsetsRetentionMs >= 1, "offsets.retention.minutes must be 1 or more");
    require(offsetsCheckMs >= 1, "offsets.retention.check.interval.ms must be 1 or more");
  }

  static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
