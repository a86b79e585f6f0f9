/// Test suites for Kafka Connect and MirrorMaker.
///
/// Start with [ConnectScenarios].
package barnabas.compat.connect;
