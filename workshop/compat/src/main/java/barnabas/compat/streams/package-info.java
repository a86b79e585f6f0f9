/// Test suites for Kafka Streams.
///
/// Start with [StreamsScenarios].
@org.jspecify.annotations.NullMarked
package barnabas.compat.streams;
