/// Consensus on the cluster's metadata: a replicated log whose entries are opaque bytes to this
/// module. One node and several run the same code. Everything is owned by the quorum's loop, which
/// never waits for the disk. `docs/format/metadata-log.md` describes the files, and ADR 5 the
/// design.
///
/// Start with [Consensus], the controller's view: propose an entry, receive the committed entries
/// in order, and learn the leader. [Quorum] implements that interface. At startup, [MetadataOpen]
/// reads the disk, and [Formation] finds or forms a cluster if the disk belongs to no cluster yet.
/// [Driver] then connects the state machine in `barnabas.quorum.raft` to the disk and to other
/// nodes:
///
/// ```
/// propose --> Driver --> Raft --+--> WriteAheadLog   writes and syncs --+
///                               +--> Transport       to other voters  --+
/// listener <-- CommittedStream <-- Raft <-- a majority has synced <-----+
/// ```
///
/// The driver acts at the end of a loop iteration, so 100 proposals of one iteration share one
/// write. Every node keeps a link to every voter ([Channels]), so an election needs no new
/// connection.
///
/// - A node learns of its own leadership only after receiving all entries that earlier leaders have
///   committed, so the controller never decides on stale state.
/// - A cluster is formed only when all configured voters report empty disks. If a majority were
///   enough, two of three voters could lose their disks and then form a second cluster.
/// - A [RecordGroup] is written only after the previous group was synced. An invalid group before a
///   valid one is therefore corruption, and is not cut off as an interrupted write.
/// - A [LogFile] ends in preallocated space, so a voter with a full disk can still vote and lead.
/// - [Identity] keeps a node from using another node's disk. [WriteCounts] detects a disk that was
///   restored from an older copy, and so may have forgotten votes and entries.
///
/// If a majority is lost for good, an operator founds the quorum again from a [Survivor] (ADR 29).
@org.jspecify.annotations.NullMarked
package barnabas.quorum;
