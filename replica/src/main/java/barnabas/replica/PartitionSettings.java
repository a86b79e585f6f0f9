package barnabas.replica;

import barnabas.log.LogSettings;

/// What the configuration says of a topic's partitions.
///
/// @param lagMsMax `replica.lag.time.max.ms`
/// @param fetchBytesMax `replica.fetch.max.bytes`
public record PartitionSettings(
    LeaderSettings leader, LogSettings log, long lagMsMax, int fetchBytesMax) {}
