package barnabas.copy.standby;

import static java.util.Objects.requireNonNull;

import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.wire.OffsetForLeaderEpochResponse.EpochEndOffset;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/// The offsets at which the source's leader epochs end, where an unclean election or a recovery may
/// have replaced records. One request serves all partitions. Owned by the copier's thread.
final class EpochEnds {

  private final Endpoint source;
  private final Map<Key, EpochEndOffset> known = new HashMap<>();
  private List<PartitionFollower> followers = List.of();

  private record Key(PartitionFollower follower, int replacedBeforeEpoch, int epoch) {}

  EpochEnds(Endpoint source) {
    this.source = source;
  }

  /// Begins a round.
  void follow(List<PartitionFollower> present) {
    followers = present;
    if (!known.isEmpty()) {
      Set<PartitionFollower> all = new HashSet<>(present);
      known
          .keySet()
          .removeIf(
              key -> !all.contains(key.follower) || !key.equals(key(key.follower, key.epoch)));
    }
  }

  /// The latest epoch up to a given one, and its end; at most the end of the present point.
  ///
  /// @param epoch -1 if it is not known
  EpochEndOffset of(PartitionFollower follower, int epoch) {
    long end = follower.goal().endOffset();
    if (!mayBeReplaced(follower, epoch)) {
      return EpochEndOffset.DEFAULT.withLeaderEpoch(epoch).withEndOffset(end);
    } else if (!known.containsKey(key(follower, epoch))) {
      Map<TopicPartition, Integer> asked = new HashMap<>();
      List<PartitionFollower> all =
          followers.stream().filter(each -> mayBeReplaced(each, epoch)).toList();
      all.forEach(each -> asked.put(each.partition, epoch));
      SortedMap<TopicPartition, EpochEndOffset> ends =
          source.ask((one, reply) -> new CopyAdmin(one).epochEnds(asked, reply));
      all.forEach(each -> known.put(key(each, epoch), requireNonNull(ends.get(each.partition))));
    }
    EpochEndOffset found = requireNonNull(known.get(key(follower, epoch)));
    // Without an end, the source has deleted all records of that epoch.
    return found.withEndOffset(
        Math.min(end, found.endOffset() < 0 ? follower.goal().startOffset() : found.endOffset()));
  }

  private static boolean mayBeReplaced(PartitionFollower follower, int epoch) {
    return epoch >= 0 && epoch < follower.goal().replacedBeforeEpoch();
  }

  private static Key key(PartitionFollower follower, int epoch) {
    return new Key(follower, follower.goal().replacedBeforeEpoch(), epoch);
  }
}
