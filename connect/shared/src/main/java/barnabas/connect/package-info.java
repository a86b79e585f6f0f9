/// What the broker, the two processes that it starts for Kafka Connect, and the command line have
/// in common (docs/adr/0019-connect-runs-in-child-processes.md).
@org.jspecify.annotations.NullMarked
package barnabas.connect;
