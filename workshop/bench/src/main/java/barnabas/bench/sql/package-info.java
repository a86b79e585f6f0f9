/// Compares the persistent queries of SQL with the same topologies in Kafka Streams. Start at
/// [SqlBench].
@NullMarked
package barnabas.bench.sql;

import org.jspecify.annotations.NullMarked;
