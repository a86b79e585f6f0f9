/// TLS beneath the connections of `world`, with the JDK's engine. `TlsContext` has the settings and
/// certificates, `TlsNetwork` listens and connects with them.
@org.jspecify.annotations.NullMarked
package barnabas.security.tls;
