/// Raft as a state machine: inputs in, effects out. It has no loop, clock, socket or file; ticks
/// and finished writes are inputs like messages.
///
/// [Raft] is the way in. It passes each input to [Election], [Following] or [Leading], which share
/// a [RaftState]. Sections and figures are those of "In Search of an Understandable Consensus
/// Algorithm" (Ongaro and Ousterhout, 2014, extended version); the dissertation is Ongaro's
/// "Consensus: Bridging Theory and Practice".
@org.jspecify.annotations.NullMarked
package barnabas.quorum.raft;
