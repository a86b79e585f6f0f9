/// What coordinators and partitions on different brokers ask each other. The messages are generated
/// from `BrokerMessages.data`, and [BrokerCalls] carries them.
@org.jspecify.annotations.NullMarked
package barnabas.broker.peer;
