package barnabas.copy.standby;

import static java.util.Objects.requireNonNull;

import barnabas.admin.records.CheckedBatches;
import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// One fetch from the source, with the offsets that explain its gaps. All are read before a
/// follower changes, so a failure of the source leaves the followers as they were.
///
/// @param purged of the partitions whose batches have a gap
/// @param starts of the partitions whose position was refused
record SourceFetch(
    Map<TopicPartition, CheckedBatches> batches,
    Map<TopicPartition, Long> purged,
    Map<TopicPartition, Long> starts) {

  static SourceFetch of(Endpoint source, FetchLoop fetches, List<PartitionFollower> followers) {
    Map<TopicPartition, CopyAdmin.Position> positions = new HashMap<>();
    followers.forEach(each -> positions.put(each.partition, each.position()));
    Map<TopicPartition, CheckedBatches> batches = new HashMap<>();
    List<TopicPartition> withGaps = new ArrayList<>();
    List<TopicPartition> outOfRange = new ArrayList<>();
    fetches
        .fetch(positions)
        .forEach(
            (partition, fetched) -> {
              long offset = requireNonNull(positions.get(partition)).offset();
              CheckedBatches checked = CheckedBatches.of(partition, offset, fetched);
              batches.put(partition, checked);
              if (fetched.isOutOfRange()) {
                outOfRange.add(partition);
              } else if (checked.hasGap()) {
                withGaps.add(partition);
              }
            });
    return new SourceFetch(
        batches, source.purgedOffsets(withGaps), source.startOffsets(outOfRange));
  }

  void deliver(PartitionFollower follower) {
    if (starts.get(follower.partition) instanceof Long start) {
      follower.reposition(start);
    } else {
      follower.take(
          requireNonNull(batches.get(follower.partition)),
          purged.getOrDefault(follower.partition, 0L));
    }
  }
}
