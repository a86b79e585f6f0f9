package barnabas.host.logging;

import barnabas.auth.AuditEvent;
import barnabas.world.LogLevels.Level;
import org.jspecify.annotations.Nullable;

/// One log event.
///
/// @param logger the full logger name
/// @param thread the name of the logging thread
/// @param audit the structured event, for a line of the audit log
record LogLine(
    long wallMs,
    Level level,
    String logger,
    String thread,
    String message,
    @Nullable Throwable cause,
    @Nullable AuditEvent audit) {}
