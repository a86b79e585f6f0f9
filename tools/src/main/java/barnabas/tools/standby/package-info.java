/// The commands for a standby cluster. Start with [StandbyCommand].
@NullMarked
package barnabas.tools.standby;

import org.jspecify.annotations.NullMarked;
