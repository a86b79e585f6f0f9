/// The partitions of this broker and their replication. Start with [Partition], the interface for
/// request handlers, and [Replica], which switches between the leader and follower roles.
///
/// Each loop has one [Partitions] table. Results arrive by callback on the same loop. A replica's
/// *safe offset* is the end of its durable records: synced, or written if `flush.messages` is above
/// 1.
///
/// Replication (ADR 16) runs from `leader.Followers` through `sender` and a link to
/// `follower.Fetcher` and `follower.Follower`.
@org.jspecify.annotations.NullMarked
package barnabas.replica;
