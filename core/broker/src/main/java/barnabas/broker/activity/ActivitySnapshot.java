package barnabas.broker.activity;

import barnabas.broker.activity.ShardReading.FetchedBytes;
import barnabas.broker.activity.ShardReading.PartitionCounters;
import barnabas.broker.counters.LatencyHistogram;
import barnabas.broker.counters.RemoteRequestCounts;
import barnabas.broker.measure.Lag;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Topic;
import barnabas.replica.model.UnreadableReplica;
import barnabas.wire.DescribeActivityResponse.RemoteRequests;
import barnabas.wire.DescribeActivityResponse.StandbyRow;
import barnabas.wire.DescribeActivityResponse.TierProblem;
import barnabas.wire.Problem;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A broker's activity and its history, as of one sample. Immutable, so any thread may read it or
/// compute its successor. Times are those of the monotonic clock.
///
/// A snapshot that is not complete has only what the history and the health need: it lacks most
/// groups, and the partitions without traffic.
public final class ActivitySnapshot {
  final long atMs;
  final boolean complete;
  final long lagAtWallMs;
  final int connections;
  final ClusterImage image;
  final @Nullable StandbyRow standby;
  final List<DiskUsage> disks = new ArrayList<>();
  final List<ProduceSampler.Reading> samples = new ArrayList<>();
  final List<TierProblem> tierProblems = new ArrayList<>();
  final List<Problem> problems = new ArrayList<>();
  final List<UnreadableReplica> unreadable = new ArrayList<>();
  final List<GroupLag> endangered = new ArrayList<>();
  final Map<Uuid, RemoteRequests> remoteRequests = new HashMap<>();
  final NavigableMap<String, TopicTraffic> topics = new TreeMap<>();
  final NavigableMap<String, GroupLag> groups;

  /// The lags in each topic. Those of one group are adjacent.
  final Map<String, List<Lag>> lagsByTopic = new LinkedHashMap<>();

  final Series nodeHistory;
  final SeriesTable<Uuid> topicHistories;
  final SeriesTable<String> groupHistories;

  private final long startedMs;
  private final LatencyHistogram.Reading produceLatency;

  /// The snapshot at a node's start, when all counters are 0.
  ActivitySnapshot(long startedMs) {
    this.startedMs = startedMs;
    this.atMs = startedMs;
    this.complete = false;
    this.lagAtWallMs = 0;
    this.connections = 0;
    this.image = ClusterImage.EMPTY;
    this.standby = null;
    this.groups = new TreeMap<>();
    this.produceLatency = LatencyHistogram.Reading.NONE;
    this.nodeHistory = Series.startingAt(startedMs, TopicTraffic.WIDTH + produceLatency.buckets());
    this.topicHistories = SeriesTable.empty();
    this.groupHistories = SeriesTable.empty();
  }

  /// The successor of a snapshot.
  ActivitySnapshot(ActivitySnapshot before, NodeReading reading) {
    this.startedMs = before.startedMs;
    this.atMs = Math.max(reading.atMs(), before.atMs + 1);
    this.complete = reading.scope() == SampleScope.COMPLETE;
    this.lagAtWallMs = reading.lag().nowMs();
    int open = 0;
    LatencyHistogram.Reading latency = LatencyHistogram.Reading.NONE;
    for (ShardReading shard : reading.shards()) {
      open += shard.connections;
      latency = latency.plus(shard.produceLatency);
      samples.addAll(complete ? shard.samples : List.of());
      tierProblems.addAll(shard.tierProblems);
      problems.addAll(shard.problems);
      unreadable.addAll(shard.unreadable);
      shard.remoteRequests.forEach(
          (id, counts) -> remoteRequests.merge(id, counts, RemoteRequestCounts::sum));
    }
    this.connections = open;
    this.image = reading.image();
    this.standby = reading.standby().row();
    problems.addAll(reading.standby().problems());
    this.produceLatency = latency;
    addDisks(before, reading);
    addTopics(before, reading);
    NavigableMap<String, GroupLag> polled = GroupLag.allOf(reading.lag(), reading.image());
    this.groups = complete ? polled : new TreeMap<>();
    polled.values().stream()
        .filter(each -> each.lags().stream().anyMatch(Lag::endangered))
        .forEach(endangered::add);
    addLags(reading);
    this.nodeHistory = before.nodeHistory.with(atMs, nodeRates(before));
    this.topicHistories = topicHistories(before, reading);
    Map<String, float[]> lags = new LinkedHashMap<>();
    polled.forEach(
        (id, group) -> lags.put(id, group.latest(before.groupHistories.series().get(id))));
    this.groupHistories =
        before.groupHistories.with(
            atMs,
            lags,
            id -> reading.requested().contains(Resource.group(id)),
            Series.startingAt(before.atMs, GroupLag.WIDTH));
  }

