package barnabas.broker.measure;

import barnabas.broker.counters.TopicReads;
import barnabas.broker.session.ListenerContext;
import barnabas.broker.shard.Shard;
import barnabas.log.file.LogId;
import barnabas.metadata.image.MinIsr;
import barnabas.metadata.image.Topic;
import barnabas.replica.Partition;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Reads the metrics of one loop, in [Slices]. Owned by that loop.
public final class ShardScan {
  /// The most partitions that a large node lists for each [Trouble], and for being busy.
  private static final int LISTED_MAX = 1_000;

  /// Half of the least rate of a hot partition, so that its series begins before an alert needs it.
  private static final long BUSY_BYTES_PER_SECOND = 16 << 10;

  /// A partition that has had fewer bytes is not busy, and needs no memory for a rate.
  private static final long RATED_BYTES_MIN = 1 << 20;

  private static final List<Trouble> TROUBLES = List.of(Trouble.values());

  private final Shard shard;
  private final boolean large;
  private final boolean listsAll;
  private final Map<LogId, ByteRate> ratesBefore;
  private final Map<LogId, ByteRate> rates = new HashMap<>();
  private final Map<String, Integer> minIsrByTopic = new HashMap<>();
  private final Map<String, TopicMetrics> topics = new LinkedHashMap<>();
  private final Map<String, TopicReads.Read> read = new LinkedHashMap<>();
  private final List<PartitionMetrics> listed = new ArrayList<>();

  /// By the ordinal of the trouble.
  private final List<Ranking> worst = new ArrayList<>();

  private final Ranking busiest;
  private int partitions;
  private int led;
  private int offline;
  private int underReplicated;
  private int atMinIsr;
  private int underMinIsr;
  private int troubledLeftOut;
  private long replicaLagMax;

  /// @param large whether the node has more replicas than the query's limit
  public ShardScan(Shard shard, MetricsQuery query, boolean large) {
    this.shard = shard;
    this.large = large;
    this.listsAll = !large || query.allPartitions();
    this.ratesBefore = query.rates().isEmpty() ? Map.of() : query.rates().get(shard.number());
    int share = Math.max(1, LISTED_MAX / shard.shards().size());
    TROUBLES.forEach(_ -> worst.add(new Ranking(share)));
    this.busiest = new Ranking(share);
  }

  /// Reads the loop, once.
  public void run(List<ListenerContext> listenerContexts, Consumer<ShardMetrics> done) {
    Slices.visitPartitions(
        shard,
        this::add,
        () ->
            Slices.visit(
                shard,
                shard.reads().topics().iterator(),
                this::addReads,
                () -> done.accept(result(listenerContexts))));
  }

  private void add(Partition partition) {
    PartitionMetrics metrics = PartitionMetrics.of(partition, this::minIsr);
    count(metrics);
    topics.merge(
        metrics.topic(),
        TopicMetrics.of(metrics, TierMetrics.of(shard, partition)),
        TopicMetrics::plus);
    long bytesPerSecond = large ? rate(partition.id(), metrics.appended().bytes()) : 0;
    if (listsAll) {
      listed.add(metrics);
      return;
    }
    if (metrics.leading() && bytesPerSecond >= BUSY_BYTES_PER_SECOND) {
      busiest.offer(partitions, metrics, bytesPerSecond);
    }
    for (int i = 0; i < TROUBLES.size(); i++) {
      worst.get(i).offer(partitions, metrics, TROUBLES.get(i).severity(metrics));
    }
    troubledLeftOut += isTroubled(metrics) ? 1 : 0;
  }

  private static boolean isTroubled(PartitionMetrics metrics) {
    for (Trouble trouble : TROUBLES) {
      if (trouble.severity(metrics) > 0) {
        return true;
      }
    }
    return false;
  }

  private void count(PartitionMetrics metrics) {
    partitions++;
    replicaLagMax = Math.max(replicaLagMax, metrics.replicaLag());
    led += metrics.leading() ? 1 : 0;
    offline += metrics.offline() ? 1 : 0;
    underReplicated += metrics.underReplicated() ? 1 : 0;
    atMinIsr += metrics.atMinIsr() ? 1 : 0;
    underMinIsr += metrics.underMinIsr() ? 1 : 0;
  }

  private int minIsr(String topic) {
    return minIsrByTopic.computeIfAbsent(topic, _ -> MinIsr.of(shard.image(), topic));
  }

  private long rate(LogId id, long bytes) {
    if (bytes < RATED_BYTES_MIN) {
      return 0;
    }
    long nowNanos = shard.loop().nanos();
    ByteRate before = ratesBefore.get(id);
    ByteRate rate =
        before == null ? new ByteRate(bytes, nowNanos, 0) : before.next(bytes, nowNanos);
    rates.put(id, rate);
    return rate.bytesPerSecond();
  }

  private void addReads(Uuid topicId) {
    Topic topic = shard.image().topic(topicId);
    if (topic != null) {
      read.put(topic.name(), shard.reads().read(topicId));
    }
  }

  private void listRanked() {
    Map<Integer, PartitionMetrics> ranked = new LinkedHashMap<>();
    worst.forEach(ranking -> ranking.addTo(ranked));
    busiest.addTo(ranked);
    for (PartitionMetrics each : ranked.values()) {
      listed.add(each);
      troubledLeftOut -= isTroubled(each) ? 1 : 0;
    }
  }

  private ShardMetrics result(List<ListenerContext> listenerContexts) {
    listRanked();
    SortedMap<String, Integer> connections = new TreeMap<>();
    listenerContexts.forEach(
        each -> connections.merge(each.listener(), each.sessions().count(), Integer::sum));
    return new ShardMetrics(
        shard.loop().name(),
        connections,
        shard.buffers().takenBytes(),
        shard.writers().lentBytes(),
        shard.requests().read(),
        new ShardMetrics.Totals(
            partitions,
            led,
            offline,
            underReplicated,
            atMinIsr,
            underMinIsr,
            troubledLeftOut,
            replicaLagMax),
        Collections.unmodifiableCollection(topics.values()),
        Collections.unmodifiableList(listed),
        Collections.unmodifiableMap(read),
        Collections.unmodifiableMap(rates));
  }

  /// Keeps the partitions with the highest positive scores. Among equals the first ones stay, so
  /// that consecutive scrapes list the same.
  private static final class Ranking {
    private final PriorityQueue<Scored> kept =
        new PriorityQueue<>(Comparator.comparingLong(Scored::score));
    private final int countMax;

    Ranking(int countMax) {
      this.countMax = countMax;
    }

    /// @param position identifies the partition within the scan
    void offer(int position, PartitionMetrics partition, long score) {
      boolean full = kept.size() == countMax;
      if (score > (full ? kept.element().score() : 0)) {
        if (full) {
          kept.remove();
        }
        kept.add(new Scored(position, partition, score));
      }
    }

    void addTo(Map<Integer, PartitionMetrics> byPosition) {
      kept.forEach(each -> byPosition.put(each.position(), each.partition()));
    }
  }

  private record Scored(int position, PartitionMetrics partition, long score) {}
}
