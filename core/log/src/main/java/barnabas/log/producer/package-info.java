/// The producer state of a log: each producer's last batches, and the open and aborted
/// transactions. With this state a retried batch is stored only once (KIP-98), and a
/// `read_committed` consumer can skip aborted records.
///
/// Start with [ProducerStates], which is owned by its log's loop. A leader calls `decide` for a
/// batch and gets a [ProducerDecision]; `apply` runs for each batch that is appended or replayed. A
/// [ProducerEntry] has one producer's epoch, last five batches and open transaction. For example,
/// after a batch with sequences 10 to 14 was stored at offset 200:
///
/// ```
/// next batch           decision
/// sequences 15 to 19   Accept
/// sequences 10 to 14   Duplicate: answered with offset 200, once that batch is committed
/// sequences 20 to 24   Refused: 15 to 19 are missing
/// an older epoch       Refused: the producer is fenced
/// ```
///
/// [EndedTransactions] tracks the transactions whose markers still hold back the last stable
/// offset. [AbortedIndex] lists the aborted ones: the newest in memory, and older ones in
/// [AbortedPage] files. A checkpoint stores the state as a [ProducerSnapshot], and recovery applies
/// the later batches.
///
/// - `decide` changes nothing. Otherwise the retry of a batch that was accepted but never appended
///   would count as a duplicate, and be lost.
/// - A duplicate is answered only when the original is committed, since a fail-over could still
///   lose the original.
/// - [ProducerFiles] stores the state before the log's start offset, so the retry of a deleted
///   batch is still a duplicate after a replay.
/// - Clients can obtain any number of producer ids, so the least recently used producers are
///   evicted at a limit. A producer with an open transaction is never evicted.
@org.jspecify.annotations.NullMarked
package barnabas.log.producer;
