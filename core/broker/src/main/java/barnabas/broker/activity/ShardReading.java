package barnabas.broker.activity;

import barnabas.broker.counters.LatencyHistogram;
import barnabas.broker.measure.Slices;
import barnabas.broker.measure.TierMetrics;
import barnabas.broker.shard.Shard;
import barnabas.log.PartitionLog;
import barnabas.metadata.image.Ownership;
import barnabas.replica.Partition;
import barnabas.replica.model.PartitionCounts;
import barnabas.wire.ApiKey;
import barnabas.wire.DescribeActivityResponse.RemoteRequests;
import barnabas.wire.DescribeActivityResponse.TierProblem;
import barnabas.wire.DescribeActivityResponse.TierRow;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The counters of one loop at one time. Filled on that loop, and not changed once it is handed
/// over.
final class ShardReading {
  final List<PartitionCounters> partitions = new ArrayList<>();
  final List<FetchedBytes> fetched = new ArrayList<>();
  final List<ProduceSampler.Reading> samples;
  final LatencyHistogram.Reading produceLatency;
  final int connections;
  final List<TierProblem> tierProblems = new ArrayList<>();
  Map<Uuid, RemoteRequests> remoteRequests = Map.of();

  private ShardReading(Shard shard, ProduceSampler sampler, int connections) {
    this.samples = sampler.read();
    this.produceLatency = shard.requests().latency(ApiKey.PRODUCE);
    this.connections = connections;
    List<String> refusals =
        Stream.of(Ownership.Store.values())
            .filter(store -> shard.image().remoteLogs().ownership(store).isRefused())
            .map(store -> shard.image().remoteLogs().ownership(store).warning(store))
            .toList();
    if (!refusals.isEmpty()) {
      tierProblems.add(new TierProblem("", -1, false, String.join(". ", refusals), 0));
    } else if (shard.stateUploadProblem() instanceof String problem) {
      tierProblems.add(new TierProblem("", -1, false, problem, 0));
    }
  }

  /// Sums the bytes that a shard's leaders and followers have appended.
  static void sumWritten(Shard shard, Consumer<Long> done) {
    long[] sum = {0};
    Slices.visitPartitions(
        shard, each -> sum[0] += each.counts().writtenBytes(), () -> done.accept(sum[0]));
  }

  /// Reads a shard, over several turns of its loop if it is large.
  static void take(
      Shard shard,
      ProduceSampler sampler,
      int connections,
      SampleScope scope,
      Consumer<ShardReading> done) {
    ShardReading reading = new ShardReading(shard, sampler, connections);
    if (scope == SampleScope.COMPLETE) {
      reading.remoteRequests = shard.remoteRequests().read();
    }
    Slices.visit(
        shard,
        (scope == SampleScope.IDLE ? List.<Partition>of() : shard.partitions().all()).iterator(),
        partition -> reading.add(shard, partition, scope == SampleScope.COMPLETE),
        () ->
            Slices.visit(
                shard,
                shard.reads().topics().iterator(),
                id -> reading.fetched.add(new FetchedBytes(id, shard.reads().bytes(id))),
                () -> done.accept(reading)));
  }

  private void add(Shard shard, Partition partition, boolean complete) {
    TierMetrics tier = complete ? TierMetrics.of(shard, partition) : null;
    if (tier != null) {
      addProblem(partition, tier.row(), true, tier.damage());
      addProblem(partition, tier.row(), false, tier.delay());
    }
    PartitionCounts.Reading counts = partition.counts().read();
    PartitionLog log = partition.isLeading() ? partition.log() : null;
    if (counts.bytes() > 0 || (complete && log != null)) {
      partitions.add(
          new PartitionCounters(
              partition.id().topicId(),
              partition.id().partition(),
              log != null,
              log == null ? 0 : log.sizeBytes(),
              log == null ? 0 : Math.max(0, partition.highWatermark() - partition.startOffset()),
              counts,
              tier == null ? null : tier.row()));
    }
  }

  private void addProblem(
      Partition partition, TierRow tier, boolean damaged, @Nullable String reason) {
    if (reason != null && (damaged || tierProblems.size() < ActivityView.PAGE_ROWS)) {
      tierProblems.add(
          new TierProblem(
              partition.topic(), partition.id().partition(), damaged, reason, tier.pendingBytes()));
    }
  }

  /// A partition that this broker leads or has led.
  ///
  /// @param records the retained offsets
  record PartitionCounters(
      Uuid topicId,
      int index,
      boolean leading,
      long sizeBytes,
      long records,
      PartitionCounts.Reading appended,
      @Nullable TierRow tier) {}

  /// The data that the loop's connections have fetched from a topic.
  record FetchedBytes(Uuid topicId, long bytes) {}
}
