package barnabas.metadata.image;

import java.util.Map;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The number of leaders or replicas on each broker, in some set of partitions. It is updated with
/// each change, so that no command needs to count. Immutable.
///
/// @param counts above 0, by broker id or [PartitionState#NO_LEADER]
public record BrokerTally(PSortedMap<Integer, Integer> counts) {
  static final BrokerTally EMPTY = new BrokerTally(TreePMap.empty());

  public int of(int broker) {
    Integer count = counts.get(broker);
    return count == null ? 0 : count;
  }

  /// A copy in which that broker's count is changed by the given amount.
  BrokerTally plus(int broker, int partitions) {
    int count = of(broker) + partitions;
    if (count < 0) {
      throw new IllegalStateException("broker " + broker + " has " + count + " partitions");
    }
    return new BrokerTally(count == 0 ? counts.minus(broker) : counts.plus(broker, count));
  }

  /// After one partition has changed its leader, or kept it.
  BrokerTally moved(int from, int to) {
    return from == to ? this : plus(from, -1).plus(to, 1);
  }

  /// Without some of its partitions.
  BrokerTally minus(BrokerTally part) {
    BrokerTally rest = this;
    for (Map.Entry<Integer, Integer> each : part.counts.entrySet()) {
      rest = rest.plus(each.getKey(), -each.getValue());
    }
    return rest;
  }
}
