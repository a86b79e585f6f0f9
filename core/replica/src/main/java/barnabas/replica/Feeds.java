package barnabas.replica;

import barnabas.metadata.image.PartitionId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The replication senders of one loop, one per follower link. Owned by that loop.
final class Feeds {
  private final ReplicationContext context;
  private final Function<PartitionId, @Nullable StreamAcceptor> leaders;
  private final Set<Feed> feeds = new LinkedHashSet<>();

  /// The follower of each link to this broker, on any loop.
  private final List<Integer> linked = new ArrayList<>();

  /// @param leaders finds a partition of this loop that has followers
  Feeds(ReplicationContext context, Function<PartitionId, @Nullable StreamAcceptor> leaders) {
    this.context = context;
    this.leaders = leaders;
  }

  ReplicationContext context() {
    return context;
  }

  @Nullable StreamAcceptor leader(PartitionId id) {
    return leaders.apply(id);
  }

  void add(Feed feed) {
    feeds.add(feed);
  }

  void remove(Feed feed) {
    feeds.remove(feed);
  }

  void linkOpened(int brokerId) {
    linked.add(brokerId);
  }

  void linkClosed(int brokerId) {
    linked.remove(Integer.valueOf(brokerId));
  }

  /// Whether a broker has a link here. It may still be opening its logs.
  boolean reach(int brokerId) {
    return linked.contains(brokerId);
  }

  /// Serves the streams that have waited for a partition, if that can be done now.
  void offer(PartitionId id) {
    feeds.forEach(feed -> feed.offer(id));
  }

  /// The same for all partitions.
  void offerAll() {
    feeds.forEach(Feed::offerAll);
  }
}
