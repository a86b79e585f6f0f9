/// From the files of a log, however a process ended, to a log that can be served.
///
/// Begin with [barnabas.log.recovery.DirectoryRecovery], the work of a start, and
/// [barnabas.log.recovery.LogRecovery], its part for one log. A log that is cut is recovered in the
/// same way afterwards ([barnabas.log.recovery.LogCut]). [barnabas.log.recovery.LogInspection]
/// reads the files without changing them.
///
/// All of this runs inside disk tasks, and can be interrupted anywhere and done again.
///
/// Never: a committed record that is cut away because it is damaged, a sync of an earlier process
/// that is believed without proof.
@org.jspecify.annotations.NullMarked
package barnabas.log.recovery;