  /// The history of a topic that has no series: no traffic, unless the series may have been
  /// dropped.
  Series untrackedTopicHistory() {
    return topicHistories.isFull()
        ? Series.startingAt(atMs, TopicTraffic.WIDTH)
        : Series.startingAt(startedMs, TopicTraffic.WIDTH)
            .with(atMs, new float[TopicTraffic.WIDTH]);
  }

  private void addDisks(ActivitySnapshot before, NodeReading reading) {
    for (int i = 0; i < reading.disks().size(); i++) {
      DiskUsage.Reading disk = reading.disks().get(i);
      DiskUsage earlier =
          before.disks.isEmpty()
              ? DiskUsage.unknown(disk.path(), before.atMs)
              : before.disks.get(i);
      disks.add(earlier.next(disk, atMs, atMs - before.atMs));
    }
  }

  private void addTopics(ActivitySnapshot before, NodeReading reading) {
    Map<Uuid, List<PartitionCounters>> partitions = new LinkedHashMap<>();
    Map<Uuid, Long> fetched = new HashMap<>();
    boolean idle = reading.scope() == SampleScope.IDLE;
    if (idle) {
      before.topics.values().forEach(each -> partitions.put(each.topic().id(), List.of()));
    }
    for (ShardReading shard : reading.shards()) {
      for (PartitionCounters each : shard.partitions) {
        partitions.computeIfAbsent(each.topicId(), _ -> new ArrayList<>(1)).add(each);
      }
      for (FetchedBytes each : shard.fetched) {
        partitions.computeIfAbsent(each.topicId(), _ -> new ArrayList<>(1));
        fetched.merge(each.topicId(), each.bytes(), Long::sum);
      }
    }
    partitions.forEach(
        (id, counters) -> {
          Topic topic = reading.image().topic(id);
          if (topic != null) {
            TopicTraffic earlier = before.topics.get(topic.name());
            if (earlier == null || !earlier.topic().id().equals(id)) {
              earlier = TopicTraffic.none(topic);
            }
            long fetchedBytes = fetched.getOrDefault(id, 0L);
            topics.put(
                topic.name(),
                idle
                    ? earlier.nextIdle(topic, fetchedBytes, atMs - before.atMs)
                    : earlier.next(topic, counters, fetchedBytes, atMs - before.atMs));
          }
        });
  }

  /// A topic that this broker's groups read is listed even if it has no partition here.
  private void addLags(NodeReading reading) {
    for (GroupLag group : groups.values()) {
      for (Lag lag : group.lags()) {
        Topic topic = reading.image().topic(lag.place().topicId());
        if (topic != null) {
          topics.computeIfAbsent(topic.name(), _ -> TopicTraffic.none(topic));
          lagsByTopic.computeIfAbsent(topic.name(), _ -> new ArrayList<>(1)).add(lag);
        }
      }
    }
  }

  private float[] nodeRates(ActivitySnapshot before) {
    float[] rates = new float[TopicTraffic.WIDTH + produceLatency.buckets()];
    for (TopicTraffic topic : topics.values()) {
      float[] latest = topic.latest();
      for (int column = 0; column < latest.length; column++) {
        rates[column] += latest[column];
      }
    }
    for (int bucket = 0; bucket < produceLatency.buckets(); bucket++) {
      long requests = produceLatency.inBucket(bucket) - before.produceLatency.inBucket(bucket);
      rates[TopicTraffic.WIDTH + bucket] = (float) (requests * 1_000.0 / (atMs - before.atMs));
    }
    return rates;
  }

  private SeriesTable<Uuid> topicHistories(ActivitySnapshot before, NodeReading reading) {
    float[] idle = new float[TopicTraffic.WIDTH];
    Map<Uuid, float[]> rates = new LinkedHashMap<>();
    for (Uuid id : before.topicHistories.series().keySet()) {
      if (reading.image().topic(id) != null) {
        rates.put(id, idle);
      }
    }
    List<Uuid> requested = new ArrayList<>();
    for (TopicTraffic topic : topics.values()) {
      float[] latest = topic.latest();
      boolean wanted = reading.requested().contains(Resource.topic(topic.topic().name()));
      if (wanted) {
        requested.add(topic.topic().id());
      }
      if (wanted || !Arrays.equals(latest, idle)) {
        rates.put(topic.topic().id(), latest);
      }
    }
    return before.topicHistories.with(
        atMs, rates, requested::contains, before.untrackedTopicHistory());
  }
}
