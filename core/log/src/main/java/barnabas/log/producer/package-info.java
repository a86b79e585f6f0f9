/// The producer state of a log: each producer's last batches, and the open and aborted
/// transactions.
///
/// Start with [barnabas.log.producer.ProducerStates]. It is owned by its log's loop, and stored at
/// checkpoints as a [barnabas.log.producer.ProducerSnapshot].
///
/// Invariant: validating a batch never changes the state; only appending it does.
@org.jspecify.annotations.NullMarked
package barnabas.log.producer;
