package barnabas.broker.measure;

import java.util.List;

/// A snapshot of a node's metrics. Immutable.
///
/// @param large whether the node has more replicas than [MetricsQuery#replicasMax]
public record NodeMetrics(
    int brokerId,
    boolean large,
    int offlineDirectories,
    ClusterMetrics cluster,
    List<ShardMetrics> shards,
    LagReport lag,
    TransactionReport transactions) {}
