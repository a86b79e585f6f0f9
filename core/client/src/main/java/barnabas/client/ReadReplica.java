package barnabas.client;

/// The follower from which a leader has told a consumer to fetch a partition (KIP-392).
///
/// @param leaderEpoch of the leader that said so
/// @param untilNanos when the leader is asked again, which may know a nearer one by then
record ReadReplica(int brokerId, int leaderEpoch, long untilNanos) {

  boolean holds(int currentLeaderEpoch, long nowNanos) {
    return currentLeaderEpoch == leaderEpoch && nowNanos - untilNanos < 0;
  }
}
