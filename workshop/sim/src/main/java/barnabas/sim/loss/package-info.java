/// Determines which committed records an unclean leader election or a quorum recovery has lost, so
/// that the checkers do not report them as violations.
///
/// Start with [Losses], which compares each new leader's log with the earlier high watermarks.
/// [LossFilter] removes the lost records from the checkers' input.
///
/// A loss also excuses what depends on it:
/// - Records: a pipeline's sum for those inputs, as many dead letters as their topic has lost, and
///   a group that skips the elected log's records at the lost offsets.
/// - A marker: the outcome of the partition's transactions from its last stable offset on.
/// - Part of `__consumer_offsets`: commits, deliveries, acknowledgements and membership in the time
///   of the lost writes, and a second copy of that time's dead letters.
/// - Part of `__transaction_state`: outcome and fencing of the transactions undecided in that time.
///
/// Below level 6, brokers report no log ends, so any election from a recovered ELR may lose
/// records.
@org.jspecify.annotations.NullMarked
package barnabas.sim.loss;
