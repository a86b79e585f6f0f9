/// Follows partitions, and compares their histories (ADR 28).
@NullMarked
package barnabas.copy.log;

import org.jspecify.annotations.NullMarked;
