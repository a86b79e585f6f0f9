/// Turns Kafka's keys of security into what secures connections: [barnabas.security.ListenerKeys]
/// for a node, [barnabas.security.ClientSecurity] for a client.
///
/// Doing so reads files, but starts no thread and reaches no other host.
@org.jspecify.annotations.NullMarked
package barnabas.security;
