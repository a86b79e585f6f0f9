/// Starts brokers and other programs as processes, for tests and benchmarks. Depends only on the
/// JDK, so that it runs beside any version of any client.
///
/// Start with [Node].
@NullMarked
package barnabas.harness;

import org.jspecify.annotations.NullMarked;
