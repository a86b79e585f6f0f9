package barnabas.coordinator;

import barnabas.coordinator.assignment.Assignor;
import barnabas.coordinator.membership.ConsumerGroupSettings;
import barnabas.coordinator.membership.ConsumerGroupSettings.Migration;
import barnabas.coordinator.membership.ConsumerGroupSettings.Timeouts;
import barnabas.coordinator.membership.GroupSettings;
import barnabas.coordinator.membership.ShareGroupSettings;
import barnabas.coordinator.membership.StreamsGroupSettings;
import java.util.List;
import java.util.function.Function;

/// Group coordinator settings for tests: a broker's defaults, and variations of them.
final class TestSettings {
  static final ConsumerGroupSettings CONSUMER =
      new ConsumerGroupSettings(
          _ -> Timeouts.DEFAULT, Integer.MAX_VALUE, Assignor.ALL, Migration.BIDIRECTIONAL);
  static final StreamsGroupSettings STREAMS =
      new StreamsGroupSettings(Timeouts.DEFAULT, 0, 0, List.of(), Integer.MAX_VALUE);
  static final GroupSettings GROUPS = withConsumer(CONSUMER);

  private TestSettings() {}

  static GroupSettings withConsumer(ConsumerGroupSettings consumer) {
    return of(7L * 24 * 60 * 60 * 1_000, 600_000, consumer, _ -> STREAMS);
  }

  static GroupSettings withOffsetsRetention(long retentionMs, long checkMs) {
    return of(retentionMs, checkMs, CONSUMER, _ -> STREAMS);
  }

  /// Offsets are kept for an hour.
  static GroupSettings withStreams(Function<String, StreamsGroupSettings> streams) {
    return of(3_600_000, 60_000, CONSUMER, streams);
  }

  private static GroupSettings of(
      long retentionMs,
      long checkMs,
      ConsumerGroupSettings consumer,
      Function<String, StreamsGroupSettings> streams) {
    return new GroupSettings(
        6_000,
        1_800_000,
        10_000,
        200,
        4_096,
        1_048_588,
        retentionMs,
        checkMs,
        consumer,
        new ShareGroupSettings(_ -> 45_000, _ -> 5_000, 200),
        streams);
  }
}
