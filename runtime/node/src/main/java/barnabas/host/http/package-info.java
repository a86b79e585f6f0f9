/// The server setup, authentication and limits shared by the broker's HTTP endpoints.
///
/// Start with [HttpServers].
@org.jspecify.annotations.NullMarked
package barnabas.host.http;
