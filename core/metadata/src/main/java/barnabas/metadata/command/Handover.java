package barnabas.metadata.command;

import barnabas.metadata.image.PartitionId;

/// A planned change of a partition's leader, valid for one partition epoch.
public record Handover(PartitionId id, int partitionEpoch, int leaderId, int successorId) {}
