package barnabas.coordinator;

import barnabas.coordinator.assignment.TopicCatalogue;
import barnabas.coordinator.hold.HeldOffsets;
import barnabas.coordinator.membership.CoordinatorContext;
import barnabas.coordinator.state.ClassicGroup;
import barnabas.coordinator.state.CommittedOffset;
import barnabas.coordinator.state.ConsumerGroup;
import barnabas.coordinator.state.RemoveStored;
import barnabas.coordinator.state.StoredOffsets;
import barnabas.coordinator.state.StreamsGroup;
import barnabas.log.retention.TrustedClock;
import barnabas.world.Loop;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes expired offsets, and empty groups that have no offsets left (KIP-211). Owned by the
/// coordinator's loop. Checks all groups periodically, a few per loop iteration.
///
/// An offset expires `offsets.retention.minutes` after
///
/// - its commit or the moment when its group became empty, whichever is later;
/// - its commit, if the group's members are consumers that do not subscribe to its topic;
/// - its commit, if the group never had members. Old clients may set their own retention instead.
///
/// Offsets of topics that were deleted while no coordinator was loaded are removed immediately.
/// Nothing expires during a rebalance, while the group has pending transactional offsets, or if its
/// members' subscriptions are unknown. Nor do the offsets in a topic that names the group as a
/// hold: the group would return without its position, and skip or repeat the records that were
/// kept. On a standby, whose groups run elsewhere, the retention begins at the promotion.
final class OffsetExpiry {
  private static final Logger LOG = LoggerFactory.getLogger(OffsetExpiry.class);

  private static final int GROUPS_A_TURN = 200;
  private static final long NEXT_TURN_MS = 1;

  /// Removals in one batch: far below the largest batch, even with the longest names.
  private static final int BATCH_MAX = 500;

  private final CoordinatorContext context;
  private final GroupDirectory groups;
  private final TrustedClock clock;
  private Loop.Timer timer = Loop.Timer.NONE;

  OffsetExpiry(CoordinatorContext context, GroupDirectory groups, TrustedClock clock) {
    this.context = context;
    this.groups = groups;
    this.clock = clock;
  }

  /// Starts the checks.
  void begin() {
    timer = context.loop().after(context.settings().offsetsCheckMs(), this::check);
  }

  /// Stops the checks.
  void end() {
    timer.cancel();
  }

  private void check() {
    long nowMs = clock.wallMs(context.loop().wallMs(), context.loop().nanos());
    checkSome(context.stored().groupIds().iterator(), nowMs);
  }

  private void checkSome(Iterator<String> left, long nowMs) {
    List<RemoveStored.Key> gone = new ArrayList<>();
    for (int i = 0; i < GROUPS_A_TURN && left.hasNext(); i++) {
      gather(left.next(), nowMs, gone);
    }
    for (int from = 0; from < gone.size(); from += BATCH_MAX) {
      remove(List.copyOf(gone.subList(from, Math.min(gone.size(), from + BATCH_MAX))));
    }
    if (left.hasNext()) {
      timer = context.loop().after(NEXT_TURN_MS, () -> checkSome(left, nowMs));
    } else {
      begin();
    }
  }

  private void remove(List<RemoveStored.Key> gone) {
    context.submit(
        new RemoveStored(gone),
        count -> LOG.info("{}: expired offsets and groups removed: {}", context.name(), count),
        _ -> {});
  }

  private void gather(String groupId, long nowMs, List<RemoveStored.Key> gone) {
    Predicate<String> read = read(groupId);
    if (read == null || !context.stored().pending().of(groupId).isEmpty()) {
      return;
    }
    ClassicGroup stored = context.stored().group(groupId);
    ConsumerGroup consumer = context.stored().consumer(groupId);
    boolean emptied = !consumer.isNothing() && consumer.members().isEmpty();
    boolean empty = emptied || (stored != null && stored.members().isEmpty());
    long emptySinceMs = stored != null && empty ? stored.stateSinceMs() : consumer.emptySinceMs();
    if (context.stored().streams(groupId) instanceof StreamsGroup streams) {
      empty = streams.members().isEmpty();
      emptySinceMs = streams.value().emptySinceMs();
    }
    StoredOffsets offsets = context.stored().offsets(groupId);
    long sinceMs = Math.max(emptySinceMs, context.topics().offsetsKeptSinceMs(nowMs));
    int left = 0;
    for (String topic : offsets.topics()) {
      long extraMs = read.test(topic) ? -1 : extraMs(groupId, topic);
      for (var each : offsets.partitions(topic).entrySet()) {
        if (context.topics().isDeleted(each.getValue().topicId())
            || (extraMs >= 0 && expiresMs(each.getValue(), sinceMs) <= nowMs - extraMs)) {
          gone.add(new RemoveStored.Offset(groupId, topic, each.getKey()));
        } else {
          left++;
        }
      }
    }
    if (empty && left == 0) {
      gone.add(new RemoveStored.Group(groupId));
    }
  }

  /// The time for which a hold keeps its offsets beyond their retention; -1 for no limit. The SQL
  /// server renews the offsets of its queries, so only a forgotten query's expire.
  private long extraMs(String groupId, String topic) {
    TopicCatalogue topics = context.topics();
    if (!topics.isHeldBy(topic, groupId)) {
      return 0;
    }
    return HeldOffsets.isQuery(groupId) && !topics.namesHold(topic, groupId)
        ? topics.heldAgeMaxMs(topic)
        : -1;
  }

  /// The topics that a group subscribes to; null if none of its offsets may expire now.
  private @Nullable Predicate<String> read(String groupId) {
    return switch (groups.state(groupId)) {
      case EMPTY -> topic -> false;
      case NOT_READY, ASSIGNING, RECONCILING -> groups.subscribedTopics(groupId);
      case STABLE ->
          groups.hasKnownSubscriptions(groupId) ? groups.subscribedTopics(groupId) : null;
      case PREPARING_REBALANCE, COMPLETING_REBALANCE, DEAD -> null;
    };
  }

  private long expiresMs(CommittedOffset offset, long sinceMs) {
    return offset.expiresMs() >= 0
        ? offset.expiresMs()
        : Math.max(offset.committedMs(), sinceMs) + context.settings().offsetsRetentionMs();
  }
}
