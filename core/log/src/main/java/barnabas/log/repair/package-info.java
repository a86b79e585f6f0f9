/// Repair of corrupt records from other replicas. A log refuses reads of a corrupt range, but keeps
/// the intact records before and after the range. This package fills the range in again while the
/// log stays online. The network and the retries are in `barnabas.replica.repair`.
///
/// Start with [LogRepair], one attempt on the log's first corrupt range, owned by the log's loop. A
/// [Donor] is another replica, and a [DonorRound] asks the donors in turn. [RepairedSegments]
/// writes the replacement beside the corrupt segment, and [barnabas.log.file.RepairSwap] exchanges
/// the files atomically. For example, with offsets 400 to 449 corrupt:
///
/// ```
/// local segment   | 0 to 399 | corrupt    | 450 to 999 |
/// replacement     | local    | from donor | local      |
/// ```
///
/// - A repair never truncates records, and an interruption before the swap leaves the log
///   unchanged.
/// - Only records on which both replicas are known to agree are copied. Otherwise the log could get
///   another leader's record for the same offset.
/// - Replicas compact independently. So the batches of two replicas may be mixed only at offsets
///   after the last tombstone or marker that either replica has removed. If the damage is at an
///   earlier offset, the whole log up to there is copied from one donor. Otherwise the donor could
///   supply a value whose tombstone this log has removed, and a deleted key would return.
@org.jspecify.annotations.NullMarked
package barnabas.log.repair;
