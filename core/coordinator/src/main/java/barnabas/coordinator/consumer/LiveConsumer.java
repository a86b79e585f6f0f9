package barnabas.coordinator.consumer;

import barnabas.coordinator.membership.MemberSession;
import barnabas.coordinator.membership.Timers;
import barnabas.metadata.image.PartitionId;
import barnabas.world.Loop;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// A member of a group of the consumer protocol with its session. Owned by its [LiveConsumerGroup].
final class LiveConsumer {
  final String id;
  final MemberSession session;

  /// Fires when it has not done its part of a rebalance in time; null if it has nothing to do.
  /// Written by [ConsumerSessions].
  Loop.@Nullable Timer duty;

  /// Since when it has partitions to give up, by the loop's monotonic clock.
  long dutySinceNanos;

  /// What it said last that it reads; null if it has not said so since the groups were loaded.
  @Nullable SortedSet<PartitionId> owned;

  LiveConsumer(String id, MemberSession session) {
    this.id = id;
    this.session = session;
  }

  /// Nobody waits for it any more.
  void end() {
    session.end();
    Timers.cancel(duty);
    duty = null;
  }
}
