/// Test suites for Flink's Kafka connector.
///
/// Start with [FlinkScenarios].
package barnabas.compat.flink;
