/// Benchmarks Barnabas against Apache Kafka in the same run. Both get the same load, in alternating
/// rounds. Start with [Row]; [Meter] and [Retention] keep the comparison fair, and [Targets] judges
/// the results.
@org.jspecify.annotations.NullMarked
package barnabas.bench;
