/// Processes that a broker starts and keeps running, for Kafka Connect and for SQL. `RestartPolicy`
/// starts one again when it ends, `ChildRun` watches one, and `ChildProcess` has its pipes.
@org.jspecify.annotations.NullMarked
package barnabas.host.child;
