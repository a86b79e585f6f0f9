package barnabas.application;

import barnabas.client.CommittedOffset;
import barnabas.client.GroupMember;
import barnabas.client.TopicPartition;
import java.util.Map;

/// Offsets for a transaction, and who the consumer was at a moment when it had their partitions.
record PolledOffsets(GroupMember member, Map<TopicPartition, CommittedOffset> offsets) {}
