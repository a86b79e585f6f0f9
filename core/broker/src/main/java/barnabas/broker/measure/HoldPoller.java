package barnabas.broker.measure;

import barnabas.broker.coordination.Coordinators;
import barnabas.broker.peer.FindHeldOffsets;
import barnabas.broker.peer.HeldOffsetsFound;
import barnabas.broker.shard.ResultCollector;
import barnabas.broker.shard.Shard;
import barnabas.metadata.image.ClusterDelta;
import barnabas.metadata.image.Holds;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import barnabas.wire.ErrorCode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Asks the coordinators of the topics' holds for their offsets, and passes the offsets to this
/// broker's replicas (ADR 45). Owned by the first loop of its node.
///
/// A replica holds all its records until it gets an offset, and keeps the last one while a
/// coordinator is silent. So a restart, a fail-over or a lost message can only keep more records.
/// If a group moves back, its coordinator does not wait for a poll, but revokes the offset.
final class HoldPoller {
  private static final long INTERVAL_MS_MIN = 1_000;
  private static final long INTERVAL_MS_MAX = 30_000;

  /// A poll that has made no step for this long has lost an answer, and is replaced.
  private static final long STEP_NANOS_MAX = 60_000_000_000L;

  /// The topics whose questions are in flight together.
  private static final int TOPICS_PER_STEP = 20;

  private final Shard shard;
  private final Coordinators coordinators;
  private final MonitorQueries queries;
  private final BooleanSupplier isStopped;
  private final LagMonitor lag;
  private final SortedSet<String> heldTopics = new TreeSet<>();

  /// The brokers that have not answered in this poll, and are not waited for again.
  private final Set<Integer> silent = new HashSet<>();

  private boolean timerIsSet;

  /// The topics that the running poll has yet to ask about; null between two polls.
  private @Nullable Iterator<String> remaining;

  private long lastStepNanos;

  /// @param shard the first one
  HoldPoller(
      Shard shard,
      Coordinators coordinators,
      MonitorQueries queries,
      LagMonitor lag,
      BooleanSupplier isStopped) {
    this.lag = lag;
    this.shard = shard;
    this.coordinators = coordinators;
    this.queries = queries;
    this.isStopped = isStopped;
  }

  /// Follows the metadata. A node without held topics has no timer.
  void start() {
    shard.onChange(this::follow);
    Holds.candidates(shard.image()).forEach(this::review);
  }

  private void follow(ClusterDelta delta) {
    Holds.changedBy(delta).forEach(this::review);
  }

  private void review(String topic) {
    if (Holds.of(shard.image(), topic).isEmpty()) {
      heldTopics.remove(topic);
    } else {
      heldTopics.add(topic);
    }
    pollLater();
  }

  private void pollLater() {
    if (!timerIsSet && !heldTopics.isEmpty() && !isStopped.getAsBoolean()) {
      timerIsSet = true;
      shard.loop().after(intervalMs(), this::tick);
    }
  }

  private void tick() {
    timerIsSet = false;
    pollLater();
    if (remaining == null || shard.loop().nanos() - lastStepNanos > STEP_NANOS_MAX) {
      silent.clear();
      if (intervalMs() < NodeMonitors.POLL_MS) {
        // That poll finds the holds that keep only markers and aborted records.
        lag.poll(_ -> {});
      }
      remaining = List.copyOf(heldTopics).iterator();
      continuePoll(remaining);
    }
  }

  private void continuePoll(Iterator<String> names) {
    lastStepNanos = shard.loop().nanos();
    shard.loop().post(() -> shard.query(shard, () -> poll(names)));
  }

  /// Newer offsets than the retention checks can use would only cost messages.
  private long intervalMs() {
    long checkMs = shard.configs().brokerNumber(shard.image(), "log.retention.check.interval.ms");
    return Math.clamp(checkMs, INTERVAL_MS_MIN, INTERVAL_MS_MAX);
  }

  private void poll(Iterator<String> names) {
    if (names != remaining) {
      return;
    } else if (!names.hasNext() || isStopped.getAsBoolean()) {
      remaining = null;
      return;
    }
    List<Topic> topics = new ArrayList<>();
    for (int i = 0; i < TOPICS_PER_STEP && names.hasNext(); i++) {
      if (shard.image().topic(names.next()) instanceof Topic topic && hasReplicaHere(topic)) {
        topics.add(topic);
      }
    }
    ResultCollector.<Topic, Topic>all(topics, this::poll, _ -> continuePoll(names));
  }

  private boolean hasReplicaHere(Topic topic) {
    int brokerId = shard.links().nodeId();
    return topic.partitions().stream().anyMatch(each -> each.replicas().contains(brokerId));
  }

  private void poll(Topic topic, Consumer<Topic> done) {
    List<String> groups = Holds.of(shard.image(), topic.name());
    long askedNanos = shard.loop().nanos();
    ResultCollector.<String, Optional<HeldTopic.Offsets>>all(
        groups,
        (group, answer) -> ask(group, topic, answer),
        answers -> {
          List<HeldTopic.Offsets> found = answers.stream().flatMap(Optional::stream).toList();
          if (!groups.isEmpty()) {
            new HeldTopic(
                    topic,
                    groups,
                    Holds.named(shard.image(), topic.name()),
                    found,
                    askedNanos,
                    intervalMs())
                .deliver(shard);
          }
          done.accept(topic);
        });
  }

  /// @param answer gets nothing if the offsets can't be learned now
  private void ask(String group, Topic topic, Consumer<Optional<HeldTopic.Offsets>> answer) {
    if (!(coordinators.groups().stateOf(group) instanceof PartitionState coordinator)) {
      // No group has ever committed an offset.
      answer.accept(Optional.of(new HeldTopic.Offsets(group, List.of(), List.of())));
    } else if (coordinator.leaderless() || silent.contains(coordinator.leader())) {
      answer.accept(Optional.empty());
    } else {
      queries.ask(
          coordinator.leader(),
          new FindHeldOffsets(group, topic.id(), shard.imageIndex()),
          HeldOffsetsFound.class,
          found ->
              answer.accept(
                  found.errorCode() == ErrorCode.NONE.code()
                      ? Optional.of(
                          new HeldTopic.Offsets(group, found.offsets(), found.leaderEpochs()))
                      : Optional.empty()),
          () -> {
            silent.add(coordinator.leader());
            answer.accept(Optional.empty());
          });
    }
  }
}
