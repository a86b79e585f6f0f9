/// The follower role of a partition: copies the leader's log, truncates where the logs diverge, and
/// serves nearby consumers (ADR 16).
///
/// Start with [Follower], which lives for one leader epoch on the partition's loop. A loop has one
/// [Fetcher] for each leader that it follows, with one *link* (connection). Each follower opens a
/// *stream* on that link:
///
/// ```
/// follower                                   leader
/// opens a stream at its log's end      -->   compares the logs by leader epoch
/// truncates or resets, opens again     <--   a correction, if the logs differ
/// appends the batches                  <--   records, as soon as they are written
/// reports its safe offset after a sync -->   raises the high watermark
/// ```
///
/// For example, a follower that has received offsets up to 500 and synced up to 400 reports 400,
/// while the leader already sends from 500 on. The reports of one loop iteration share one `Poll`.
///
/// - Only the safe offset counts as progress. Otherwise the leader could commit records that a
///   power cut removes from this replica.
/// - Every error has one remedy: the follower closes its stream and opens another from its log's
///   end. The logs are then compared again, so no state of a failed stream has to be trusted.
/// - A log is never truncated to the high watermark, which may lag behind committed records
///   (KIP-101).
/// - [ReceiveMemory] bounds the records that wait for a disk. If one log directory hangs, its
///   replicas stop copying, and the other directories continue with reserved memory.
/// - [FlowControl] and [CopyPacer] slow the copy of a new replica, so that a producer's batch never
///   has to wait behind much of the copied data.
/// - [FollowerReads] serves consumers (KIP-392) only while this replica is in the ISR. A request
///   that would make a consumer reset its position goes to the leader, since this replica may
///   merely lag behind.
@org.jspecify.annotations.NullMarked
package barnabas.replica.follower;
