/// The broker's users, ACLs and audit log for its HTTP endpoints.
///
/// Start with [HttpGuard].
@org.jspecify.annotations.NullMarked
package barnabas.host.http;
