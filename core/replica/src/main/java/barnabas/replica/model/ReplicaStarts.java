package barnabas.replica.model;

/// Where the local logs of a partition's replicas begin, as far as its leader knows.
///
/// @param leastOffset over the replicas that have told their start
/// @param allKnown whether all replicas have
/// @param completeMaxOffset the latest start of a replica that may be elected; the largest number
///   if one has not told its start
/// @param successorId a follower with the least start, if the leader's log begins later and the ISR
///   can spare the leader; otherwise -1
public record ReplicaStarts(
    long leastOffset, boolean allKnown, long completeMaxOffset, int successorId) {
  /// Of a partition without followers.
  public static ReplicaStarts of(long startOffset) {
    return new ReplicaStarts(startOffset, true, startOffset, -1);
  }
}
