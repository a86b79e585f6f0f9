/// The leader's side of replication: reads logs and sends their records to followers (ADR 16). A
/// Kafka follower's fetch offset says both where to continue and what the follower has. Here the
/// two are separate, so the leader can send more records while the follower still syncs earlier
/// ones.
///
/// Start with [FollowerSession], the leader's end of one *link* (connection) from a follower. The
/// session routes each `Poll` to the loops that own the partitions. On each such loop, a
/// [ReplicationSender] serves that link, with a [SenderStream] for each partition. A stream reaches
/// the partition's leader through a [StreamSource].
///
/// ```
///                          link's loop          partition's loop
/// follower  ---- Poll -->  FollowerSession -->  ReplicationSender --> SenderStream
///           <- Delivery -                  <--  one chunk of each stream in turn
/// ```
///
/// The follower offers a *window*: the bytes that may be in flight, at most 8 MiB. The session
/// divides the window among the loops. For example, a sender with a share of 4 MiB and 3 MiB
/// unconfirmed may send about 1 MiB more, and then waits for the next `Poll`. So a follower with a
/// slow disk does not fill the leader's memory.
///
/// - A new stream waits until the leader's metadata and log are ready, so a fail-over needs no
///   error and no backoff.
/// - A stream sends records only once the follower's log is known to match. Otherwise the follower
///   would append after records that the leader does not have.
/// - In-sync replicas get at least every second chunk, so a replica that catches up does not delay
///   producers.
/// - [SendCredit] limits a follower outside the ISR. A follower that producers wait for is never
///   throttled.
/// - Each part of a delivery has batches of one leader epoch, because a batch's CRC does not cover
///   the epoch and the follower must check that field.
@org.jspecify.annotations.NullMarked
package barnabas.replica.sender;
