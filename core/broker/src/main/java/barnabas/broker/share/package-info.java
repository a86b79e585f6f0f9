/// The partition leader's part of share groups (KIP-932): it delivers records under locks, retries
/// them, keeps the order of keys, and writes dead letters. The group's coordinator stores the state
/// (ADR 27).
///
/// Start with [SharePartition]. [PendingRecords] is its state, and [StateWriter] makes it durable.
@org.jspecify.annotations.NullMarked
package barnabas.broker.share;
