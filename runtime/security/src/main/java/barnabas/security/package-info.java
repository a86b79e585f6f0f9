/// Creates TLS contexts and SASL mechanisms from Kafka's security settings. Start with
/// [barnabas.security.ListenerKeys] for a node, or [barnabas.security.ClientSecurity] for a client.
///
/// This reads files, but starts no thread and contacts no other host.
@org.jspecify.annotations.NullMarked
package barnabas.security;
