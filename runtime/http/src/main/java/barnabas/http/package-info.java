/// The rules that all HTTP endpoints share, whichever server runs them, and the client for REST
/// APIs.
///
/// Start with [Endpoint] and [Admission].
@org.jspecify.annotations.NullMarked
package barnabas.http;
