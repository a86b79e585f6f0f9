/// The commands `backup`, `restore`, `cluster rebuild` and `cluster take-over`. Start with
/// [BackupCommand].
@NullMarked
package barnabas.tools.backup;

import org.jspecify.annotations.NullMarked;
