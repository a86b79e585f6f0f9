package barnabas.sim.check;

import barnabas.client.TopicPartition;
import barnabas.wire.ErrorCode;
import barnabas.wire.OffsetCommitRequest;
import barnabas.wire.OffsetCommitResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The offsets at which the holds of all topics may be, by the commits on the wire. A commit counts
/// once it is sent, since it may take effect without an answer, until a later one is acknowledged.
/// Owned by the simulation.
///
/// It follows the exchanges as they happen. A [Checker] may get them only at the end of a run,
/// while replicas are checked as they change.
public final class HoldModel {
  private static final long NEVER = Long.MAX_VALUE;

  /// By topic, group and partition.
  private final Map<String, Map<String, Map<Integer, Commits>>> holds = new TreeMap<>();

  private final Map<TopicPartition, Long> highestStarts = new TreeMap<>();
  private final List<Pass> passed = new ArrayList<>();
  private long lastSentId = -1;
  private Runnable observeReplicas = () -> {};
  private boolean mayHaveLostCommits;

  /// Offsets that a broker has deleted or skipped although a hold had not read them. They must have
  /// no record that a consumer could read.
  record Passed(TopicPartition partition, long fromOffset, long toOffset, String how) {}

  /// The state of the run at the time when offsets were passed.
  ///
  /// @param heldOffset the highest offset that all holds had reached
  record Pass(Passed offsets, long lastSentId, long heldOffset) {}

  public void sent(SentRecord record) {
    lastSentId = Math.max(lastSentId, record.id());
  }

  public void add(String topic, String group) {
    holds.computeIfAbsent(topic, _ -> new TreeMap<>()).put(group, new TreeMap<>());
  }

  /// @param observer passes the replicas' present start offsets to [HoldsAreKept#check]
  public void observeBy(Runnable observer) {
    observeReplicas = observer;
  }

  /// After an unclean election or a recovery, a group may be back at any offset that it has sent.
  public void loseCommits() {
    mayHaveLostCommits = true;
  }

  public void exchanged(Exchange exchange) {
    if (!(exchange.request() instanceof OffsetCommitRequest request)) {
      return;
    }
    for (var topic : request.topics()) {
      if (isHold(topic.name(), request.groupId())) {
        for (var each : topic.partitions()) {
          Commits commits = commits(topic.name(), request.groupId(), each.partitionIndex());
          if (exchange.leaves()) {
            commits.sent(exchange, each.committedOffset());
          } else if (isAcknowledged(exchange, topic.name(), each.partitionIndex())) {
            // Earlier deletions are judged by the earlier offsets.
            observeReplicas.run();
            commits.acknowledged(exchange);
          }
        }
      }
    }
  }

  boolean isHold(String topic, String group) {
    return holds.getOrDefault(topic, Map.of()).containsKey(group);
  }

  /// The first offset that a hold may not have passed; `Long.MAX_VALUE` without holds.
  ///
  /// @param present whether only the present offsets count, or all that were ever sent
  long heldOffset(TopicPartition name, boolean present) {
    return holds.getOrDefault(name.topic(), Map.of()).keySet().stream()
        .map(group -> commits(name.topic(), group, name.partition()))
        .mapToLong(each -> present && !mayHaveLostCommits ? each.present() : each.highest)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /// Notes a replica's start offset.
  void began(TopicPartition name, long start) {
    highestStarts.merge(name, start, Math::max);
  }

  /// The highest offset at which a replica has begun.
  long highestStart(TopicPartition name) {
    observeReplicas.run();
    return highestStarts.getOrDefault(name, 0L);
  }

  void pass(Passed offsets) {
    passed.add(new Pass(offsets, lastSentId, heldOffset(offsets.partition, false)));
  }

  List<Pass> passed() {
    return passed;
  }

  private Commits commits(String topic, String group, int partition) {
    return holds
        .getOrDefault(topic, Map.of())
        .getOrDefault(group, new TreeMap<>())
        .computeIfAbsent(partition, _ -> new Commits());
  }

  private static boolean isAcknowledged(Exchange exchange, String topic, int partition) {
    return exchange.response() instanceof OffsetCommitResponse response
        && response.topics().stream()
            .filter(each -> each.name().equals(topic))
            .flatMap(each -> each.partitions().stream())
            .anyMatch(
                each ->
                    each.partitionIndex() == partition
                        && each.errorCode() == ErrorCode.NONE.code());
  }

  /// One group's commits in one partition.
  private static final class Commits {
    private final List<Commit> possible = new ArrayList<>();
    private long highest;

    void sent(Exchange exchange, long offset) {
      possible.add(new Commit(exchange.connection(), exchange.correlationId(), offset, NEVER));
      highest = Math.max(highest, offset);
    }

    void acknowledged(Exchange exchange) {
      possible.removeIf(each -> each.doneNanos < exchange.sentNanos());
      possible.replaceAll(
          each ->
              each.connection == exchange.connection()
                      && each.correlationId == exchange.correlationId()
                  ? new Commit(
                      each.connection, each.correlationId, each.offset, exchange.nowNanos())
                  : each);
    }

    long present() {
      return possible.stream().mapToLong(Commit::offset).max().orElse(0);
    }
  }

  private record Commit(long connection, int correlationId, long offset, long doneNanos) {}
}
