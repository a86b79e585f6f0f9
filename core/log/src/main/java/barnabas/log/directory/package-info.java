/// Log directories, and the work that spans many logs. The logs of one directory share a disk and a
/// journal, but belong to different loops, which share no mutable state.
///
/// Start with [LogDirectory#open], which replays the journal and recovers the logs. The directory
/// is owned by its journal loop. Each loop that owns logs opens, creates and deletes them through
/// its own [LogRegistry]. The two sides exchange messages.
///
/// A *checkpoint* stores each loaded log's recovery point, so that a restart scans only later
/// bytes. By default one is written each minute if a log has changed, and earlier after many
/// appends:
///
/// ```
/// journal loop                      each loop with logs
/// DirectoryCheckpoints asks    -->  RegistryCheckpoint syncs the changed logs
/// LogTable takes the entries   <--  and reports their recovery points
/// the file `checkpoint` is replaced
/// ```
///
/// An idle log leaves memory (ADR 32). [LogUnloader] picks the log, [SummaryStore] writes its
/// summary, and [LogLoader] loads the log again on demand. [DueLogs] loads the logs for which
/// retention or compaction is due. [Compactor] schedules compaction, [Scrubber] rereads stored
/// batches to find corruption early, and [LogMove] moves a log to another directory (KIP-113).
///
/// - A failed write or sync takes the whole directory offline until the next restart, because the
///   content of its files is then unknown. A lack of space or of file descriptors leaves the
///   directory online, and a failed read counts as damage.
/// - A summary is durably marked as outdated before its log's files change. Otherwise a restart
///   would trust the summary, and miss the newer records.
/// - [StaleCheckpointGuard] delays the creation of a log while the checkpoint names an earlier
///   folder of that log. Otherwise, after a crash, the old recovery point would be applied to the
///   new files.
/// - At the end of a move, a log briefly has a folder with its regular name in both directories.
///   Both folders are then complete and nothing is appended, so recovery can keep either.
@org.jspecify.annotations.NullMarked
package barnabas.log.directory;
