package barnabas.broker.measure;

import java.util.List;

/// A snapshot of a node's metrics. Immutable.
public record NodeReading(
    int brokerId,
    ClusterReading cluster,
    List<ShardReading> shards,
    LagReport lag,
    TransactionReport transactions) {}
