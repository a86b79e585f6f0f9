/// The security rules that all HTTP endpoints share, independent of the HTTP server.
///
/// Start with [HttpRules].
@org.jspecify.annotations.NullMarked
package barnabas.http;
