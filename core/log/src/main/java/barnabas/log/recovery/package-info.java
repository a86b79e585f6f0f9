/// Recovery of logs from their files after a clean or unclean shutdown.
///
/// Start with [barnabas.log.recovery.DirectoryRecovery], which runs at startup, and
/// [barnabas.log.recovery.LogRecovery], which handles one log. A truncated log is reloaded the same
/// way ([barnabas.log.recovery.LogCut]). [barnabas.log.recovery.LogInspection] reads the files
/// without changing them.
///
/// Everything here runs inside disk tasks, and can be interrupted at any point and repeated.
///
/// Invariants: committed records are not truncated because they are corrupt; a sync by an earlier
/// process is not trusted without evidence.
@org.jspecify.annotations.NullMarked
package barnabas.log.recovery;
