/// Benchmarks Barnabas against Apache Kafka in the same run. Both get the same prebuilt requests
/// over plain sockets, in alternating rounds, and each broker's CPU time is measured. Start with
/// [Row].
@org.jspecify.annotations.NullMarked
package barnabas.bench;
