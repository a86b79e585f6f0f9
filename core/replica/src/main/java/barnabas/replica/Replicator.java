package barnabas.replica;

import barnabas.link.LinkHandler;
import barnabas.world.Loop;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The replication of one loop's partitions: its links to leaders and from followers, and its
/// clock. Owned by that loop.
///
/// Time is counted in ticks that ran, so a process that was paused blames nobody for it. A tick
/// looks at the links, and only at those replicas that wait for something.
final class Replicator {
  static final long TICK_MS = 1_000;

  /// For so many ticks after its last record, a producer is taken to be there.
  private static final int BUSY_TICKS = 5;

  private final Partitions partitions;
  private final ClusterAccess cluster;
  private final Feeds feeds = new Feeds();
  private final ReplicaNews news;
  private final IsrRequests requests;
  private final ReceiveMemory memory;
  private final Repairs repairs;
  private final Pace pace;
  private final Throttle leaderThrottle;
  private final Throttle followerThrottle;
  private final Map<Integer, Fetcher> fetchers = new TreeMap<>();
  private final Set<FollowerSession> sessions = new LinkedHashSet<>();
  private final ArrayDeque<ReplicaHealth> watched = new ArrayDeque<>();
  private long lastStream;
  private int busyTicks;
  private boolean ticking;

  Replicator(Partitions partitions, ClusterAccess cluster) {
    this.partitions = partitions;
    this.cluster = cluster;
    this.news = partitions.news();
    this.repairs = new Repairs(partitions, cluster);
    this.pace = new Pace(partitions.loop());
    this.leaderThrottle = new Throttle(partitions.loop());
    this.followerThrottle = new Throttle(partitions.loop());
    this.requests = new IsrRequests(partitions, cluster);
    this.memory = new ReceiveMemory(cluster, () -> fetchers.values().forEach(Fetcher::memoryFreed));
  }

  Loop loop() {
    return partitions.loop();
  }

  int brokerId() {
    return cluster.links().nodeId();
  }

  Partitions partitions() {
    return partitions;
  }

  ClusterAccess cluster() {
    return cluster;
  }

  Feeds feeds() {
    return feeds;
  }

  ReplicaNews news() {
    return news;
  }

  IsrRequests requests() {
    return requests;
  }

  Repairs repairs() {
    return repairs;
  }

  ReceiveMemory memory() {
    return memory;
  }

  Pace pace() {
    return pace;
  }

  /// Used on the first loop only, see [Throttle#ask].
  Throttle leaderThrottle() {
    return leaderThrottle;
  }

  /// Likewise.
  Throttle followerThrottle() {
    return followerThrottle;
  }

  /// A leader or an in-sync follower of this loop has new records.
  void noteProduced() {
    busyTicks = BUSY_TICKS;
  }

  /// Whether producers have waited for this loop lately.
  boolean isBusy() {
    return busyTicks > 0;
  }

  /// How many bytes each leader may send now.
  int windowBytes() {
    return memory.windowBytes(Math.max(1, fetchers.size()));
  }

  long nextStream() {
    return ++lastStream;
  }

  Fetcher fetcher(int leaderId) {
    tickLater();
    return fetchers.computeIfAbsent(leaderId, _ -> new Fetcher(this, leaderId));
  }

  /// The handler for a link that a follower has dialled.
  LinkHandler accept() {
    FollowerSession session = new FollowerSession(loop(), cluster, sessions::remove);
    sessions.add(session);
    tickLater();
    return session;
  }

  /// The handler for a link that a damaged replica has dialled.
  LinkHandler acceptRepair() {
    return new RepairService(cluster);
  }

  /// Gives a replica the next tick.
  void watch(ReplicaHealth replica) {
    watched.addLast(replica);
    tickLater();
  }

  /// Brokers have registered, or were fenced or unfenced.
  void brokersChanged() {
    fetchers.values().forEach(Fetcher::dial);
    for (Partition partition : partitions.all()) {
      Followers followers = partition.replica().followers();
      if (followers != null) {
        followers.brokersChanged();
      }
    }
    feeds.offerAll();
  }

  void stop() {
    fetchers.values().forEach(Fetcher::hangUp);
    fetchers.clear();
  }

  private void tickLater() {
    if (!ticking) {
      ticking = true;
      loop().after(TICK_MS, this::tick);
    }
  }

  private void tick() {
    if (partitions.isStopped()) {
      return;
    }
    ticking = false;
    busyTicks = Math.max(0, busyTicks - 1);
    memory.tick();
    List.copyOf(sessions).forEach(FollowerSession::tick);
    fetchers.values().removeIf(fetcher -> !fetcher.tick());
    for (int left = watched.size(); left > 0; left--) {
      watched.removeFirst().tick();
    }
    if (!sessions.isEmpty() || !fetchers.isEmpty()) {
      tickLater();
    }
  }
}
