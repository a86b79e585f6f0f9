package barnabas.application;

import barnabas.client.CommittedOffset;
import barnabas.client.GroupMember;
import barnabas.client.TopicPartition;
import java.util.Map;

/// Offsets for a transaction, with the consumer's group metadata from when it owned their
/// partitions.
record PolledOffsets(GroupMember member, Map<TopicPartition, CommittedOffset> offsets) {}
