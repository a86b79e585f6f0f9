/// Replaces corrupt batches with intact copies from other replicas. `barnabas.log.repair` rewrites
/// the files; this package chooses the replicas to ask, carries the requests, and retries. Leaders
/// and followers both repair their logs, and both serve as *donors*.
///
/// Start with [Repairs], which repairs one loop's logs, one at a time:
///
/// ```
/// broker with the damage                                 donor
/// Repairs --> LogRepair --> BrokerDonor -- CopyWanted --> RepairService reads its log
///                                       <-- CopyGiven --
/// ```
///
/// In-sync replicas are asked first. A failed attempt is repeated after a backoff, since the only
/// intact copy may be on a broker that is down. A [RepairService] runs one request at a time.
///
/// - A donor serves only batches that are committed, or known to match the asking replica's log.
///   Other batches could differ at the same offset.
/// - Retention may delete damaged batches before their repair. [ProducerRepair] then fetches the
///   producer state of those batches from a donor. Otherwise a retry of such a batch would be
///   stored twice.
@org.jspecify.annotations.NullMarked
package barnabas.replica.repair;
