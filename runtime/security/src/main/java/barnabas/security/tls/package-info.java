/// TLS for the connections of `world`, using the JDK's `SSLEngine`. Start with [TlsContext], which
/// holds the settings and certificates; [TlsNetwork] listens and connects with them.
@org.jspecify.annotations.NullMarked
package barnabas.security.tls;
