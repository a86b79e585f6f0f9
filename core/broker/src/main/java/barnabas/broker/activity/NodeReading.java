package barnabas.broker.activity;

import barnabas.broker.measure.LagReport;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.image.ClusterImage;
import java.util.List;
import java.util.Set;

/// One sample of a node: the input from which the next [ActivitySnapshot] is computed. Immutable.
///
/// @param atMs by the monotonic clock
/// @param requested the topics and groups whose history users have asked for
record NodeReading(
    long atMs,
    SampleScope scope,
    ClusterImage image,
    List<ShardReading> shards,
    List<DiskUsage.Reading> disks,
    LagReport lag,
    StandbyMonitor.Reading standby,
    Set<Resource> requested) {

  /// A measure of the work that it takes.
  int size() {
    int size = lag.groups().size() + lag.lags().size();
    for (ShardReading shard : shards) {
      size += shard.partitions.size() + shard.fetched.size();
    }
    return size;
  }
}
