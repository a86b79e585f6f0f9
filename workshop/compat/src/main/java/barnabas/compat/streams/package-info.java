/// Test suites for Kafka Streams.
///
/// Start with [StreamsScenarios].
package barnabas.compat.streams;
