/// The code that leaders, followers, repairs and tiered storage share. Those packages cannot depend
/// on `barnabas.replica`, because that package depends on them. So they reach their replica through
/// this package.
///
/// Start with [LocalReplica], this broker's replica of one partition. [ReplicationContext] has the
/// state that the replicas of one loop share, and [ClusterLinks] has that loop's connections.
/// [CommittedLog] is a consumer's view of a log: the records below the high watermark. [Tiers]
/// joins the local log with the records in the object store.
///
/// [LogComparison] decides whether a follower's log is a prefix of the leader's (KIP-101, KIP-279).
/// Two logs with a record of the same leader epoch at the same offset agree up to that offset:
///
/// ```
/// leader     | epoch 4: 0 to 99        | epoch 5: 100 to 149 |
/// follower   | epoch 4: 0 to 119            |
/// ```
///
/// This follower must truncate to offset 100, where epoch 4 ends on the leader. A comparison of end
/// offsets alone would leave different records at offsets 100 to 119.
///
/// - [IsrRequests] batches a loop's ISR changes, with one controller command in flight. A change is
///   read when its command is built, so a change that has waited is not stale.
/// - [Throttle] limits the replication rate of the whole broker (KIP-73). A [CopyPermit] is charged
///   in full when granted and corrected when it ends, so an unused permit blocks no other stream.
/// - [LinkTimeout] closes a silent link after several timer ticks, so a peer that has vanished
///   without closing its connection is noticed.
@org.jspecify.annotations.NullMarked
package barnabas.replica.common;
