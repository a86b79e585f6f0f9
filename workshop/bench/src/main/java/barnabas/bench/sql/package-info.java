/// Compares the persistent queries of SQL with the same topologies in Kafka Streams.
///
/// Start with [SqlBench].
@NullMarked
package barnabas.bench.sql;

import org.jspecify.annotations.NullMarked;
