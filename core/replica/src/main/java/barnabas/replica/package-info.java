/// The partitions of this broker and their replication. The metadata says which broker leads each
/// partition; this package turns that into open logs and running leaders and followers.
///
/// Start with [Partition], the interface for request handlers and coordinators. Each loop has one
/// [Partitions] table, which applies metadata changes. A partition's [Replica] holds the log and
/// has one [Role]: leading, following, about to lead, waiting or offline. Every call is made on the
/// partition's loop, and its result arrives there by callback.
///
/// A replica's *safe offset* is the end of its synced records, or of its written records if
/// `flush.messages` is above 1. The high watermark is the smallest safe offset in the ISR. A
/// produce request with `acks=all` takes this route (ADR 16):
///
/// ```
/// leader's broker                            follower's broker
/// Partition.append
/// leader.Appender appends to the log
/// sender.ReplicationSender  -- Delivery -->  follower.Follower appends to its log
/// (the leader's log syncs)                   (the follower's log syncs)
/// leader.Followers          <---- Poll ----  follower.Fetcher reports the safe offset
/// leader.CommitTracker raises the high watermark, and answers
/// ```
///
/// The syncs overlap, so an acknowledgement takes one round trip and the time of one sync.
/// [Replicator] holds a loop's replication services and drives their timer. `repair` replaces
/// corrupt batches, and `tier` and `remote` keep older records in the object store.
///
/// - A leader or follower object lives for one leader epoch, and is stopped before the next is
///   created. So a late callback from an old epoch changes nothing.
/// - Requests to a replica that is about to lead wait in order, so a producer gets no error in the
///   middle of its batches.
/// - Timeouts count the timer ticks that have run, not the elapsed time. So a broker that was
///   paused does not take its own pause for a failure of its peers.
/// - [ReplicaHealth] makes a replica with a hung disk resign from the ISR and the leadership, so
///   that one disk does not stall the partition.
@org.jspecify.annotations.NullMarked
package barnabas.replica;
