/// The commands for Kafka Connect plugins and connectors, and their REST client.
///
/// Start with [ConnectCommand].
@org.jspecify.annotations.NullMarked
package barnabas.tools.connect;
