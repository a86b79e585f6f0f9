/// Creates TLS contexts and SASL mechanisms from Kafka's security settings. This reads files, but
/// starts no thread and contacts no other host.
///
/// Start with [barnabas.security.ListenerKeys] for a node, or [barnabas.security.ClientSecurity]
/// for a client.
@org.jspecify.annotations.NullMarked
package barnabas.security;
