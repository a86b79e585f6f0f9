package barnabas.application;

import barnabas.client.TopicPartition;

/// Where a record is that was sent.
///
/// @param offset [barnabas.client.Delivery#UNKNOWN_OFFSET] with `acks=0`, or if a retry found the
///   record stored and the broker no longer knew its offset
public record Sent(TopicPartition partition, long offset) {}
