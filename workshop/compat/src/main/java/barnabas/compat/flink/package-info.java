/// Test suites for Flink's Kafka connector.
///
/// Start with [FlinkScenarios].
@org.jspecify.annotations.NullMarked
package barnabas.compat.flink;
