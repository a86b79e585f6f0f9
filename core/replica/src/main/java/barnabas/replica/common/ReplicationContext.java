package barnabas.replica.common;

import barnabas.metadata.image.ClusterImage;
import barnabas.world.Loop;

/// The state that the leaders, followers and repairs of one loop share. Owned by that loop.
public final class ReplicationContext {
  /// The interval of link timeouts, lag checks and health checks.
  public static final long TICK_MS = 1_000;

  /// The most bytes that a leader has in flight on one link.
  public static final int WINDOW_BYTES_MAX = 8 << 20;

  /// The loop counts as busy for this many ticks after the last produced record.
  private static final int BUSY_TICKS = 5;

  private final Loop loop;
  private final ClusterLinks cluster;
  private final BrokerState broker;
  private final ReplicaEventLog events;
  private final LoopRef<Throttle> leaderThrottle;
  private final LoopRef<Throttle> followerThrottle;
  private int busyTicks;

  /// The broker's current state on this loop.
  public interface BrokerState {
    ClusterImage image();

    /// The epoch of this process's registration; -1 before the first image.
    long brokerEpoch();

    boolean isStopped();
  }

  public ReplicationContext(
      Loop loop,
      ClusterLinks cluster,
      BrokerState broker,
      ReplicaEventLog news,
      LoopRef<Throttle> leaderThrottle,
      LoopRef<Throttle> followerThrottle) {
    this.loop = loop;
    this.cluster = cluster;
    this.broker = broker;
    this.events = news;
    this.leaderThrottle = leaderThrottle;
    this.followerThrottle = followerThrottle;
  }

  public Loop loop() {
    return loop;
  }

  public ClusterLinks cluster() {
    return cluster;
  }

  public int brokerId() {
    return cluster.links().nodeId();
  }

  public long brokerEpoch() {
    return broker.brokerEpoch();
  }

  public ClusterImage image() {
    return broker.image();
  }

  public boolean isStopped() {
    return broker.isStopped();
  }

  public ReplicaEventLog events() {
    return events;
  }

  /// The broker-wide throttle for `leader.replication.throttled.rate`.
  public LoopRef<Throttle> leaderThrottle() {
    return leaderThrottle;
  }

  /// The broker-wide throttle for `follower.replication.throttled.rate`.
  public LoopRef<Throttle> followerThrottle() {
    return followerThrottle;
  }

  /// Notes that a leader or an in-sync follower of this loop has new records.
  public void noteProduced() {
    busyTicks = BUSY_TICKS;
  }

  /// Whether producers have recently waited for this loop.
  public boolean isBusy() {
    return busyTicks > 0;
  }

  public void tick() {
    busyTicks = Math.max(0, busyTicks - 1);
  }
}
