/// Consensus on the cluster's metadata, behind one narrow interface.
///
/// Start with [Consensus], the controller's view: propose an entry, receive the committed entries
/// in order, and learn the leader. [Quorum] implements it with the state machine in
/// `barnabas.quorum.raft`, which [Driver] connects to the disk ([WriteAheadLog]) and to other nodes
/// ([Transport]).
///
/// Everything is owned by the quorum's loop. Entries are opaque bytes to this module.
///
/// `docs/format/metadata-log.md` describes the files, and ADR 5 explains the design.
@org.jspecify.annotations.NullMarked
package barnabas.quorum;
