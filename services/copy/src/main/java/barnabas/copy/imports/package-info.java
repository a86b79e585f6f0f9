/// Imports a running Kafka cluster (ADR 28). Start with [ImportRun].
@NullMarked
package barnabas.copy.imports;

import org.jspecify.annotations.NullMarked;
