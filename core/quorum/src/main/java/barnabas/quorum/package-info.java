/// Consensus on the cluster's metadata, behind one narrow interface.
///
/// [Consensus] is what the controller sees: propose an entry, hear the committed ones in order,
/// know who leads. [Quorum] carries it out with the state machine in `barnabas.quorum.raft`, which
/// [Driver] connects to a disk ([WriteAheadLog]) and to other nodes ([Transport]).
///
/// Owner: the quorum's loop. What entries mean is none of this room's business: they are bytes
/// here.
///
/// The bytes on disk are drawn in `docs/format/metadata-log.md`; ADR 5 explains the design.
@org.jspecify.annotations.NullMarked
package barnabas.quorum;
