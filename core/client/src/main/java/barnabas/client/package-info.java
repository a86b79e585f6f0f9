/// Producer, consumer and admin client as state machines over the protocol and the ports of
/// `barnabas.world`. The tools, the tests and the simulator use them.
///
/// All state of one client lives on one loop. Nothing blocks: every operation takes a callback.
/// From the bottom up:
///
/// - [barnabas.client.BrokerLink] manages the connection to one broker: version negotiation,
///   response order, timeouts, reconnecting with backoff.
/// - [barnabas.client.Cluster] keeps the metadata of brokers and partition leaders up to date.
/// - Start with [barnabas.client.Producer], [barnabas.client.Consumer] and [barnabas.client.Admin],
///   the public API. Their settings have Kafka's names.
///
/// Errors from the cluster are delivered as an [barnabas.wire.ErrorCode] with a message, never as
/// an exception. Retriable errors are retried until the operation's timeout.
@org.jspecify.annotations.NullMarked
package barnabas.client;
