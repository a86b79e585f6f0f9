/// Damaged records, fetched anew from other replicas.
///
/// Begin with [barnabas.log.repair.LogRepair]. It is owned by the loop of its log, and reaches
/// other replicas through [barnabas.log.repair.Donor].
///
/// Never: a truncation, a record that is not committed on both sides, a deleted key or an aborted
/// record that comes back.
@org.jspecify.annotations.NullMarked
package barnabas.log.repair;
