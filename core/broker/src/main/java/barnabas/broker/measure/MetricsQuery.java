package barnabas.broker.measure;

import barnabas.log.file.LogId;
import java.util.List;
import java.util.Map;

/// The parameters of one collection of a node's metrics. Immutable.
///
/// @param replicasMax a node with more replicas lists only the partitions that have a [Trouble] or
///   are busy
/// @param allPartitions whether such a node lists all partitions nevertheless
/// @param rates those that the previous collection has found on each loop; empty before the first
public record MetricsQuery(
    int replicasMax, boolean allPartitions, List<Map<LogId, ByteRate>> rates) {
  /// The query of a node's first scrape.
  public static final MetricsQuery FIRST = new MetricsQuery(20_000, false, List.of());

  public MetricsQuery withAllPartitions(boolean all) {
    return new MetricsQuery(replicasMax, all, rates);
  }

  /// The query that follows this one's result.
  public MetricsQuery after(NodeMetrics result) {
    return new MetricsQuery(
        replicasMax, allPartitions, result.shards().stream().map(ShardMetrics::rates).toList());
  }
}
