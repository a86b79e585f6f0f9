/// Runs an endpoint on Jetty, which has HTTP/2 and a connection limit for each port.
///
/// Start with [JettyServer].
@org.jspecify.annotations.NullMarked
package barnabas.http.jetty;
