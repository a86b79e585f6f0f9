/// Makes and restores backups (ADR 28). Start with [BackupRun], and [Repository] for what is
/// stored.
@NullMarked
package barnabas.copy.backup;

import org.jspecify.annotations.NullMarked;
