/// Generates at build time what the JVM would otherwise link on first use (docs/adr/0009): lambda
/// classes and the methods of records. Also makes the classes run on an earlier Java release. Start
/// with [Prelinker].
@NullMarked
package barnabas.prelink;

import org.jspecify.annotations.NullMarked;
