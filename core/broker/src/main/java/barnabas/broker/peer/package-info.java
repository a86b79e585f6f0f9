/// The messages between coordinators and partitions on different brokers, generated from
/// `BrokerMessages.data`.
///
/// Start with [barnabas.broker.shard.BrokerCalls], which sends them.
@org.jspecify.annotations.NullMarked
package barnabas.broker.peer;
