/// The process that runs queries on Apache Flink's DataStream runtime, embedded or on a session
/// cluster.
///
/// Start with [Main], which receives the SQL server's commands. A [Run] supervises each query, and
/// [Graph] builds its Flink job.
@org.jspecify.annotations.NullMarked
package barnabas.sql.flink;
