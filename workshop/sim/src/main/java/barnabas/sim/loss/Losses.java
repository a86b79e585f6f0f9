package barnabas.sim.loss;

import barnabas.client.TopicPartition;
import barnabas.log.PartitionLog;
import barnabas.log.file.EpochHistory;
import barnabas.log.readiness.Need;
import barnabas.sim.check.Exchange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Finds the committed records that were lost by the elections and recoveries which the scenario
/// asked for. A record is identified by its offset and leader epoch. No other election excuses
/// anything. Owned by the simulation.
public final class Losses {
  public static final String OFFSETS = "__consumer_offsets";
  public static final String TRANSACTIONS = "__transaction_state";

  private final Map<TopicPartition, List<Commit>> commits = new HashMap<>();
  private final Map<TopicPartition, List<ElectedLog>> elected = new TreeMap<>();
  private final Map<String, Integer> partitionCounts = new HashMap<>();

  /// The epochs of elections whose log is not known yet.
  private final Map<TopicPartition, Integer> awaited = new HashMap<>();

  /// The results of [#of], until the next commit or election.
  private final Map<TopicPartition, List<Loss>> computed = new HashMap<>();

  private final Map<TopicPartition, Uploaded> uploaded = new HashMap<>();
  private final Set<String> unsynced = new HashSet<>();

  /// Picks the partition of a group or a transactional id.
  public static int hash(String key) {
    return Math.max(0, Math.abs(key.hashCode()));
  }

  /// From this leader epoch on, the partition may lack committed records.
  public void electedUncleanly(TopicPartition name, int epoch, int partitionCount) {
    awaited.put(name, epoch);
    partitionCounts.put(name.topic(), partitionCount);
  }

  /// Also finds the losses of a topic with `flush.messages`, which any new leader epoch may have.
  public void watchUnsynced(String topic) {
    unsynced.add(topic);
  }

  public void epochBegan(TopicPartition name, int epoch) {
    if (unsynced.contains(name.topic())) {
      awaited.put(name, epoch);
    }
  }

  public void uploaded(TopicPartition name, Uploaded records) {
    uploaded.put(name, records);
    List<ElectedLog> logs = elected(name);
    // After a recovery, a leader may adopt a later manifest before it serves.
    if (!logs.isEmpty()
        && records.startOffset() < records.endOffset()
        && logs.getLast().lacks(records.endOffset() - 1, records.epochs().latest())
        && !hasCommitSince(name, logs.getLast().epoch())) {
      ElectedLog local = logs.removeLast();
      logs.add(ElectedLog.ofRemote(local.epoch(), records, records.endOffset(), local.nanos()));
      computed.remove(name);
    }
  }

  private boolean hasCommitSince(TopicPartition name, int epoch) {
    return commits.getOrDefault(name, List.of()).stream()
        .anyMatch(each -> each.leaderEpoch >= epoch);
  }

  /// Forgets the logs of a topic whose name is used again.
  public void recreated(String topic) {
    List.of(commits, elected, awaited, computed, uploaded)
        .forEach(each -> each.keySet().removeIf(name -> name.topic().equals(topic)));
  }

  /// The latest time at which the present record at an offset can have been appended.
  public long appendNanosMax(TopicPartition name, long offset) {
    return commits.getOrDefault(name, List.of()).stream()
        .filter(each -> each.end > offset && !isLost(name, each.end - 1, each.lastEpoch))
        .mapToLong(Commit::nanos)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }

  /// A leader's high watermark is `end`.
  ///
  /// @param broker its host and port
  public void committed(
      TopicPartition name, String broker, int leaderEpoch, PartitionLog log, long end, long nanos) {
    led(name, leaderEpoch, log, nanos);
    Uploaded remote = uploaded.getOrDefault(name, Uploaded.NONE);
    EpochHistory joined = remote.epochsWith(log);
    int lastEpoch = joined.epochAt(Math.max(end - 1, remote.startWith(log)));
    EpochHistory epochs = log.isReady(Need.READ) ? joined : new EpochHistory(List.of());
    commits
        .computeIfAbsent(name, _ -> new ArrayList<>())
        .add(new Commit(broker, leaderEpoch, lastEpoch, end, nanos, epochs));
  }

