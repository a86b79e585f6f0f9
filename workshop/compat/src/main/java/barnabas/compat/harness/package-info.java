/// Starts Barnabas or Apache Kafka and runs a client's test suite as a process.
///
/// Start with [Suites].
package barnabas.compat.harness;
