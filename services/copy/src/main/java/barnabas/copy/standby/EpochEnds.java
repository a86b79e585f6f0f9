package barnabas.copy.standby;

import static java.util.Objects.requireNonNull;

import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.wire.OffsetForLeaderEpochResponse.EpochEndOffset;
import barnabas.wire.TakeStandbyPointResponse.PointPartition;
import java.util.HashMap;
import java.util.Map;

/// The offsets at which the source's leader epochs end, where an unclean election or a recovery may
/// have replaced records. One request serves all partitions. Owned by the copier's thread.
final class EpochEnds {
  private final Endpoint source;
  private final Map<Key, EpochEndOffset> known = new HashMap<>();
  private Map<TopicPartition, PointPartition> goals = Map.of();

  private record Key(TopicPartition partition, int replacedBeforeEpoch, int epoch) {}

  EpochEnds(Endpoint source) {
    this.source = source;
  }

  /// Begins a round.
  void follow(Map<TopicPartition, PointPartition> present) {
    goals = present;
    known
        .keySet()
        .removeIf(
            key -> !goals.containsKey(key.partition) || !key.equals(key(key.partition, key.epoch)));
  }

  /// The latest epoch up to a given one, and its end.
  EpochEndOffset of(TopicPartition partition, int epoch) {
    PointPartition goal = requireNonNull(goals.get(partition));
    if (epoch >= goal.replacedBeforeEpoch()) {
      return EpochEndOffset.DEFAULT.withLeaderEpoch(epoch).withEndOffset(goal.endOffset());
    } else if (!known.containsKey(key(partition, epoch))) {
      Map<TopicPartition, Integer> asked = new HashMap<>();
      goals.forEach(
          (each, its) -> {
            if (epoch < its.replacedBeforeEpoch()) {
              asked.put(each, epoch);
            }
          });
      source.epochEnds(asked).forEach((each, end) -> known.put(key(each, epoch), end));
    }
    EpochEndOffset found = requireNonNull(known.get(key(partition, epoch)));
    // Without an end, the source has deleted all records of that epoch.
    return found.endOffset() < 0 ? found.withEndOffset(goal.startOffset()) : found;
  }

  private Key key(TopicPartition partition, int epoch) {
    return new Key(partition, requireNonNull(goals.get(partition)).replacedBeforeEpoch(), epoch);
  }
}
