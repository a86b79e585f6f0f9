package barnabas.replica;

import barnabas.metadata.PartitionId;
import java.util.LinkedHashSet;
import java.util.Set;

/// The feeds of one loop. Owned by that loop.
final class Feeds {
  private final Set<Feed> feeds = new LinkedHashSet<>();

  void add(Feed feed) {
    feeds.add(feed);
  }

  void remove(Feed feed) {
    feeds.remove(feed);
  }

  /// Whether a broker has a link on which it has asked for partitions of this loop.
  boolean reach(int brokerId) {
    return feeds.stream().anyMatch(feed -> feed.brokerId() == brokerId);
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
