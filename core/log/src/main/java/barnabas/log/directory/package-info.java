/// Log directories: opening them, and work that spans many logs, such as checkpoints and the
/// scheduling of compaction and scrubbing.
///
/// Start with [barnabas.log.directory.LogDirectory#open]. The directory is owned by its journal
/// loop, which may block. Each loop that owns logs opens, creates and deletes them through its
/// [barnabas.log.directory.LogRegistry].
///
/// Invariant: after a disk error, a directory is not used again until the next restart.
@org.jspecify.annotations.NullMarked
package barnabas.log.directory;
