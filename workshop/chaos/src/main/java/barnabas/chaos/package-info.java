/// Chaos tests against real broker processes. Brokers are killed, paused, starved of disk space and
/// given corrupt files while kafka-clients and librdkafka use them. The simulator's checkers verify
/// the clients' history. Start with [Campaign].
@org.jspecify.annotations.NullMarked
package barnabas.chaos;
