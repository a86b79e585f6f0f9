/// Test suites for Apache Kafka's command-line tools.
///
/// Start with [KafkaToolScenarios].
@org.jspecify.annotations.NullMarked
package barnabas.compat.tools;
