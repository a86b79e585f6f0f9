/// The broker's SLF4J backend. It starts in a millisecond, writes text or JSON to standard error,
/// and allows levels to change at run time.
///
/// slf4j-simple cannot change levels, and slf4j-jdk14 starts java.util.logging, which takes a cold
/// JVM 60 to 100 ms longer; Logback and Log4j take more.
///
/// Start with [Loggers].
@NullMarked
package barnabas.host.logging;

import org.jspecify.annotations.NullMarked;
