/// The leader role of a partition: appends, transactions, the high watermark and the ISR. The
/// leader decides when a record is committed, and so what a fail-over must keep.
///
/// Start with [Leader], which lives for one leader epoch on the partition's loop. [Appender] takes
/// a producer's batch through these steps:
///
/// ```
/// CommitTracker   refuses acks=all if the ISR is below min.insync.replicas
/// BatchChecks     validates the contents; large batches on worker threads
/// Verifications   asks the coordinator, if the batch begins a transaction (KIP-890)
/// Appender        checks the producer's sequence, and appends to the log
/// CommitTracker   answers: acks=1 at the safe offset, acks=all at the high watermark
/// ```
///
/// [Followers] accepts replication streams, and keeps a [FollowerState] for each follower. If the
/// leader has synced up to offset 120 and its in-sync followers report 110 and 100, the high
/// watermark is 100. If [IsrPolicy] asks the controller to remove the slower follower from the ISR,
/// the high watermark becomes 110 after that removal. [Transactions] writes markers, and
/// [OffsetLookup] answers ListOffsets.
///
/// - An ISR change takes effect through the metadata, never through a response. Until then, the
///   high watermark waits for both the old and the proposed members. Otherwise the controller could
///   elect a replica that lacks committed records.
/// - The high watermark stands still while the ISR is below `min.insync.replicas`, so the replicas
///   that were the last to leave the ISR have all committed records (KIP-966).
/// - [RefusedProducers] remembers a producer's first refused batch, so that its later batches in
///   flight are not accepted out of order.
/// - A marker may arrive late or twice. A marker that would end a later transaction than its own is
///   refused.
/// - Before a planned leader change, [Drain] pauses appends until the successor has the whole log,
///   so records with `acks=1` are not lost (ADR 21).
@org.jspecify.annotations.NullMarked
package barnabas.replica.leader;