  /// A leader commits or is replaced. After an election, that shows the elected log.
  public void led(TopicPartition name, int leaderEpoch, PartitionLog log, long nanos) {
    computed.remove(name);
    if (awaited.get(name) instanceof Integer epoch && leaderEpoch >= epoch) {
      awaited.remove(name);
      elected
          .computeIfAbsent(name, _ -> new ArrayList<>())
          .add(ElectedLog.of(epoch, log, uploaded.getOrDefault(name, Uploaded.NONE), nanos));
    }
  }

  /// Whether any partition had such an election, with or without a loss.
  public boolean hadElection() {
    return !partitionCounts.isEmpty();
  }

  /// The same for one topic.
  public boolean hadElection(String topic) {
    return partitionCounts.containsKey(topic);
  }

  public boolean isLost(TopicPartition name, long offset, int recordEpoch) {
    return elected(name).stream().anyMatch(log -> log.lacks(offset, recordEpoch));
  }

  /// Whether a later election has brought a lost record back.
  public boolean isRestored(TopicPartition name, long offset, int recordEpoch) {
    return isLost(name, offset, recordEpoch) && !elected(name).getLast().lacks(offset, recordEpoch);
  }

  /// Whether an elected log begins before an offset, and so may have missed a DeleteRecords.
  public boolean lacksDeletion(TopicPartition name, long startOffset, long deletedNanos) {
    return elected(name).stream()
        .anyMatch(log -> log.startOffset() < startOffset && log.nanos() > deletedNanos);
  }

  public List<Loss> of(TopicPartition name) {
    return computed.computeIfAbsent(name, this::compare);
  }

  private List<Loss> compare(TopicPartition name) {
    List<Loss> losses = new ArrayList<>();
    List<Commit> left = new ArrayList<>(commits.getOrDefault(name, List.of()));
    for (ElectedLog log : elected(name)) {
      var ends = new LongSummaryStatistics();
      var times = new LongSummaryStatistics();
      long kept = 0;
      for (var each = left.iterator(); each.hasNext(); ) {
        Commit commit = each.next();
        if (commit.leaderEpoch >= log.epoch()) {
          continue;
        }
        if (log.lacks(commit.end - 1, commit.lastEpoch)) {
          each.remove();
          ends.accept(commit.end);
          times.accept(commit.nanos);
        } else {
          kept = Math.max(kept, commit.end);
        }
      }
      if (ends.getCount() > 0) {
        losses.add(
            new Loss(
                log.stableOffset(),
                log.endOffset(),
                kept,
                ends.getMax(),
                Math.min(times.getMin(), firstCommitNanos(name, log.stableOffset())),
                times.getMin(),
                Math.max(log.nanos(), times.getMax())));
      }
    }
    return losses;
  }

  public List<Loss> ofTopic(String topic) {
    return elected.keySet().stream()
        .filter(name -> name.topic().equals(topic))
        .flatMap(name -> of(name).stream())
        .toList();
  }

  /// The losses of a group's coordinator.
  public List<Loss> ofGroup(String group) {
    return ofKey(OFFSETS, group);
  }

  /// The losses of a transactional id's coordinator.
  public List<Loss> ofTransactionalId(String id) {
    return ofKey(TRANSACTIONS, id);
  }

  /// The leader epoch of an acknowledged record. For a retry, that may be an earlier leader's.
  int epochOfAppend(TopicPartition name, long offset, Exchange produce) {
    int epoch = Integer.MAX_VALUE;
    for (Commit commit : commits.getOrDefault(name, List.of())) {
      if (commit.broker.equals(produce.broker())
          && commit.end > offset
          && commit.nanos <= produce.nowNanos()) {
        int written = commit.epochs.epochAt(offset);
        epoch = written == EpochHistory.NONE ? commit.leaderEpoch : written;
        if (commit.nanos >= produce.sentNanos()) {
          break;
        }
      }
    }
    return epoch;
  }

  private List<Loss> ofKey(String topic, String key) {
    return of(new TopicPartition(topic, hash(key) % partitionCounts.getOrDefault(topic, 1)));
  }

  private long firstCommitNanos(TopicPartition name, long offset) {
    return commits.getOrDefault(name, List.of()).stream()
        .filter(each -> each.end > offset)
        .mapToLong(Commit::nanos)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }

  private List<ElectedLog> elected(TopicPartition name) {
    return elected.getOrDefault(name, List.of());
  }

  /// @param lastEpoch the leader epoch of the record before `end`
  private record Commit(
      String broker, int leaderEpoch, int lastEpoch, long end, long nanos, EpochHistory epochs) {}
}
