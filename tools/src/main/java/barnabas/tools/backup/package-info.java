/// The commands `backup` and `restore` (ADR 28). Start with [BackupRun], and [Repository] for what
/// is stored.
@NullMarked
package barnabas.tools.backup;

import org.jspecify.annotations.NullMarked;
