/// Starts and supervises the Flink process on behalf of the SQL server.
///
/// Start with [FlinkProcess].
@org.jspecify.annotations.NullMarked
package barnabas.sql.remote;
