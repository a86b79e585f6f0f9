package barnabas.replica.follower;

import barnabas.log.PartitionLog;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.common.ReplicationContext;
import java.util.Map;
import java.util.TreeMap;

/// The links from one loop to the leaders that it follows, and the memory that they share. Owned by
/// that loop.
public final class Fetchers {
  private final ReplicationContext context;
  private final ReceiveMemory memory;
  private final CopyPacer pace;
  private final Map<Integer, Fetcher> byLeader = new TreeMap<>();
  private long lastStream;

  public Fetchers(ReplicationContext context, ReceiveMemory.Pool pool) {
    this.context = context;
    this.pace = new CopyPacer(context.loop());
    this.memory = new ReceiveMemory(pool, () -> byLeader.values().forEach(Fetcher::memoryFreed));
  }

  /// Creates the follower role for a replica's current leader epoch. The caller starts it.
  public Follower follower(LocalReplica replica, PartitionLog log) {
    return new Follower(replica, log, context, of(replica.leadership().leaderId()), memory, pace);
  }

  /// Keeps the link to a leader open for another tick, for a replica whose log is not open yet.
  public void expect(int leaderId) {
    of(leaderId).expect();
  }

  /// Connects to the leaders' current addresses.
  public void redial() {
    byLeader.values().forEach(Fetcher::dial);
  }

  public boolean isEmpty() {
    return byLeader.isEmpty();
  }

  public void tick() {
    memory.tick();
    byLeader.values().removeIf(fetcher -> !fetcher.tick());
  }

  public void stop() {
    byLeader.values().forEach(Fetcher::hangUp);
    byLeader.clear();
  }

  private Fetcher of(int leaderId) {
    return byLeader.computeIfAbsent(
        leaderId,
        _ -> new Fetcher(context, leaderId, memory, this::windowBytes, () -> ++lastStream));
  }

  /// The bytes that each leader may have in flight now.
  private int windowBytes() {
    return memory.windowBytes(Math.max(1, byLeader.size()));
  }
}
