package barnabas.sql.failover;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Derives the leader from the servers' heartbeats, and decides when this server claims a new
/// epoch. The leader is the server with the highest epoch, and among equals the highest id. Guarded
/// by its [ServerGroup].
///
/// Time is counted in *ticks*: this server's periodic heartbeats that it has read back. So no
/// clocks are compared, and while the topic is unavailable, no server looks silent.
final class Election {
  /// A leader that is silent for this long is replaced. One that has resigned is not waited for.
  static final int SESSION_TICKS = 6;

  /// A standby that is silent for this long is no longer waited for.
  static final int STANDBY_TICKS = 3;

  /// Each further candidate waits this much longer, so that two don't claim at once.
  static final int TURN_TICKS = 2;

  /// The preferred server takes over once it has been up for this long.
  static final int PREFERRED_TICKS = 10;

  private static final Comparator<Server> CANDIDATES =
      Comparator.comparing((Server it) -> !it.heartbeat.preferred()).thenComparing(Server::id);

  private final int self;
  private final boolean preferred;
  private final Map<Integer, Server> servers = new TreeMap<>();
  private long ticks;
  private long claimedEpoch;

  /// A server's newest heartbeat, and the tick at which it was read.
  record Server(int id, ServerHeartbeat heartbeat, long tick) {}

  Election(int self, boolean preferred) {
    this.self = self;
    this.preferred = preferred;
  }

  /// To be called in the order of the topic.
  void observe(int id, ServerHeartbeat heartbeat) {
    servers.put(id, new Server(id, heartbeat, ticks));
    if (id == self) {
      claimedEpoch = Math.max(claimedEpoch, heartbeat.epoch());
    }
  }

  void tick() {
    ticks++;
  }

  /// The epoch for this server's next heartbeat. It never falls, since the last one may have been
  /// written without an answer.
  long nextEpoch() {
    Server leader = leader();
    // The first leader must be the preferred server: only its disk has unreplicated checkpoints.
    if (leader == null ? preferred : leader.id != self && replaces(leader)) {
      claimedEpoch = Math.max(claimedEpoch, leader == null ? 1 : leader.heartbeat.epoch() + 1);
    }
    return claimedEpoch;
  }

  /// The epoch for a heartbeat that must not claim a new one.
  long claimedEpoch() {
    return claimedEpoch;
  }

  @Nullable Server leader() {
    return servers.values().stream()
        .filter(it -> it.heartbeat.epoch() > 0)
        .max(
            Comparator.comparingLong((Server it) -> it.heartbeat.epoch()).thenComparing(Server::id))
        .orElse(null);
  }

  Peers.Role role() {
    Server leader = leader();
    return leader == null
        ? Peers.Role.WAITING
        : leader.id == self ? Peers.Role.LEADER : Peers.Role.STANDBY;
  }

  /// The other servers that are still expected to answer.
  List<Server> others() {
    Server leader = leader();
    return servers.values().stream()
        .filter(it -> it.id != self && !it.heartbeat.stopping())
        .filter(it -> ticks - it.tick < (it.equals(leader) ? SESSION_TICKS : STANDBY_TICKS))
        .toList();
  }

  private boolean replaces(Server leader) {
    if (preferred && !leader.heartbeat.preferred() && ticks >= PREFERRED_TICKS) {
      return true;
    }
    var own = new Server(self, new ServerHeartbeat(0, preferred, 0, Map.of(), false), ticks);
    long ahead =
        others().stream()
            .filter(it -> it.id != leader.id && CANDIDATES.compare(it, own) < 0)
            .count();
    int sessionTicks = leader.heartbeat.stopping() ? 0 : SESSION_TICKS;
    return ticks - leader.tick >= sessionTicks + ahead * TURN_TICKS;
  }
}
