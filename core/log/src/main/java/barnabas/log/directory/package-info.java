/// Log directories: opening them, and all that concerns many logs at once, such as checkpoints, the
/// turns of compaction and scrubbing.
///
/// Begin with [barnabas.log.directory.LogDirectory#open]. The directory is owned by its journal
/// loop, which may block. Each loop that owns logs opens, makes and deletes them through its
/// [barnabas.log.directory.LogRegistry].
///
/// Never: a directory that is used after an error of its disk, before the next start.
@org.jspecify.annotations.NullMarked
package barnabas.log.directory;
