package barnabas.broker.activity;

import barnabas.broker.counters.LatencyHistogram;
import barnabas.broker.measure.Slices;
import barnabas.broker.measure.TierMetrics;
import barnabas.broker.shard.Shard;
import barnabas.log.PartitionLog;
import barnabas.metadata.image.Ownership;
import barnabas.replica.Partition;
import barnabas.replica.model.PartitionCounts;
import barnabas.replica.model.UnreadableReplica;
import barnabas.wire.ApiKey;
import barnabas.wire.DescribeActivityResponse.RemoteRequests;
import barnabas.wire.DescribeActivityResponse.TierProblem;
import barnabas.wire.DescribeActivityResponse.TierRow;
import barnabas.wire.Problem;
import barnabas.wire.ProblemKind;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The counters of one loop at one time. Filled on that loop, and not changed once it is handed
/// over.
final class ShardReading {
  private static final List<ProblemKind> OF_STORES =
      List.of(ProblemKind.STORE_NOT_OWNED, ProblemKind.STATE_UPLOAD_FAILING);

  final List<PartitionCounters> partitions = new ArrayList<>();
  final List<FetchedBytes> fetched = new ArrayList<>();
  final List<ProduceSampler.Reading> samples;
  final LatencyHistogram.Reading produceLatency;
  final int connections;
  final List<TierProblem> tierProblems = new ArrayList<>();
  final List<Problem> problems;
  final List<UnreadableReplica> unreadable;
  Map<Uuid, RemoteRequests> remoteRequests = Map.of();

  /// Each gets one problem, however many of its partitions fail.
  private final Set<String> unreadableTopics = new HashSet<>();

  private ShardReading(Shard shard, ProduceSampler sampler, int connections) {
    this.samples = sampler.read();
    this.produceLatency = shard.requests().latency(ApiKey.PRODUCE);
    this.connections = connections;
    this.unreadable = shard.partitions().unreadable(ActivityView.PAGE_ROWS);
    this.problems = new ArrayList<>(shard.problems().current());
    for (Ownership.Store store : Ownership.Store.values()) {
      if (shard.image().remoteLogs().ownership(store).isRefused()) {
        problems.add(shard.image().remoteLogs().ownership(store).problem(store));
        // The refusal is the cause.
        problems.removeIf(each -> each.kind() == ProblemKind.STATE_UPLOAD_FAILING);
      }
    }
    // The commands of release 0.4 read these problems here.
    String ofStores =
        problems.stream()
            .filter(each -> OF_STORES.contains(each.kind()))
            .map(each -> each.text().replaceFirst("\\.$", ""))
            .collect(Collectors.joining(". "));
    if (!ofStores.isEmpty()) {
      tierProblems.add(new TierProblem("", -1, false, ofStores, 0));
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
    // Uploads can fail on a node that gets no records.
    boolean skips = scope == SampleScope.IDLE && !shard.partitions().hasTiering();
    Slices.visit(
        shard,
        (skips ? List.<Partition>of() : shard.partitions().all()).iterator(),
        partition -> reading.add(shard, partition, scope),
        () ->
            Slices.visit(
                shard,
                shard.reads().topics().iterator(),
                id -> reading.fetched.add(new FetchedBytes(id, shard.reads().bytes(id))),
                () -> done.accept(reading)));
  }

  private void add(Shard shard, Partition partition, SampleScope scope) {
    boolean complete = scope == SampleScope.COMPLETE;
    TierMetrics tier = TierMetrics.of(shard, partition);
    if (tier != null) {
      addProblem(partition, tier.row(), true, tier.damage());
      addProblem(partition, tier.row(), false, tier.delay());
      if (tier.readFailure() instanceof String cause
          && unreadableTopics.size() < ActivityView.PAGE_ROWS
          && unreadableTopics.add(partition.topic())) {
        problems.add(storeUnreadable(partition, cause));
      }
    }
    if (scope == SampleScope.IDLE) {
      return;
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

  private static Problem storeUnreadable(Partition partition, String cause) {
    return new Problem(
        ProblemKind.STORE_UNREADABLE,
        partition.topic(),
        "The downloads of %s-%d from remote storage keep failing"
            .formatted(partition.topic(), partition.id().partition()),
        cause,
        "Consumers wait at the records that are only there. './barnabas doctor' tests the store. If that test passes, check the permissions and the storage class of this topic's objects.");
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
