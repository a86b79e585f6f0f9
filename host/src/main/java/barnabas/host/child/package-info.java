/// Starts and supervises the child processes of Kafka Connect and SQL.
///
/// Start with [RestartPolicy].
@org.jspecify.annotations.NullMarked
package barnabas.host.child;
