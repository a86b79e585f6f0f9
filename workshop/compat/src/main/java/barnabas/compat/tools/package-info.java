/// Test suites for Apache Kafka's command-line tools.
///
/// Start with [KafkaToolScenarios].
package barnabas.compat.tools;
