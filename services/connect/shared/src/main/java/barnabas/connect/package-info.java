/// Types shared by the broker, its Kafka Connect processes and the command line
/// (docs/adr/0019-connect-runs-in-child-processes.md).
///
/// Start with [Plugin].
@org.jspecify.annotations.NullMarked
package barnabas.connect;
