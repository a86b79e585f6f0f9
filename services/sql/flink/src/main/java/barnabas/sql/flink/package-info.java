/// The process that runs queries on Apache Flink's DataStream runtime, in its own JVM or on a
/// session cluster. [Main] takes the SQL server's orders, a [Run] watches over each query, and
/// [Graph] says what Flink runs.
@org.jspecify.annotations.NullMarked
package barnabas.sql.flink;
