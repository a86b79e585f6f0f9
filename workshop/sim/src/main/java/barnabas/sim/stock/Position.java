package barnabas.sim.stock;

import barnabas.client.TopicPartition;

/// A consumer's position in one partition, with the epochs of KIP-320. Owned by the consumer.
final class Position {
  static final long UNKNOWN = -1;
  static final int NO_EPOCH = -1;

  final TopicPartition partition;
  long offset = UNKNOWN;

  /// The leader epoch of the last batch that was read.
  int batchEpoch = NO_EPOCH;

  /// The leader epoch in which the offset was last validated.
  int validatedEpoch = NO_EPOCH;

  /// The preferred read replica (KIP-392), or [Brokers#NO_LEADER].
  int replicaId = Brokers.NO_LEADER;

  /// Whether a request for it is in flight, or it waits for a retry.
  boolean busy;

  Position(TopicPartition partition) {
    this.partition = partition;
  }

  void seek(long to) {
    offset = to;
    batchEpoch = NO_EPOCH;
  }
}
