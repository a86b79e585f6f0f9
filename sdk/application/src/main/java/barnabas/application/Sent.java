package barnabas.application;

import barnabas.client.TopicPartition;

/// The partition and offset of a produced record.
///
/// @param offset [barnabas.client.Delivery#UNKNOWN_OFFSET] with `acks=0`, or if a retry found the
///   record already stored and the broker no longer knew its offset
public record Sent(TopicPartition partition, long offset) {}
