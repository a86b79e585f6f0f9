package barnabas.compat.standby;

/// The work of a client of [StandbyClientsTest]. Readers have the topic `in`, and writers a topic
/// of their own name.
enum ClientKind {
  /// A member of a group with the classic protocol.
  CLASSIC,
  /// A member of a group with the consumer protocol.
  CONSUMER,
  /// A consumer without a group, which stores its offset elsewhere.
  ALONE,
  QUEUE,
  /// An idempotent producer.
  PRODUCER,
  /// A producer whose transactions have one value in two partitions.
  TRANSACTIONS,
  /// Numbers the records, exactly once, as a member of a classic group.
  STREAMS_CLASSIC,
  /// The same with the streams protocol.
  STREAMS;

  boolean produces() {
    return this == PRODUCER || this == TRANSACTIONS;
  }

  boolean isStreams() {
    return this == STREAMS_CLASSIC || this == STREAMS;
  }
}
