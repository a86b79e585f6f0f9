/// Test suites for Kafka Connect and MirrorMaker.
///
/// Start with [ConnectScenarios].
@org.jspecify.annotations.NullMarked
package barnabas.compat.connect;
