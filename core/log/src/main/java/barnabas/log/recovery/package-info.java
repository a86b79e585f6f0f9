/// Recovers the logs of a directory from their files, after a clean stop, a kill or a power cut.
///
/// Any file may be behind the others, damaged, missing or an older copy. Recovery must still keep
/// three rules. An acknowledged record is served or reported as damaged, but never cut off
/// silently. No offset is assigned twice. A record does not return once its deletion or truncation
/// is complete.
///
/// ```
/// read     DirectoryEvidence   clean-shutdown, checkpoint, summaries, each log's facts
///             |                (changes no file)
/// replay   DirectoryRecovery   journal -> segments; its frames show the acknowledged ends
///             |                SummaryRecovery does the same for the small logs
///             v                then, for each loaded log, several at a time:
///          SegmentSwap         completes or discards an interrupted compaction or repair
/// decide   RecoveryDecision    LogEvidence -> RecoveryPlan (a pure function)
/// apply    LogRecovery         the plan's repairs, then epochs and producers at the recovery point
///          SegmentRecovery     scans from the recovery point, cuts off an interrupted write
///             |
/// finish   DirectoryRecovery   writes the checkpoint, and only then resets the journal
/// ```
///
/// A crash may interrupt any step, and the next start begins again with reading. A read may return
/// bytes whose sync has failed, and which are not on the disk. So after a crash, the scanned bytes
/// are written and synced again before they are served.
///
/// Start with [barnabas.log.recovery.RecoveryDecision]. The table that it yields is in
/// docs/format/log.md, and [barnabas.log.recovery.LogSources] says which stored position counts.
/// The load of an unloaded log and the end of a truncation ([barnabas.log.recovery.LogCut]) use the
/// same decision. [barnabas.log.recovery.LogInspection] shows it without changing a file.
///
/// **A new kind of file in a log's folder** needs these steps:
///
/// 1. A class in the package `file`, or in `producer` if the file has producers' state.
/// 2. Its name in [barnabas.log.recovery.LogListing]. If a crash can leave the file wrong, an
///    action in [barnabas.log.recovery.RecoveryPlan], which the decision chooses and `LogRecovery`
///    applies.
/// 3. If the file names offsets or positions, a rule for a truncation (`LogTruncation`) and for an
///    emptied log (`LogRestart`).
/// 4. A copy in `MoveAccess` when the log moves to another directory, a check of its version in
///    `LogRecovery.run`, and one of its damage in `LogInspection.faults`.
///
/// **A new kind of file in the directory itself** is read in `DirectoryEvidence`, and changed in
/// `DirectoryRecovery`. `DirectoryFormat` checks its version, and the command's `FolderCheck` must
/// know its name.
///
/// Either kind is listed in docs/format/log.md and versions.md. `DamagedNodeTest` damages each
/// listed kind in every way, and fails until its `UsedDisks` has such a file. `FormatTest` and
/// `UnknownVersionTest` list the kinds too.
///
/// Everything here runs in disk tasks.
@org.jspecify.annotations.NullMarked
package barnabas.log.recovery;
