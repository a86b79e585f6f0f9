/// What the broker, the processes that it starts for Kafka Connect and SQL, and the command line
/// have in common (docs/adr/0019-connect-runs-in-child-processes.md).
@org.jspecify.annotations.NullMarked
package barnabas.connect;
