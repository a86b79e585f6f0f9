package barnabas.broker.measure;

/// A reason why a node with many replicas lists a partition in its metrics. The thresholds keep
/// ordinary traffic from creating new time series with each scrape.
public enum Trouble {
  OFFLINE,
  UNDER_REPLICATED,
  /// A follower that is far behind its leader.
  LAGGING,
  /// A leader with a blocking transaction.
  HELD_BACK;

  private static final long LAG_RECORDS_MIN = 1_000;

  /// A partition's severity, for comparisons within this kind; 0 if it is not.
  public long severity(PartitionMetrics partition) {
    return switch (this) {
      case OFFLINE -> partition.offline() ? 1 : 0;
      case UNDER_REPLICATED ->
          partition.underReplicated() ? partition.settledReplicas() - partition.inSync() : 0;
      case LAGGING -> partition.replicaLag() >= LAG_RECORDS_MIN ? partition.replicaLag() : 0;
      case HELD_BACK ->
          partition.openTransactionMs() >= TransactionReport.BLOCKING_MS
              ? partition.openTransactionMs()
              : 0;
    };
  }
}
