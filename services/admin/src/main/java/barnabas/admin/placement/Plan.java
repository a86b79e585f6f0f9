package barnabas.admin.placement;

import barnabas.admin.facts.Move;
import barnabas.client.TopicPartition;
import java.util.List;

/// The moves that lead from one [Layout] to another.
///
/// @param offline partitions that should move too, but have no leader to copy from
/// @param onMoreRacks how many partitions will have fewer replicas that share a rack
/// @param onFewerRacks how many will have as many replicas, of which more share a rack
public record Plan(
    List<Move> moves,
    List<Change> brokers,
    List<TopicPartition> offline,
    int onMoreRacks,
    int onFewerRacks) {

  /// The total bytes to copy.
  public long bytes() {
    return moves.stream().mapToLong(Move::bytes).sum();
  }

  /// A broker's load before and after the moves.
  public record Change(int brokerId, Share before, Share after) {}

  /// A broker's load from a set of partitions.
  ///
  /// @param leaders the number of partitions whose preferred leader it is
  public record Share(int replicas, int leaders, long bytes) {
    static final Share NONE = new Share(0, 0, 0);

    Share plus(Share other) {
      return new Share(replicas + other.replicas, leaders + other.leaders, bytes + other.bytes);
    }
  }
}
