package barnabas.replica.model;

/// Where the local logs of a partition's replicas begin, as far as its leader knows.
///
/// @param leastOffset over all replicas; -1 if one has not told its start
/// @param completeMaxOffset the latest start of a replica that may be elected; the largest number
///   if one has not told its start
/// @param successorId a follower with the least start, if the leader's log begins later and the ISR
///   can spare the leader; otherwise -1
public record ReplicaStarts(long leastOffset, long completeMaxOffset, int successorId) {
  /// Of a partition without followers.
  public static ReplicaStarts of(long startOffset) {
    return new ReplicaStarts(startOffset, startOffset, -1);
  }
}
