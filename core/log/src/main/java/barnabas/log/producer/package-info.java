/// What a log remembers of producers: their last batches, and their open and aborted transactions.
///
/// Begin with [barnabas.log.producer.ProducerStates]. It is owned by the loop of its log, and
/// stored with checkpoints as a [barnabas.log.producer.ProducerSnapshot].
///
/// Never: a decision that changes something; only a batch that was appended does.
@org.jspecify.annotations.NullMarked
package barnabas.log.producer;
