/// The transaction coordinator (KIP-98, KIP-360, KIP-890). Owned by the loop of its
/// `__transaction_state` partition.
///
/// Start with [TransactionCoordinator]. [Transaction] is the stored state of a transactional id,
/// and [InitProducer], [AddPartitions] and [EndTransaction] are the commands on it. Once a commit
/// or abort decision is committed, [MarkerWrites] sends the markers to the partitions through the
/// [TransactionLink].
@org.jspecify.annotations.NullMarked
package barnabas.coordinator.transaction;
