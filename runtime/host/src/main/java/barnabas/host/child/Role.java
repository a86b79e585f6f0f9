package barnabas.host.child;

import org.slf4j.Logger;

/// How the broker speaks of one kind of child.
///
/// @param name such as "the Connect worker"
/// @param log gets its lines too
/// @param metric to which `_up` and `_restarts` are added
/// @param notReady what it did not do if it never came up
/// @param optionsKey the setting with the options of its JVM
/// @param details where to read why it has ended
public record Role(
    String name, Logger log, String metric, String notReady, String optionsKey, String details) {}
