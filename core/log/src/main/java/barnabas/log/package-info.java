/// The log of one partition: appends, reads, segment rolling, retention and truncation.
///
/// Start with [barnabas.log.PartitionLog]. [barnabas.log.LogResidency] loads and unloads it. The
/// state of a log with loaded files is in [barnabas.log.LogState], [barnabas.log.LogOffsets] and
/// [barnabas.log.Segments]; the other classes operate on these. An append passes through the
/// [barnabas.log.AppendQueue] to its [barnabas.log.Segment] and the journal. A log is owned by its
/// partition's loop. File I/O runs in disk tasks, which take and return immutable values and can be
/// interrupted at any point and retried.
///
/// A log is *synced* if each append is synced before it is acknowledged, and *relaxed* otherwise. A
/// *cut* is any truncation of its files, including the rollback of a failed append.
///
/// This package uses the subpackages `file`, `producer`, `journal`, `recovery`, `retention` and
/// `readiness`; `compaction`, `repair` and `directory` use it. The entry point for callers is
/// [barnabas.log.directory.LogDirectory#open].
///
/// Invariants: a synced append is not acknowledged before its sync; a failed sync is never trusted;
/// committed records are not truncated because they are corrupt; every byte served was verified by
/// this process; no offset is assigned twice.
@org.jspecify.annotations.NullMarked
package barnabas.log;
