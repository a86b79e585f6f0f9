package barnabas.client;

/// The preferred read replica: the follower from which the leader told a consumer to fetch
/// (KIP-392).
///
/// @param leaderEpoch the epoch of that leader
/// @param untilNanos when to ask the leader again, which may know a closer replica by then
record ReadReplica(int brokerId, int leaderEpoch, long untilNanos) {

  boolean holds(int currentLeaderEpoch, long nowNanos) {
    return currentLeaderEpoch == leaderEpoch && nowNanos - untilNanos < 0;
  }
}
