/// A partition on this broker: who leads it, how far it is committed, and who waits for that.
///
/// One [barnabas.replica.Partitions] table stands on each loop and owns the partitions placed
/// there. Entry points are [barnabas.replica.Partition#append], [barnabas.replica.Partition#read]
/// and their neighbours. Answers come by callback on the same loop, at once or when the high
/// watermark has passed what they wait for.
///
/// `Replica` moves a partition between its roles. Records are replicated (ADR 16) along this path:
///
/// | broker | for each partition | for each link |
/// |---|---|---|
/// | leader | `Followers`, `IsrPolicy`, `FeedStream` | `Feed`, `FollowerSession` |
/// | follower | `Follower` | `Fetcher` |
///
/// This room never looks at clients' connections or requests. It never touches a partition of
/// another loop.
@org.jspecify.annotations.NullMarked
package barnabas.replica;
