/// The coordinator of transactions (KIP-98, KIP-360, KIP-890). Owned by the loop of its
/// `__transaction_state` partition.
///
/// [TransactionCoordinator] is the way in. [Transaction] is what is stored of a transactional id.
/// [InitProducer], [AddPartitions] and [EndTransaction] decide on it. Once an outcome is committed,
/// [MarkerWrites] brings it to the partitions through the [TransactionLink].
@org.jspecify.annotations.NullMarked
package barnabas.coordinator.transaction;
