package barnabas.host.child;

import org.slf4j.Logger;

/// The names that the broker uses for one kind of child process in logs and metrics.
///
/// @param name such as "the Connect worker"
/// @param log also receives the child's log lines
/// @param metric the prefix of the `_up` and `_restarts` metrics
/// @param notReady the reason to report if the child never becomes ready
/// @param optionsKey the setting that holds its JVM options
/// @param details where to read why it exited
public record Role(
    String name, Logger log, String metric, String notReady, String optionsKey, String details) {}
