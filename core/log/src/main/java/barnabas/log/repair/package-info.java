/// Repair of corrupt records by fetching them from other replicas.
///
/// Start with [barnabas.log.repair.LogRepair]. It is owned by its log's loop, and reaches other
/// replicas through [barnabas.log.repair.Donor].
///
/// Invariants: a repair never truncates records, copies only records that are committed on both
/// replicas, and never resurrects a deleted key or an aborted record.
@org.jspecify.annotations.NullMarked
package barnabas.log.repair;
