package barnabas.broker.measure;

import java.util.List;

/// What a node tells of itself at a moment. Immutable.
public record NodeReading(
    int brokerId,
    ClusterReading cluster,
    List<ShardReading> shards,
    LagReport lag,
    TransactionReport transactions) {}
